// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.lang.reflect.InvocationTargetException;
import java.security.cert.CertificateException;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** A certificate of the other side is rejected. The message is for the log, and the alert for the other side. */
final class CertificateRejectedException extends CertificateException {
    private static final long serialVersionUID = 1;

    private final Alert alert;
    private transient @Nullable AlternativeNames names;

    /** Alerts by their names in the JDK. */
    enum Alert {
        BAD_CERTIFICATE(28),
        CERTIFICATE_EXPIRED(10),
        UNKNOWN_CA(20),
        DECODE_ERROR(28);

        /**
         * The result of a verification ({@code X509_V_ERR}) for which BoringSSL sends this alert, or the most similar
         * one.
         */
        final int verdict;

        Alert(int verdict) {
            this.verdict = verdict;
        }
    }

    CertificateRejectedException(Alert alert, @Nullable String message) {
        super(message);
        this.alert = alert;
    }

    /** Returns the rejection of a chain. */
    static CertificateRejectedException unverified(Alert alert, String reason) {
        return new CertificateRejectedException(alert, "tls: failed to verify certificate: x509: " + reason);
    }

    /** Like {@link #unverified(Alert, String)}, with the alert for all other reasons. */
    static CertificateRejectedException unverified(String reason) {
        return unverified(Alert.BAD_CERTIFICATE, reason);
    }

    /** Returns the names of the certificate; {@code null} unless its chain is valid. */
    @Nullable
    AlternativeNames names() {
        return names;
    }

    void setNames(@Nullable AlternativeNames verified) {
        names = verified;
    }

    /** Returns the rejection among the causes of a failure; {@code null} if there is none. */
    static @Nullable CertificateRejectedException in(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateRejectedException rejection) {
                return rejection;
            }
        }
        return null;
    }

    Alert alert() {
        return alert;
    }

    /**
     * Makes the engine send the alert, and returns the exception that the trust manager must throw. The JDK has no
     * interface for that and would always send {@code certificate_unknown}. So this calls its internals, if the package
     * {@code sun.security.ssl} is open, as it is in the distribution.
     */
    CertificateException announce(SSLEngine engine) {
        var type = engine.getClass();
        if (type.getModule().isOpen(type.getPackageName(), CertificateRejectedException.class.getModule())) {
            try {
                var field = type.getDeclaredField("conContext");
                var alerts = Class.forName(type.getPackageName() + ".Alert", true, type.getClassLoader());
                var fatal = field.getType().getDeclaredMethod("fatal", alerts, Throwable.class);
                var constant = alerts.getDeclaredField(alert.name());
                field.setAccessible(true);
                fatal.setAccessible(true);
                constant.setAccessible(true);
                fatal.invoke(field.get(engine), constant.get(null), this);
            } catch (InvocationTargetException e) {
                // The method always ends so. The JDK must see its own exception, or it replaces the message.
                CertificateRejectedException.<RuntimeException>raise(Objects.requireNonNullElse(e.getCause(), e));
            } catch (ReflectiveOperationException otherRuntime) {
                addSuppressed(otherRuntime);
            }
        }
        return this;
    }

    @SuppressWarnings("unchecked") // the cast only hides a checked exception from the compiler
    private static <T extends Throwable> void raise(Throwable failure) throws T {
        throw (T) failure;
    }
}
