// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Accepts or rejects a certificate of the other side, after its chain has been verified. Called on handshake threads,
 * so it may block.
 */
@ConsumerType
@FunctionalInterface
public interface CertificateCheck {
    /** Accepts every verified certificate. It is no lambda, which the AOT cache could not hold here. */
    CertificateCheck NONE = new CertificateCheck() {
        @Override
        public void check(X509Certificate certificate, String address) {}
    };

    /**
     * Checks a certificate.
     *
     * @param address the IP address or host name of the other side; empty if there is none
     * @throws CertificateException to reject it; the log shows the message
     */
    void check(X509Certificate certificate, String address) throws CertificateException;

    /** Returns a check that does this one and then another. */
    default CertificateCheck and(CertificateCheck next) {
        return (certificate, address) -> {
            check(certificate, address);
            next.check(certificate, address);
        };
    }
}
