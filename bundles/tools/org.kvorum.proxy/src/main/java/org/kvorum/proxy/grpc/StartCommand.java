// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.cli.CommandFailure;
import org.kvorum.config.SettingsReader;
import org.kvorum.config.SystemHost;
import org.kvorum.proxy.Addresses;
import org.kvorum.ctl.ChannelSettings;
import org.kvorum.proxy.DurationConverter;
import org.kvorum.sockets.ServiceManager;
import org.kvorum.ctl.SrvEndpoints;
import org.kvorum.proxy.SrvOptions;
import org.kvorum.ctl.TlsSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kvorum grpc-proxy start}. */
@Command(
        name = "start",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        abbreviateSynopsis = true,
        description = "Forwards the calls of clients to a cluster. Equal watches share one watch of the cluster,"
                + " and repeated serializable reads are answered from memory.")
public final class StartCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(StartCommand.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    @Spec
    private @Nullable CommandSpec spec;

    @ArgGroup(validate = false, heading = "%nClients:%n")
    private Clients clients = new Clients();

    @ArgGroup(validate = false, heading = "%nCluster:%n")
    private Cluster cluster = new Cluster();

    @Mixin
    private SrvOptions discovery = new SrvOptions();

    @ArgGroup(validate = false, heading = "%nList of proxies:%n")
    private Registry registry = new Registry();

    @ArgGroup(validate = false, heading = "%nKeys:%n")
    private Keys keys = new Keys();

    /** Creates the command. */
    public StartCommand() {}

    /** The side of the clients. */
    static final class Clients {
        @Option(
                names = "--listen-addr",
                paramLabel = "HOST:PORT",
                defaultValue = "127.0.0.1:23790",
                description = "Address for clients (default ${DEFAULT-VALUE}).")
        private String listenAddress = "";

        @Option(
                names = "--metrics-addr",
                paramLabel = "URL",
                defaultValue = "",
                description = "Additional URL for the pages with metrics and health.")
        private String metricsUrl = "";

        @Option(
                names = "--cert-file",
                paramLabel = "FILE",
                defaultValue = "",
                description = "Serve TLS with this certificate.")
        private String certificate = "";

        @Option(
                names = "--key-file",
                paramLabel = "FILE",
                defaultValue = "",
                description = "The private key of the certificate.")
        private String key = "";

        @Option(
                names = "--trusted-ca-file",
                paramLabel = "FILE",
                defaultValue = "",
                description = "Accept only clients with a certificate that is valid by these CA certificates.")
        private String authorities = "";

        @Option(
                names = "--client-crl-file",
                paramLabel = "FILE",
                defaultValue = "",
                description = "List of revoked client certificates.")
        private String revoked = "";

        @Option(
                names = "--auto-tls",
                arity = "0..1",
                fallbackValue = "true",
                description = "Serve TLS with a certificate that the proxy creates itself.")
        private boolean autoTls;

        @Option(
                names = "--self-signed-cert-validity",
                paramLabel = "YEARS",
                defaultValue = "1",
                description = "Validity of that certificate (default ${DEFAULT-VALUE}).")
        private long certificateYears = 1;

        @Option(
                names = "--data-dir",
                paramLabel = "DIRECTORY",
                defaultValue = "default.proxy",
                description = "Directory of that certificate (default ${DEFAULT-VALUE}).")
        private String dataDirectory = "";

        @Option(
                names = "--listen-cipher-suites",
                paramLabel = "NAMES",
                defaultValue = "",
                description = "Allowed cipher suites, separated by commas; by default those of the JDK.")
        private String cipherSuites = "";

        @Option(
                names = "--tls-min-version",
                paramLabel = "VERSION",
                defaultValue = "TLS1.2",
                description = "Oldest version of TLS (default ${DEFAULT-VALUE}).")
        private String tlsMin = "";

        @Option(
                names = "--tls-max-version",
                paramLabel = "VERSION",
                defaultValue = "",
                description = "Newest version of TLS.")
        private String tlsMax = "";

        @Option(
                names = "--max-concurrent-streams",
                paramLabel = "COUNT",
                defaultValue = "4294967295",
                description = "Most concurrent calls on one connection.")
        private long streamsMax;

        @Option(
                names = "--grpc-keepalive-min-time",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                defaultValue = "5s",
                description = "Disconnect clients that send pings more often (default ${DEFAULT-VALUE}).")
        private Duration pingMin = Duration.ZERO;

        @Option(
                names = "--grpc-keepalive-interval",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                defaultValue = "2h",
                description = "How often idle connections are checked (default ${DEFAULT-VALUE}; 0 for never).")
        private Duration pingInterval = Duration.ZERO;

        @Option(
                names = "--grpc-keepalive-timeout",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                defaultValue = "20s",
                description = "Close a connection without an answer after this time (default ${DEFAULT-VALUE}).")
        private Duration pingTimeout = Duration.ZERO;

        @Option(
                names = "--enable-pprof",
                arity = "0..1",
                fallbackValue = "true",
                description = "Offer profiles of the proxy below /debug/pprof/.")
        private boolean profiles;
    }

    /** The side of the cluster. */
    static final class Cluster {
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
                converter = DurationConverter.class,
                defaultValue = "0s",
                description = "How often to ask the cluster for its current members (default: never).")
        private Duration endpointsInterval = Duration.ZERO;

        @Option(
                names = "--cacert",
                paramLabel = "FILE",
                defaultValue = "",
                description = "CA certificates for the members' certificates.")
        private String authorities = "";

        @Option(
                names = "--cert",
                paramLabel = "FILE",
                defaultValue = "",
                description = "Certificate of the proxy for the members. It must not name a user (common name),"
                        + " because all clients would be that user.")
        private String certificate = "";

        @Option(
                names = "--key",
                paramLabel = "FILE",
                defaultValue = "",
                description = "The private key of that certificate.")
        private String key = "";

        @Option(
                names = "--insecure-skip-tls-verify",
                arity = "0..1",
                fallbackValue = "true",
                description = "Accept any certificate of a member. Only for tests.")
        private boolean anyCertificate;

        @Option(
                names = "--dial-keepalive-time",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                defaultValue = "0s",
                description = "How often the connection to a member is checked (default: never).")
        private Duration pingInterval = Duration.ZERO;

        @Option(
                names = "--dial-keepalive-timeout",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                defaultValue = "20s",
                description = "Close a connection without an answer after this time (default ${DEFAULT-VALUE}).")
        private Duration pingTimeout = Duration.ZERO;

        @Option(
                names = "--permit-without-stream",
                arity = "0..1",
                fallbackValue = "true",
                description = "Also check connections without calls.")
        private boolean pingsWhenIdle;

        @Option(
                names = "--max-send-bytes",
                paramLabel = "BYTES",
                defaultValue = "1572864",
                description = "Largest request (default ${DEFAULT-VALUE}).")
        private long sentBytesMax;

        @Option(
                names = "--max-recv-bytes",
                paramLabel = "BYTES",
                defaultValue = "2147483647",
                description = "Largest answer (default ${DEFAULT-VALUE}).")
        private long receivedBytesMax;
    }

    /** The proxies that clients see instead of members. */
    static final class Registry {
        @Option(
                names = "--advertise-client-url",
                paramLabel = "HOST:PORT",
                defaultValue = "127.0.0.1:23790",
                description = "Address of this proxy for clients that ask for the members (default ${DEFAULT-VALUE})."
                        + " If empty, clients get the addresses of the members.")
        private String advertisedUrl = "";

        @Option(
                names = "--resolver-prefix",
                paramLabel = "KEY",
                defaultValue = "",
                description = "Register this proxy below this key, so that clients get the addresses of all proxies.")
        private String prefix = "";

        @Option(
                names = "--resolver-ttl",
                paramLabel = "SECONDS",
                defaultValue = "0",
                description = "How long the registration remains after the proxy was killed.")
        private long ttlSeconds;
    }

    /** The treatment of keys. */
    static final class Keys {
        @Option(
                names = "--namespace",
                paramLabel = "PREFIX",
                defaultValue = "",
                description = "Put the keys of all clients below this prefix. Clients do not see it.")
        private String namespace = "";

        @Option(
                names = "--experimental-leasing-prefix",
                paramLabel = "PREFIX",
                defaultValue = "",
                description = "Answer reads of single keys from memory, with leasing keys below this prefix."
                        + " All writers must use a proxy with the same prefix.")
        private String leasingPrefix = "";

        @Option(
                names = "--experimental-serializable-ordering",
                arity = "0..1",
                fallbackValue = "true",
                description = "Never answer a serializable read with an older revision than before.")
        private boolean ordersReads;

        @Option(
                names = {"--debug", "--experimental-enable-grpc-logging"},
                arity = "0..1",
                fallbackValue = "true",
                description = "Accepted without effect.")
        private boolean ignored;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        var proxy = open();
        var end = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            proxy.close();
            end.countDown();
        }));
        ServiceManager.ready();
        end.await();
        return 0;
    }

    /**
     * Starts the proxy.
     *
     * @throws IOException if a file cannot be read
     */
    Proxy open() throws IOException {
        checkRegistry();
        var endpoints = endpoints();
        var proxy = new Proxy(
                new Proxy.Settings(
                        endpoints,
                        cluster.endpointsInterval,
                        new ChannelSettings(
                                tls(),
                                CONNECT_TIMEOUT,
                                cluster.pingInterval,
                                cluster.pingTimeout,
                                cluster.receivedBytesMax),
                        cluster.pingsWhenIdle,
                        hostName(),
                        registry.advertisedUrl,
                        registry.prefix,
                        registry.ttlSeconds,
                        keys.namespace,
                        keys.leasingPrefix,
                        keys.ordersReads),
                server());
        LOG.atInfo()
                .addKeyValue("address", proxy.addresses().toString())
                .addKeyValue("endpoints", endpoints)
                .log("started gRPC proxy");
        return proxy;
    }

    private void checkRegistry() {
        if (registry.prefix.isEmpty() != (registry.ttlSeconds < 1)) {
            throw misuse("--resolver-prefix and --resolver-ttl need each other, and the latter must be at least 1");
        }
        if (!registry.prefix.isEmpty() && registry.advertisedUrl.isEmpty()) {
            throw misuse("--resolver-prefix needs --advertise-client-url, which is empty");
        }
    }

    private List<String> endpoints() {
        if (discovery.domain().isEmpty()) {
            return cluster.endpoints.stream().map(String::strip).toList();
        }
        try {
            return discovery.find().stream().map(SrvEndpoints.Found::url).toList();
        } catch (CommandFailure e) {
            throw misuse(e.text());
        }
    }

    private TlsSettings tls() throws IOException {
        if (cluster.certificate.isEmpty() != cluster.key.isEmpty()) {
            throw misuse("--cert and --key need each other");
        }
        if (!cluster.certificate.isEmpty()) {
            refuseUser(Path.of(cluster.certificate));
        }
        boolean wanted = cluster.anyCertificate || !(cluster.certificate + cluster.authorities).isEmpty();
        return new TlsSettings(
                cluster.certificate, cluster.key, cluster.authorities, "", cluster.anyCertificate, wanted);
    }

    /** Refuses a certificate that names a user: the cluster would take all clients for that user. */
    private void refuseUser(Path file) throws IOException {
        String subject;
        try (var input = Files.newInputStream(file)) {
            var certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(input);
            subject = certificate.getSubjectX500Principal().getName();
        } catch (CertificateException e) {
            throw misuse("--cert " + file + " contains no certificate: " + e.getMessage());
        }
        if (subject.contains("CN=")) {
            throw misuse("--cert " + file + " has the common name of a user (" + subject
                    + "), and all clients would have the permissions of that user");
        }
    }

    /** Returns the settings of the client edge. */
    private MemberSettings server() {
        // each of these flags alone is a mistake, which the client edge explains
        boolean secure = clients.autoTls
                || !(clients.certificate + clients.key + clients.authorities + clients.revoked).isEmpty();
        var url = (secure ? "https://" : "http://") + Addresses.listening(clients.listenAddress);
        var given = new HashMap<>(Map.of(
                Setting.LISTEN_CLIENT_URLS.flag(),
                url,
                Setting.ADVERTISE_CLIENT_URLS.flag(),
                url,
                Setting.DATA_DIR.flag(),
                clients.dataDirectory,
                Setting.MAX_REQUEST_BYTES.flag(),
                String.valueOf(cluster.sentBytesMax),
                Setting.MAX_CONCURRENT_STREAMS.flag(),
                String.valueOf(clients.streamsMax),
                Setting.ENABLE_PPROF.flag(),
                String.valueOf(clients.profiles)));
        given.put(Setting.GRPC_KEEPALIVE_MIN_TIME.flag(), clients.pingMin.toNanos() + "ns");
        given.put(Setting.GRPC_KEEPALIVE_INTERVAL.flag(), clients.pingInterval.toNanos() + "ns");
        given.put(Setting.GRPC_KEEPALIVE_TIMEOUT.flag(), clients.pingTimeout.toNanos() + "ns");
        if (!clients.metricsUrl.isEmpty()) {
            given.put(Setting.LISTEN_METRICS_URLS.flag(), clients.metricsUrl);
        }
        if (secure) {
            given.put(Setting.CERT_FILE.flag(), clients.certificate);
            given.put(Setting.KEY_FILE.flag(), clients.key);
            given.put(Setting.AUTO_TLS.flag(), String.valueOf(clients.autoTls));
            given.put(Setting.SELF_SIGNED_CERT_VALIDITY.flag(), String.valueOf(clients.certificateYears));
            given.put(Setting.TRUSTED_CA_FILE.flag(), clients.authorities);
            given.put(Setting.CLIENT_CRL_FILE.flag(), clients.revoked);
            given.put(Setting.CIPHER_SUITES.flag(), clients.cipherSuites);
            given.put(Setting.TLS_MIN_VERSION.flag(), clients.tlsMin);
            given.put(Setting.TLS_MAX_VERSION.flag(), clients.tlsMax);
        }
        try {
            return new SettingsReader(new SystemHost()).read(given).settings();
        } catch (IllegalArgumentException e) {
            throw misuse(String.valueOf(e.getMessage()));
        }
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private CommandLine.ParameterException misuse(String text) {
        return new CommandLine.ParameterException(Objects.requireNonNull(spec).commandLine(), text);
    }
}
