// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ConnectionState;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.Locks;
import org.kvorum.api.client.Watch;
import org.kvorum.client.dns.NameServer;
import org.kvorum.client.net.Balancer;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.Dialer;
import org.kvorum.client.net.MemberConnector;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.spi.RemoteClient;
import org.kvorum.tls.SocketTls;
import org.kvorum.tls.TlsFiles;

/**
 * A network client for a Kvorum or etcd cluster. Create one per cluster, and share it. Thread-safe.
 *
 * <pre>{@code
 * try (var client = KvorumClient.connect("localhost:2379")) {
 *     client.keyValue().put("greeting", "hello").join();
 * }
 * }</pre>
 *
 * <p>It connects on the first request, and uses one member until it fails; then it fails over to another one, and
 * returns when the member works again. A request waits for a connection and for a leader until its timeout. It is
 * retried only if that is safe; otherwise {@link KvorumException#isIndeterminate()} says whether a write may have been
 * applied. Futures and listeners run on daemon threads of the client, and may block: there are up to 64 threads for
 * each of the two. Lease renewals do not depend on them.
 */
public final class KvorumClient implements Client {
    private final RemoteClient client;
    private final RpcClient rpc;
    private final MemberConnector connector;
    private final Balancer balancer;

    private KvorumClient(RpcClient rpc, Duration timeout, MemberConnector connector, Balancer balancer) {
        this.client = RemoteClient.over(rpc, timeout);
        var runtime = client.runtime();
        balancer.spread(
                channel -> rpc.probe(channel).thenApply(runtime.history()::isSameCluster), runtime.connection()::doubt);
        this.rpc = rpc;
        this.connector = connector;
        this.balancer = balancer;
    }

    /**
     * Returns a client with the default options. It does not wait for a connection.
     *
     * @param endpoints see {@link Builder#endpoints(List)}
     */
    public static KvorumClient connect(String... endpoints) {
        return builder().endpoints(endpoints).connect();
    }

    /** Returns a builder for a client with TLS, a user, or other options. */
    public static Builder builder() {
        return new Builder();
    }

    @Override
    public KvClient keyValue() {
        return client.keyValue();
    }

    @Override
    public Watch watch() {
        return client.watch();
    }

    @Override
    public Leases leases() {
        return client.leases();
    }

    @Override
    public Locks locks() {
        return client.locks();
    }

    @Override
    public Client namespace(String prefix) {
        return client.namespace(prefix);
    }

    @Override
    public ConnectionState connectionState() {
        return client.connectionState();
    }

    @Override
    public Subscription onConnectionState(Consumer<ConnectionState> listener) {
        return client.onConnectionState(listener);
    }

    /** Returns the calls that list and change the members. */
    public ClusterAdmin cluster() {
        return new ClusterAdmin(client.calls());
    }

    /** Returns the calls for status, alarms, defragmentation and snapshots. */
    public MaintenanceAdmin maintenance() {
        return new MaintenanceAdmin(client.calls(), rpc, connector);
    }

    /** Returns the calls for users and roles. */
    public AuthAdmin auth() {
        return new AuthAdmin(client.calls());
    }

    /**
     * {@inheritDoc} Then it waits up to two seconds for running requests, so that a lock that was just closed is
     * released.
     */
    @Override
    public void close() {
        client.close();
        shutdownNow();
    }

    /** Closes the client without waiting for running requests. They fail with {@link ErrorCode#CLIENT_CLOSED}. */
    public void shutdownNow() {
        client.shutdownNow();
        balancer.close();
        rpc.scheduler().close();
    }

    /**
     * The options of a client. Not thread-safe. An option that has one value takes the last one. Those that could seem
     * to add up, such as the endpoints, throw an {@link IllegalStateException} if they are set twice for one client.
     */
    public static final class Builder {
        private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);
        private static final String ONE_LOGIN = "use either a user or a token";

        private List<String> endpoints = List.of();
        private String domain = "";
        private String serviceName = "";
        private Duration syncInterval = Duration.ZERO;
        private Duration timeout = Duration.ofSeconds(10);
        private Credentials credentials = Credentials.NONE;
        private String authorities = "";
        private String certificate = "";
        private String key = "";
        private String serverName = "";
        private Duration connectTimeout = Duration.ofSeconds(10);
        private Duration pingInterval = Duration.ofSeconds(10);
        private Duration pingTimeout = Duration.ofSeconds(5);
        private List<KeyManager> keyManagers = List.of();
        private @Nullable KeyStore trustStore;
        private @Nullable SSLContext sslContext;
        private @Nullable Executor executor;
        private final List<CallInterceptor> interceptors = new ArrayList<>();

        /** The values that were set since the last client was made, by the rule that permits only one. */
        private final Map<String, Object> given = new HashMap<>();

        private Builder() {}

        private void once(String rule, Object value) {
            var before = given.putIfAbsent(rule, value);
            if (before != null && !before.equals(value)) {
                throw new IllegalStateException("a second call would replace the first one: " + rule);
            }
        }

        /** Sets the members to connect to; see {@link #endpoints(List)}. */
        public Builder endpoints(String... members) {
            return endpoints(List.of(members));
        }

        /**
         * Sets the members to connect to. Each is {@code host:port}, or a URL with {@code http}, {@code https},
         * {@code unix} or {@code unixs}; several may be joined by commas. Without a scheme, TLS is used if a TLS option
         * is set.
         *
         * @throws IllegalArgumentException if one is malformed
         */
        public Builder endpoints(List<String> members) {
            var all = members.stream()
                    .flatMap(each -> Stream.of(each.split(",", -1)))
                    .map(String::strip)
                    .toList();
            all.forEach(Dialer::check);
            once("pass all endpoints in one call", all);
            endpoints = all;
            return this;
        }

        /**
         * Discovers the members through the DNS SRV records {@code _etcd-client-ssl._tcp} of a domain. As in etcd,
         * their certificates must be valid for the domain. If no TLS option is set, the records
         * {@code _etcd-client._tcp} are used too.
         *
         * @param name the suffix of the service names, as with {@code --discovery-srv-name}; may be empty
         */
        public Builder discoverySrv(String srvDomain, String name) {
            once("use one domain", List.of(srvDomain, name));
            domain = srvDomain;
            serviceName = name;
            return this;
        }

        /**
         * Makes the client fetch the member list at this interval, and use their advertised URLs. An endpoint that
         * works is kept until all advertised ones do. If no member responds, it adds the initial endpoints, or the
         * current SRV records. The default is zero: the endpoints never change.
         */
        public Builder syncEndpoints(Duration interval) {
            syncInterval = notNegative(interval);
            return this;
        }

        /** Sets the timeout of each request, including retries; zero for no limit. The default is ten seconds. */
        public Builder timeout(Duration time) {
            timeout = notNegative(time);
            return this;
        }

        /** Authenticates as this user, and does so again whenever the token has expired. */
        public Builder user(String name, String password) {
            once(ONE_LOGIN, "user");
            credentials = new Credentials(name, password, "");
            return this;
        }

        /** Sends this token, for example a JWT from your own issuer. The client cannot renew it. */
        public Builder token(String token) {
            if (!token.matches("[ -~]*")) {
                throw new IllegalArgumentException("a token must be printable ASCII, without a line break at its end");
            }
            once(ONE_LOGIN, "token");
            credentials = new Credentials("", "", token);
            return this;
        }

        /**
         * Sets the PEM file with the certificate authorities (CAs) that issued the members' certificates. The default
         * is the JVM's trust store. A changed file is used for the next connection.
         */
        public Builder trustedCa(Path file) {
            once("put all CAs into one file", file);
            authorities = file.toString();
            return this;
        }

        /**
         * Sets the PEM files of the client certificate and its private key. Changed files are used for the next
         * connection.
         */
        public Builder certificate(Path certificateFile, Path keyFile) {
            certificate = certificateFile.toString();
            key = keyFile.toString();
            return this;
        }

        /**
         * Sets the name for which the members' certificates must be valid. The default is the host of each endpoint.
         */
        public Builder serverName(String name) {
            serverName = name;
            return this;
        }

        /** Sets the certificate authorities that issued the members' certificates, instead of {@link #trustedCa}. */
        public Builder trustStore(KeyStore store) {
            once("put all CAs into one store", store);
            trustStore = store;
            return this;
        }

        /**
         * Sets the client certificate and its private key, instead of {@link #certificate}.
         *
         * @throws IllegalArgumentException if the store is not loaded, or the password is wrong
         */
        public Builder keyStore(KeyStore store, char[] password) {
            try {
                var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
                factory.init(store, password);
                keyManagers = List.of(factory.getKeyManagers());
            } catch (GeneralSecurityException e) {
                throw new IllegalArgumentException("cannot read the key store: " + e.getMessage(), e);
            }
            return this;
        }

        /** Sets the context for TLS, instead of files and stores. Host names are verified as for HTTPS. */
        public Builder sslContext(SSLContext context) {
            sslContext = context;
            return this;
        }

        /**
         * Sets the executor that completes futures and calls listeners, for example one of virtual threads. It must not
         * run tasks on the calling thread. The client does not shut it down. The notices of losses and of the
         * connection state have threads of their own.
         */
        public Builder executor(Executor threads) {
            executor = threads;
            return this;
        }

        /**
         * Sets the time limit for opening a connection, with all handshakes; zero for no limit. The default is ten
         * seconds.
         */
        public Builder connectTimeout(Duration time) {
            connectTimeout = notNegative(time);
            return this;
        }

        /**
         * Sets how a dead connection is detected.
         *
         * @param interval the idle time after which a connection with calls or watches sends a ping; zero for no pings.
         *     The default and the minimum is ten seconds, because servers close connections that ping more often
         * @param responseTimeout the time after which a connection without a response is closed; five seconds by
         *     default
         */
        public Builder keepAlive(Duration interval, Duration responseTimeout) {
            if (responseTimeout.isZero()) {
                throw new IllegalArgumentException("the keepalive timeout must be positive");
            }
            pingInterval = notNegative(interval);
            pingTimeout = notNegative(responseTimeout);
            return this;
        }

        /**
         * Adds a hook around each call. Several ones start in the order in which they were added, and end in reverse.
         */
        public Builder interceptor(CallInterceptor interceptor) {
            interceptors.add(Objects.requireNonNull(interceptor, "interceptor"));
            return this;
        }

        private static Duration notNegative(Duration time) {
            if (time.isNegative()) {
                throw new IllegalArgumentException("the time " + time + " must not be negative");
            }
            return time;
        }

        /**
         * Returns the client. It reads the files and the SRV records, but does not wait for a connection.
         *
         * @throws IllegalArgumentException if there are neither endpoints nor a domain, or both, or if TLS options
         *     conflict
         * @throws UncheckedIOException if a file is missing or not valid, or the domain has no records
         */
        public KvorumClient connect() {
            boolean hasKeys = !certificate.isEmpty() || !keyManagers.isEmpty();
            boolean hasTrust = !authorities.isEmpty() || trustStore != null;
            if ((sslContext != null && (hasKeys || hasTrust))
                    || (!certificate.isEmpty() && !keyManagers.isEmpty())
                    || (!authorities.isEmpty() && trustStore != null)) {
                throw new IllegalArgumentException(
                        "set each certificate only once: as a PEM file, in a key store, or in an SSLContext");
            }
            var files = ConnectionOptions.tls(
                    new TlsFiles(certificate, key, authorities, ""), serverName.isEmpty() ? domain : serverName, false);
            var options = new ConnectionOptions(
                    files, isSecure(), connectTimeout, pingInterval, pingTimeout, false, Integer.MAX_VALUE);
            try {
                var tls = sslContext == null
                        ? Dialer.applicationTls(files, keyManagers, trustStore)
                        : SocketTls.forApplication(files, sslContext);
                return connect(
                        new Dialer(options, tls, executor == null ? Scheduler.system() : Scheduler.system(executor)));
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }

        /**
         * Returns a client that opens its connections with a connector, for simulations. The options for TLS, sockets
         * and threads do not apply. Closing the client closes the scheduler of the connector.
         */
        KvorumClient connect(MemberConnector connector) {
            if (endpoints.isEmpty() == domain.isEmpty()) {
                throw new IllegalArgumentException("a client needs either endpoints or a domain with SRV records");
            }
            var scheduler = connector.scheduler();
            var seeds = seeds(endpoints, domain, serviceName, isSecure());
            var hooks = List.copyOf(interceptors);
            given.clear();
            var balancer = new Balancer(seeds.get(), connector, Balancer.Policy.PICK_FIRST);
            var rpc = new RpcClient(
                    balancer,
                    credentials,
                    scheduler,
                    hooks.isEmpty() ? null : (method, metadata) -> new InterceptedCall(hooks, method, metadata));
            if (!syncInterval.isZero()) {
                balancer.sync(
                        syncInterval,
                        () -> rpc.clientUrls(CallOptions.within(SYNC_TIMEOUT))
                                .exceptionallyComposeAsync(
                                        failure -> Errors.isRetryable(failure)
                                                ? CompletableFuture.completedFuture(Stream.concat(
                                                                balancer.endpoints().stream(), seeds.get().stream())
                                                        .toList())
                                                : CompletableFuture.failedFuture(failure),
                                        scheduler));
            }
            return new KvorumClient(rpc, timeout, connector, balancer);
        }

        private boolean isSecure() {
            return !authorities.isEmpty()
                    || !certificate.isEmpty()
                    || trustStore != null
                    || !keyManagers.isEmpty()
                    || sslContext != null;
        }

        /** Returns the source of the initial endpoints. They are also added again whenever no member responds. */
        private static Supplier<List<String>> seeds(
                List<String> endpoints, String domain, String name, boolean secure) {
            return () -> {
                try {
                    return domain.isEmpty()
                            ? endpoints
                            : NameServer.ofSystem().clientEndpoints(domain, name, !secure, _ -> {}).stream()
                                    .map(NameServer.ClientEndpoint::url)
                                    .toList();
                } catch (IOException e) {
                    throw new UncheckedIOException(e.getMessage(), e);
                }
            };
        }
    }
}
