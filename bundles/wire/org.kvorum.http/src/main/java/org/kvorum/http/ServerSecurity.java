// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.kvorum.text.MemberUrl;
import org.kvorum.tls.AllowedNames;
import org.kvorum.tls.SelfSigned;
import org.kvorum.tls.ServerTls;
import org.kvorum.tls.ServerTlsOptions;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;
import org.kvorum.tls.TlsProvider;

/**
 * The TLS settings for clients.
 *
 * @param files the configured files
 * @param clientCertificates whether clients need certificates, whose common names are users
 * @param allowedHosts the host names of which a client's certificate must have one; empty for all
 * @param protocols the versions and cipher suites
 * @param provider selects the TLS implementation
 * @param selfSigned where the server keeps a certificate that it creates itself
 * @param selfSignedYears how long that certificate is valid; 0 if the server must not create one
 */
public record ServerSecurity(
        TlsFiles files,
        boolean clientCertificates,
        List<String> allowedHosts,
        TlsProtocols protocols,
        TlsProvider provider,
        Path selfSigned,
        long selfSignedYears) {
    /** The preferred protocol comes first. Proxies offer both, and can forward gRPC only over HTTP/2. */
    private static final List<String> APPLICATION_PROTOCOLS = List.of("h2", "http/1.1");

    /** Returns whether a certificate is configured, or may be created. */
    boolean hasCertificate() {
        return !files.isAnonymous() || selfSignedYears != 0;
    }

    /**
     * Reads the files, or creates a certificate for the hosts of the URLs.
     *
     * @throws IOException if a file is missing or not valid
     */
    ServerTls open(List<MemberUrl> urls, InstantSource clock) throws IOException {
        if (!hasCertificate()) {
            throw new IOException("TLS requires a certificate: set --cert-file and --key-file, or --auto-tls");
        }
        var own = files.isAnonymous()
                ? SelfSigned.in(selfSigned, urls.stream().map(MemberUrl::host).toList(), selfSignedYears, clock)
                : files;
        return new ServerTls(
                new ServerTlsOptions(
                        own,
                        clientCertificates,
                        new AllowedNames(List.of(), allowedHosts),
                        protocols,
                        APPLICATION_PROTOCOLS,
                        provider),
                "client",
                clock);
    }
}
