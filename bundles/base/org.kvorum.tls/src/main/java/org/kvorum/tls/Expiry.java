// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/**
 * When a certificate in one of the files expires.
 *
 * @param file the file that contains it
 * @param subject its common name
 * @param own whether it is the certificate of this side; otherwise it is that of a CA
 */
record Expiry(String file, String subject, boolean own, Instant end) {
    /** Returns those of a certificate and its intermediate CAs. */
    static List<Expiry> ofChain(String file, List<X509Certificate> chain) {
        return IntStream.range(0, chain.size())
                .mapToObj(i -> of(file, chain.get(i), i == 0))
                .toList();
    }

    static Expiry of(String file, X509Certificate certificate, boolean own) {
        return new Expiry(
                file,
                CertificateNames.commonName(certificate),
                own,
                certificate.getNotAfter().toInstant());
    }
}
