// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.util.List;

/**
 * How a client uses TLS.
 *
 * @param files the files to verify servers with, and optionally a certificate of the client with its key
 * @param serverName the name for which the server's certificate must be valid; empty for the host that the client
 *     connects to
 * @param acceptsAll whether to accept every certificate, which protects against eavesdroppers only
 * @param check checks the certificates of servers further
 * @param protocols the versions and cipher suites
 * @param applicationProtocols the protocols for ALPN, the preferred one first; empty for none
 */
public record ClientTlsOptions(
        TlsFiles files,
        String serverName,
        boolean acceptsAll,
        CertificateCheck check,
        TlsProtocols protocols,
        List<String> applicationProtocols) {
    /** Copies the list. */
    public ClientTlsOptions {
        applicationProtocols = List.copyOf(applicationProtocols);
    }
}
