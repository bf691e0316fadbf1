// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.security.cert.CertificateException;
import org.jspecify.annotations.Nullable;

/** A certificate of the other side is rejected. The message is for the log, and the alert for the other side. */
final class CertificateRejectedException extends CertificateException {
    private static final long serialVersionUID = 1;

    private final Alert alert;
    private transient @Nullable AlternativeNames names;

    /** The alerts of Go. Only BoringSSL can select one; the JDK always sends {@code certificate_unknown}. */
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
}
