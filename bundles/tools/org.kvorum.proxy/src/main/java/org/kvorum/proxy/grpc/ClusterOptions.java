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
import java.util.concurrent.Semaphore;
import org.kvorum.cli.Values;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;
import org.kvorum.client.dns.NameServer;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.proxy.common.SrvOptions;
import org.kvorum.tls.TlsFiles;

/** The flags for the side of the cluster. */
record ClusterOptions(Values flags) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    static final List<Flag> FLAGS = List.of(
            Flag.of("endpoints", Kind.LIST, "127.0.0.1:2379", "the members' client endpoints, separated by commas")
                    .taking("URL"),
            Flag.of(
                    "endpoints-auto-sync-interval",
                    Kind.DURATION,
                    "0s",
                    "interval for refreshing the endpoints from the member list (0 disables it)"),
            Flag.text("cacert", "", "CA certificates that verify the members' certificates")
                    .taking("FILE"),
            Flag.text(
                            "cert",
                            "",
                            "TLS client certificate of the proxy; it must not have a common name (CN), because all"
                                    + " clients would be authenticated as that user")
                    .taking("FILE"),
            Flag.text("key", "", "the private key of that certificate").taking("FILE"),
            Flag.flag("insecure-skip-tls-verify", "skip verification of the members' certificates; only for tests"),
            Flag.of(
                    "dial-keepalive-time",
                    Kind.DURATION,
                    "0s",
                    "interval of keepalive pings to a member (0 disables them)"),
            Flag.of("dial-keepalive-timeout", Kind.DURATION, "20s", "timeout for the response to a keepalive ping"),
            Flag.flag("permit-without-stream", "send keepalive pings on connections without active requests, too"),
            Flag.number("max-recv-bytes", Integer.MAX_VALUE, "maximum response size in bytes")
                    .taking("BYTES"));

    /**
     * Returns the settings. Blocks while it looks for SRV records.
     *
     * @param responseBytesMax the memory for the responses that are being received
     * @throws IllegalArgumentException if a flag is not valid, or there are no records
     * @throws IOException if the certificate cannot be read
     */
    Proxy.Cluster settings(SrvOptions discovery, long responseBytesMax) throws IOException {
        if (flags.text("cert").isEmpty() != flags.text("key").isEmpty()) {
            throw new IllegalArgumentException("--cert and --key must be used together");
        }
        if (!flags.text("cert").isEmpty()) {
            refuseUser(Path.of(flags.text("cert")));
        }
        var connections = new ConnectionOptions(
                ConnectionOptions.tls(
                        new TlsFiles(flags.text("cert"), flags.text("key"), flags.text("cacert"), ""),
                        "",
                        flags.is("insecure-skip-tls-verify")),
                flags.is("insecure-skip-tls-verify") || !(flags.text("cert") + flags.text("cacert")).isEmpty(),
                CONNECT_TIMEOUT,
                flags.duration("dial-keepalive-time"),
                flags.duration("dial-keepalive-timeout"),
                flags.is("permit-without-stream"),
                (int) Math.min(
                        Math.min(responseBytesMax, Integer.MAX_VALUE),
                        flags.number("max-recv-bytes") > 0 ? flags.number("max-recv-bytes") : Long.MAX_VALUE),
                new Semaphore((int) Math.min(responseBytesMax, Integer.MAX_VALUE)));
        var members = discovery.domain().isEmpty()
                ? flags.list("endpoints").stream().map(String::strip)
                : discovery.find().stream().map(NameServer.ClientEndpoint::url);
        return new Proxy.Cluster(members.toList(), flags.duration("endpoints-auto-sync-interval"), connections);
    }

    /** Rejects a certificate that names a user: the cluster would treat all clients as that user. */
    private static void refuseUser(Path file) throws IOException {
        String subject;
        try (var input = Files.newInputStream(file)) {
            var parsed =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(input);
            subject = parsed.getSubjectX500Principal().getName();
        } catch (CertificateException e) {
            throw new IllegalArgumentException("--cert " + file + " contains no certificate: " + e.getMessage(), e);
        }
        if (subject.contains("CN=")) {
            throw new IllegalArgumentException("--cert " + file + " has the common name of a user (" + subject
                    + "), and all clients would have the permissions of that user");
        }
    }
}
