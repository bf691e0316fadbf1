// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.client.net.Balancer;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.Dialer;
import org.kvorum.client.net.NameServer;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.spi.AbstractClient;
import org.kvorum.client.spi.Watches;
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
 * <p>It connects on the first request, and uses one member until it fails; then it fails over to another one. A request
 * waits for a connection and for a leader until its timeout. It is retried only if that is safe; otherwise
 * {@link KvorumException#isIndeterminate()} says whether a write may have been applied. Futures and listeners run on
 * daemon threads of the client, and may block.
 */
public final class KvorumClient extends AbstractClient {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final UnaryInvoker calls;
    private final Runnable disconnect;

    private KvorumClient(UnaryInvoker calls, Watches watches, Scheduler scheduler, Runnable disconnect) {
        super(new RemoteKeyValue(calls), watches, new RemoteLeases(calls, scheduler), scheduler);
        this.calls = calls;
        this.disconnect = disconnect;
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

    /**
     * Returns a client on top of an existing {@link RpcClient}, for tools. Closing the client leaves the connections
     * open.
     *
     * @param timeout the request timeout; zero for no limit
     */
    public static KvorumClient over(RpcClient rpc, Duration timeout) {
        return over(rpc, timeout, () -> {});
    }

    private static KvorumClient over(RpcClient rpc, Duration timeout, Runnable disconnect) {
        var watches = new Watches(rpc.watches(CallOptions.REQUIRE_LEADER), rpc.scheduler(), () -> 0);
        return new KvorumClient(new UnaryInvoker(rpc, watches, timeout), watches, rpc.scheduler(), disconnect);
    }

    /** {@inheritDoc} Waits up to two seconds for running requests, so that a lock that was just closed is released. */
    @Override
    public void close() {
        stop(new KvorumException(ErrorCode.CLIENT_CLOSED));
        calls.close(CLOSE_TIMEOUT);
        disconnect.run();
    }

    /** The options of a client. Not thread-safe. */
    public static final class Builder {
        private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
        private static final Duration PING_INTERVAL = Duration.ofSeconds(10);
        private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);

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

        private Builder() {}

        /** Sets the members to connect to; see {@link #endpoints(List)}. */
        public Builder endpoints(String... members) {
            return endpoints(List.of(members));
        }

        /**
         * Sets the members to connect to. Each is {@code host:port}, or a URL with {@code http}, {@code https},
         * {@code unix} or {@code unixs}; several may be joined by commas. Without a scheme, TLS is used if a TLS file
         * is set.
         *
         * @throws IllegalArgumentException if one is malformed
         */
        public Builder endpoints(List<String> members) {
            endpoints = members.stream()
                    .flatMap(each -> Stream.of(each.split(",", -1)))
                    .map(String::strip)
                    .toList();
            endpoints.forEach(Dialer::check);
            return this;
        }

        /**
         * Discovers the members through the DNS SRV records {@code _etcd-client-ssl._tcp} of a domain. As in etcd,
         * their certificates must be valid for the domain. If no TLS file is set, the records {@code _etcd-client._tcp}
         * are used too.
         *
         * @param name the suffix of the service names, as with {@code --discovery-srv-name}; may be empty
         */
        public Builder discoverySrv(String srvDomain, String name) {
            domain = srvDomain;
            serviceName = name;
            return this;
        }

        /**
         * Makes the client fetch the member list at this interval, and use their advertised URLs. If no member
         * responds, it adds the initial endpoints, or the current SRV records. The default is zero: the endpoints never
         * change.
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
            credentials = new Credentials(name, password, "");
            return this;
        }

        /** Sends this token, for example a JWT from your own issuer. The client cannot renew it. */
        public Builder token(String token) {
            if (!token.matches("[ -~]*")) {
                throw new IllegalArgumentException("a token must be printable ASCII, without a line break at its end");
            }
            credentials = new Credentials("", "", token);
            return this;
        }

        /**
         * Sets the PEM file with the certificate authorities (CAs) that issued the members' certificates. The default
         * is the system's trust store. A changed file is used for the next connection.
         */
        public Builder trustedCa(Path file) {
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

        private static Duration notNegative(Duration time) {
            if (time.isNegative()) {
                throw new IllegalArgumentException("the time " + time + " must not be negative");
            }
            return time;
        }

        /**
         * Returns the client. It reads the files and the SRV records, but does not wait for a connection.
         *
         * @throws IllegalArgumentException if there are neither endpoints nor a domain, or both
         * @throws UncheckedIOException if a file is missing or not valid, or the domain has no records
         */
        public KvorumClient connect() {
            if (endpoints.isEmpty() == domain.isEmpty()) {
                throw new IllegalArgumentException("a client needs either endpoints or a domain with SRV records");
            }
            boolean secure = !authorities.isEmpty() || !certificate.isEmpty();
            var tls = ConnectionOptions.tls(
                    new TlsFiles(certificate, key, authorities, ""), serverName.isEmpty() ? domain : serverName, false);
            var options = new ConnectionOptions(
                    tls, secure, CONNECT_TIMEOUT, PING_INTERVAL, PING_TIMEOUT, false, Integer.MAX_VALUE);
            var seeds = seeds(endpoints, domain, serviceName, secure);
            var scheduler = Scheduler.system();
            Balancer balancer;
            try {
                var first = new ArrayList<>(seeds.get());
                // so that the clients of a cluster do not all use its first member
                Collections.rotate(first, scheduler.random().nextInt(first.size()));
                balancer = new Balancer(first, new Dialer(options, scheduler), Balancer.Policy.PICK_FIRST);
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
            var rpc = new RpcClient(balancer, credentials, scheduler);
            if (!syncInterval.isZero()) {
                balancer.sync(syncInterval, () -> rpc.clientUrls(CallOptions.within(CONNECT_TIMEOUT))
                        .exceptionallyComposeAsync(
                                failure -> Errors.isRetryable(failure)
                                        ? CompletableFuture.completedFuture(
                                                Stream.concat(balancer.endpoints().stream(), seeds.get().stream())
                                                        .toList())
                                        : CompletableFuture.failedFuture(failure),
                                scheduler));
            }
            return over(rpc, timeout, () -> {
                balancer.close();
                scheduler.close();
            });
        }

        /** Returns the source of the initial endpoints. They are also added again whenever no member responds. */
        private static Supplier<List<String>> seeds(
                List<String> endpoints, String domain, String name, boolean secure) {
            return () -> {
                try {
                    return domain.isEmpty()
                            ? endpoints
                            : NameServer.ofSystem().clientEndpoints(domain, name, !secure, ignored -> {}).stream()
                                    .map(NameServer.ClientEndpoint::url)
                                    .toList();
                } catch (IOException e) {
                    throw new UncheckedIOException(e.getMessage(), e);
                }
            };
        }
    }
}
