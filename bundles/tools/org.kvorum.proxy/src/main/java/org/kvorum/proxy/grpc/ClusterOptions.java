// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.NameServer;
import org.kvorum.proxy.common.SrvOptions;
import org.kvorum.tls.TlsFiles;
import picocli.CommandLine.Option;

/** The flags for the side of the cluster. */
final class ClusterOptions {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    @Option(
            names = "--endpoints",
            paramLabel = "URL",
            split = ",",
            defaultValue = "127.0.0.1:2379",
            description = "The members, separated by commas (default ${DEFAULT-VALUE}).")
    private List<String> endpoints = List.of();

    @Option(
            names = "--endpoints-auto-sync-interval",
            paramLabel = "DURATION",
            description = "How often to ask the cluster for its current members (default: never).")
    private Duration syncInterval = Duration.ZERO;

    @Option(names = "--cacert", paramLabel = "FILE", description = "CA certificates for the members' certificates.")
    private String authorities = "";

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "Certificate of the proxy for the members. It must not name a user (common name),"
                    + " because all clients would be that user.")
    private String certificate = "";

    @Option(names = "--key", paramLabel = "FILE", description = "The private key of that certificate.")
    private String key = "";

    @Option(names = "--insecure-skip-tls-verify", description = "Accept any certificate of a member. Only for tests.")
    private boolean anyCertificate;

    @Option(
            names = "--dial-keepalive-time",
            paramLabel = "DURATION",
            description = "How often the connection to a member is checked (default: never).")
    private Duration pingInterval = Duration.ZERO;

    @Option(
            names = "--dial-keepalive-timeout",
            paramLabel = "DURATION",
            description = "Close a connection without an answer after this time (default 20s).")
    private Duration pingTimeout = Duration.ofSeconds(20);

    @Option(names = "--permit-without-stream", description = "Also check connections without calls.")
    private boolean pingsWhenIdle;

    @Option(
            names = "--max-recv-bytes",
            paramLabel = "BYTES",
            description = "Largest answer (default ${DEFAULT-VALUE}).")
    private long responseBytesMax = Integer.MAX_VALUE;

    /**
     * Returns the settings. Blocks while it looks for SRV records.
     *
     * @throws IllegalArgumentException if a flag is not valid, or there are no records
     * @throws IOException if the certificate cannot be read
     */
    Proxy.Cluster settings(SrvOptions discovery) throws IOException {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new IllegalArgumentException("--cert and --key must be used together");
        }
        if (!certificate.isEmpty()) {
            refuseUser(Path.of(certificate));
        }
        var connections = new ConnectionOptions(
                ConnectionOptions.tls(new TlsFiles(certificate, key, authorities, ""), "", anyCertificate),
                anyCertificate || !(certificate + authorities).isEmpty(),
                CONNECT_TIMEOUT,
                pingInterval,
                pingTimeout,
                pingsWhenIdle,
                responseBytesMax > 0 ? (int) Math.min(responseBytesMax, Integer.MAX_VALUE) : Integer.MAX_VALUE);
        var members = discovery.domain().isEmpty()
                ? endpoints.stream().map(String::strip)
                : discovery.find().stream().map(NameServer.ClientEndpoint::url);
        return new Proxy.Cluster(members.toList(), syncInterval, connections);
    }

    /** Rejects a certificate that names a user: the cluster would treat all clients as that user. */
    private static void refuseUser(Path file) throws IOException {
        String subject;
        try (var input = Files.newInputStream(file)) {
            var certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(input);
            subject = certificate.getSubjectX500Principal().getName();
        } catch (CertificateException e) {
            throw new IllegalArgumentException("--cert " + file + " contains no certificate: " + e.getMessage(), e);
        }
        if (subject.contains("CN=")) {
            throw new IllegalArgumentException("--cert " + file + " has the common name of a user (" + subject
                    + "), and all clients would have the permissions of that user");
        }
    }
}
