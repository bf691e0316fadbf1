// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rejects revoked certificates. As in etcd, only the serial number counts, not the issuer. A list also counts after it
 * has expired: otherwise, revoked certificates would be accepted again if nobody renews the list.
 */
record Revocations(Set<BigInteger> serials) {
    private static final Pattern BEGIN = Pattern.compile("(?m)^(?!#).*-----BEGIN X509 CRL");

    /** Reads revocation lists in PEM format, or one in DER format. */
    static Revocations of(String name, FileContents contents) throws IOException, GeneralSecurityException {
        if (name.isEmpty()) {
            return new Revocations(Set.of());
        }
        var content = contents.of(name);
        var reason = Pem.ignored(content).map(ignored -> ": " + ignored).orElse("");
        Collection<? extends CRL> lists;
        try {
            lists = CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(content));
        } catch (CRLException e) {
            throw new CRLException(name + (reason.isEmpty() ? ": " + e.getMessage() : reason), e);
        }
        if (lists.isEmpty()) {
            throw new CRLException("no revocation list in " + name + reason);
        }
        var text = new String(content, StandardCharsets.ISO_8859_1).replace("\0", "");
        if (lists.size() < BEGIN.matcher(text).results().count()) {
            // The certificates of a skipped list would be accepted.
            throw new CRLException("cannot read all revocation lists in " + name + reason);
        }
        return new Revocations(lists.stream()
                .flatMap(list -> Stream.ofNullable(((X509CRL) list).getRevokedCertificates()))
                .flatMap(Set::stream)
                .map(entry -> entry.getSerialNumber().abs())
                .collect(Collectors.toSet()));
    }

    /** Checks the certificates that the other side has sent. */
    void check(List<Certificate> sent) throws CertificateException {
        for (var certificate : sent) {
            if (serials.contains(certificate.serial())) {
                throw new CertificateException(
                        "transport: certificate serial " + certificate.serial().toString(16) + " revoked");
            }
        }
    }
}
