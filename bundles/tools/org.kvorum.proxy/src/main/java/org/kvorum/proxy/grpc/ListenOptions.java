// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.config.TlsFlags;
import org.kvorum.http.ServerOptions;
import org.kvorum.http.ServerSecurity;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.http.call.ServerErrors;
import org.kvorum.proxy.common.Addresses;
import org.kvorum.text.MemberUrl;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;
import org.kvorum.tls.TlsProvider;
import picocli.CommandLine.Option;

/** The flags for the side of the clients. */
final class ListenOptions {
    @Option(
            names = "--listen-addr",
            paramLabel = "HOST:PORT",
            description = "Address for clients (default ${DEFAULT-VALUE}).")
    private String address = "127.0.0.1:23790";

    @Option(
            names = "--metrics-addr",
            paramLabel = "URL",
            description = "Additional URL for the pages with metrics and health.")
    private String metricsUrl = "";

    @Option(names = "--cert-file", paramLabel = "FILE", description = "Serve TLS with this certificate.")
    private String certificate = "";

    @Option(names = "--key-file", paramLabel = "FILE", description = "The private key of the certificate.")
    private String key = "";

    @Option(
            names = "--trusted-ca-file",
            paramLabel = "FILE",
            description = "Accept only clients with a certificate that is valid by these CA certificates.")
    private String authorities = "";

    @Option(names = "--client-crl-file", paramLabel = "FILE", description = "List of revoked client certificates.")
    private String revoked = "";

    @Option(names = "--auto-tls", description = "Serve TLS with a certificate that the proxy creates itself.")
    private boolean autoTls;

    @Option(
            names = "--self-signed-cert-validity",
            paramLabel = "YEARS",
            description = "Validity of that certificate (default ${DEFAULT-VALUE}).")
    private long certificateYears = 1;

    @Option(
            names = "--data-dir",
            paramLabel = "DIRECTORY",
            description = "Directory of that certificate (default ${DEFAULT-VALUE}).")
    private Path dataDirectory = Path.of("default.proxy");

    @Option(
            names = "--listen-cipher-suites",
            paramLabel = "NAMES",
            description = "Allowed cipher suites, separated by commas; by default those of the JDK.")
    private String cipherSuites = "";

    @Option(
            names = "--tls-min-version",
            paramLabel = "VERSION",
            description = "Oldest version of TLS (default ${DEFAULT-VALUE}).")
    private String tlsMin = "TLS1.2";

    @Option(names = "--tls-max-version", paramLabel = "VERSION", description = "Newest version of TLS.")
    private String tlsMax = "";

    @Option(
            names = "--max-concurrent-streams",
            paramLabel = "COUNT",
            description = "Most concurrent calls on one connection.")
    private long streamsMax;

    @Option(
            names = "--max-send-bytes",
            paramLabel = "BYTES",
            description = "Largest request (default ${DEFAULT-VALUE}).")
    private long requestBytesMax = 1_572_864;

    @Option(
            names = "--grpc-keepalive-min-time",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Disconnect clients that send pings more often (default ${DEFAULT-VALUE}).")
    private Duration pingMin = Duration.ZERO;

    @Option(
            names = "--grpc-keepalive-interval",
            paramLabel = "DURATION",
            defaultValue = "2h",
            description = "How often idle connections are checked (default ${DEFAULT-VALUE}; 0 for never).")
    private Duration pingInterval = Duration.ZERO;

    @Option(
            names = "--grpc-keepalive-timeout",
            paramLabel = "DURATION",
            defaultValue = "20s",
            description = "Close a connection without an answer after this time (default ${DEFAULT-VALUE}).")
    private Duration pingTimeout = Duration.ZERO;

    @Option(names = "--enable-pprof", description = "Offer profiles of the proxy below /debug/pprof/.")
    private boolean profiles;

    /**
     * Returns the settings of the server.
     *
     * @throws IllegalArgumentException if a flag is not valid
     */
    ProxyServer.Settings settings() {
        // Each of these flags alone is a mistake, which the server explains.
        boolean secure = autoTls || !(certificate + key + authorities + revoked).isEmpty();
        var suites = Stream.of(cipherSuites.split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        TlsFlags.check(tlsMin, tlsMax, suites);
        var security = new ServerSecurity(
                new TlsFiles(certificate, key, authorities, revoked),
                false,
                List.of(),
                new TlsProtocols(suites, tlsMin, tlsMax),
                TlsProvider.AUTO,
                dataDirectory.resolve("fixtures/client"),
                autoTls ? certificateYears : 0);
        var limits = new GrpcLimits(
                GrpcLimits.withOverhead(requestBytesMax), streamsMax, pingMin, pingInterval, pingTimeout);
        return new ProxyServer.Settings(
                MemberUrl.ofListener((secure ? "https://" : "http://") + Addresses.listening(address)),
                metricsUrl.isEmpty() ? List.of() : List.of(MemberUrl.ofListener(metricsUrl)),
                new ServerOptions(limits, security, false, new ServerErrors("etcdserver: ")),
                profiles);
    }
}
