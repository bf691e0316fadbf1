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
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.kvorum.cli.CommandFailure;
import org.kvorum.ctl.ChannelSettings;
import org.kvorum.ctl.SrvEndpoints;
import org.kvorum.ctl.TlsSettings;
import org.kvorum.proxy.SrvOptions;
import org.kvorum.sockets.ServiceManager;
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
    private ListenOptions clients = new ListenOptions();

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
                defaultValue = "0s",
                description = "How often the connection to a member is checked (default: never).")
        private Duration pingInterval = Duration.ZERO;

        @Option(
                names = "--dial-keepalive-timeout",
                paramLabel = "DURATION",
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

    private ProxyServer.Settings server() {
        try {
            return clients.settings();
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
