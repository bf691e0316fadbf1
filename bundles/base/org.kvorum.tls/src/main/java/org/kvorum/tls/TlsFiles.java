// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.util.List;
import java.util.stream.Stream;

/**
 * The files that one side of a connection uses, in PEM format. An empty name means that there is no such file.
 *
 * @param certificate the certificate of this side, followed by the intermediate ones
 * @param key the private key of the certificate, as PKCS #8, PKCS #1 or SEC 1, without a password
 * @param authorities the certificates that the other side's certificate must come from; without this file, those of the
 *     system count
 * @param revocations the certificates of the other side that are rejected; PEM or DER
 */
public record TlsFiles(String certificate, String key, String authorities, String revocations) {
    /** No files. */
    public static final TlsFiles NONE = new TlsFiles("", "", "", "");

    /** Returns whether there is neither a certificate nor a key. */
    public boolean isAnonymous() {
        return certificate.isEmpty() && key.isEmpty();
    }

    List<String> names() {
        return Stream.of(certificate, key, authorities, revocations)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }
}
