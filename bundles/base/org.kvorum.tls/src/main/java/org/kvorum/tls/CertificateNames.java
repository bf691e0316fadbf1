// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Reads the names in certificates, as Go does. A certificate that Go cannot parse has none. */
public final class CertificateNames {
    private CertificateNames() {}

    /**
     * Returns the common name in the verified certificate of the other side, if it has sent a certificate with a common
     * name.
     */
    public static Optional<String> commonName(SSLSession session) {
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate first
                    ? Optional.of(commonName(first)).filter(name -> !name.isEmpty())
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the other side has sent a certificate, and that was verified. */
    public static boolean hasCertificate(SSLSession session) {
        try {
            return session.getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    /** Returns the common name of the subject, or an empty string. If there are several, the last one counts. */
    public static String commonName(X509Certificate certificate) {
        return parsed(certificate).map(read -> read.subject().commonName()).orElse("");
    }

    /** Returns whether the certificate is valid for a host name or an IP address. The common name does not count. */
    public static boolean isValidFor(X509Certificate certificate, String host) {
        return parsed(certificate).filter(read -> read.names().include(host)).isPresent();
    }

    private static Optional<Certificate> parsed(X509Certificate certificate) {
        try {
            return Optional.of(Certificate.of(certificate));
        } catch (CertificateException malformed) {
            return Optional.empty();
        }
    }
}
