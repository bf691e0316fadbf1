// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.util.List;

/**
 * How a server uses TLS.
 *
 * @param files the certificate and the key of the server, and the files to verify clients with
 * @param clientCertificates whether clients need a certificate also if no file names the CAs
 * @param check checks the certificates of clients further, for example {@link AllowedNames}
 * @param protocols the versions and cipher suites
 * @param applicationProtocols the protocols for ALPN, the preferred one first; empty for none
 * @param provider selects the implementation
 */
public record ServerTlsOptions(
        TlsFiles files,
        boolean clientCertificates,
        CertificateCheck check,
        TlsProtocols protocols,
        List<String> applicationProtocols,
        TlsProvider provider) {
    /** Copies the list. */
    public ServerTlsOptions {
        applicationProtocols = List.copyOf(applicationProtocols);
    }

    /** Returns whether clients need a certificate. As in etcd, a file with CAs is enough to demand it. */
    public boolean requiresClientCertificates() {
        return clientCertificates || !files.authorities().isEmpty();
    }
}
