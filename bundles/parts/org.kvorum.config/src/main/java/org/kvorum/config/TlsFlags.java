// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.kvorum.config.Validation.require;

import java.util.List;
import java.util.Set;

/** Checks the flags for versions and cipher suites of TLS, of a member and of the proxy. */
public final class TlsFlags {
    private static final List<String> VERSIONS = List.of("TLS1.2", "TLS1.3");

    /** The names that etcd accepts: the standard ones, and two short forms of Go. */
    private static final Set<String> SUITES = Set.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
            "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
            "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
            "TLS_RSA_WITH_AES_128_CBC_SHA",
            "TLS_RSA_WITH_AES_128_CBC_SHA256",
            "TLS_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_RSA_WITH_AES_256_CBC_SHA",
            "TLS_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_RSA_WITH_RC4_128_SHA");

    private TlsFlags() {}

    /**
     * Checks the oldest and the newest version, which may be empty, and the suites.
     *
     * @throws IllegalArgumentException with etcd's text if they are not valid
     */
    public static void check(String min, String max, List<String> suites) {
        for (var version : List.of(min, max)) {
            require(
                    version.isEmpty() || VERSIONS.contains(version),
                    "unexpected TLS version \"" + version + "\"" + FlagSyntax.expecting("TLS1.2 or TLS1.3"));
        }
        require(
                max.isEmpty() || min.compareTo(max) <= 0,
                "min version (" + min + ") is greater than max version (" + max + ")");
        require(
                !min.equals("TLS1.3") || suites.isEmpty(),
                "cipher suites cannot be configured when only TLS1.3 is enabled");
        for (var suite : suites) {
            require(
                    SUITES.contains(suite),
                    "unexpected TLS cipher suite \"" + suite + "\""
                            + FlagSyntax.expecting("an IANA name, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"));
        }
    }
}
