// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The versions and cipher suites that may be negotiated.
 *
 * @param cipherSuites suites of TLS 1.2 by the names of IANA or Go; empty for Go's default. Those of TLS 1.3 are always
 *     available
 * @param oldest {@code TLS1.2}, {@code TLS1.3}, or empty for the default, which is TLS 1.2
 * @param newest {@code TLS1.2}, {@code TLS1.3}, or empty for no limit
 */
public record TlsProtocols(List<String> cipherSuites, String oldest, String newest) {
    /** TLS 1.2 and newer, with the default cipher suites. */
    public static final TlsProtocols DEFAULT = new TlsProtocols(List.of(), "", "");

    private static final List<String> VERSIONS = List.of("TLS1.2", "TLS1.3");
    private static final List<String> SUITES_OF_TLS_1_3 =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /** All have forward secrecy. The preferred one comes first. */
    private static final List<String> DEFAULT_SUITES = Stream.of(
                    "AES_128_GCM_SHA256",
                    "AES_256_GCM_SHA384",
                    "CHACHA20_POLY1305_SHA256",
                    "AES_128_CBC_SHA",
                    "AES_256_CBC_SHA")
            .flatMap(cipher -> Stream.of("TLS_ECDHE_ECDSA_WITH_" + cipher, "TLS_ECDHE_RSA_WITH_" + cipher))
            .toList();

    /** Copies the list. */
    public TlsProtocols {
        cipherSuites = List.copyOf(cipherSuites);
    }

    /** Returns the versions by the names that Java uses. */
    List<String> versions() {
        return VERSIONS.stream()
                .filter(version -> version.compareTo(oldest) >= 0)
                .filter(version -> newest.isEmpty() || version.compareTo(newest) <= 0)
                .map(version -> version.replace("TLS", "TLSv"))
                .toList();
    }

    /** Returns the cipher suites by the names that Java uses. */
    Set<String> suites() {
        var suites = new LinkedHashSet<>(SUITES_OF_TLS_1_3);
        for (var suite : cipherSuites.isEmpty() ? DEFAULT_SUITES : cipherSuites) {
            suites.add(standardName(suite));
            // Java has an old name for this one.
            suites.add(suite.replace("TLS_RSA_WITH_3DES", "SSL_RSA_WITH_3DES"));
        }
        return suites;
    }

    /** Go has short names for two suites. */
    static String standardName(String suite) {
        return suite.endsWith("_CHACHA20_POLY1305") ? suite + "_SHA256" : suite;
    }
}
