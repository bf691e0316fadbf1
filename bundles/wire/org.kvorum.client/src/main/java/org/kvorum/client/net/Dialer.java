// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.Failover;
import org.kvorum.concurrent.Futures;
import org.kvorum.frames.Frames;
import org.kvorum.text.GoDuration;
import org.kvorum.text.HostPort;
import org.kvorum.tls.ClientTlsOptions;
import org.kvorum.tls.SocketTls;

/**
 * Opens sockets to endpoints. Its errors say what is wrong, and what to do. Each connection has two threads.
 * Thread-safe; only the constructor and {@link #page} block.
 */
public final class Dialer implements MemberConnector {
    private final ConnectionOptions options;
    private final Scheduler scheduler;

    private @Nullable SocketTls tls;

    private record Response(String text, Optional<Instant> certificateEnd) {}

    /** What is done with a new socket, within the timeout. */
    @FunctionalInterface
    interface Handshake<T> {
        /**
         * Begins the protocol.
         *
         * @param socket for the data
         * @param raw the same without TLS; closing this one never blocks
         */
        T run(Socket socket, Socket raw) throws IOException;
    }

    /**
     * Creates a dialer, and reads the certificates if there are any. Each later handshake reads those that have
     * changed.
     *
     * @throws IOException if one of the files is missing or not valid
     */
    public Dialer(ConnectionOptions options, Scheduler scheduler) throws IOException {
        this.options = options;
        this.scheduler = scheduler;
        var files = options.tls().files();
        if (!files.isAnonymous() || !files.authorities().isEmpty()) {
            var _ = tls();
        }
    }

    /** Creates a dialer that uses this TLS configuration instead of that of the options. */
    public Dialer(ConnectionOptions options, SocketTls tls, Scheduler scheduler) {
        this.options = options;
        this.scheduler = scheduler;
        this.tls = tls;
    }

    /**
     * Returns {@link SocketTls#forApplication(ClientTlsOptions, List, KeyStore, InstantSource)} with the system's
     * clock.
     */
    public static SocketTls applicationTls(
            ClientTlsOptions options, List<KeyManager> keys, @Nullable KeyStore trustStore) throws IOException {
        return SocketTls.forApplication(options, keys, trustStore, InstantSource.system());
    }

    /**
     * Checks the form of an endpoint.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static void check(String endpoint) {
        var parsed = Endpoint.parse(endpoint);
        if (!parsed.isUnix()) {
            var _ = parsed.port();
        }
    }

    @Override
    public Scheduler scheduler() {
        return scheduler;
    }

    @Override
    public boolean usesTls(String endpoint) {
        return Endpoint.parse(endpoint).usesTls(options.tlsByDefault());
    }

    /** {@inheritDoc} Each address counts as a server, but the IPv6 addresses are alternatives to the IPv4 addresses. */
    @Override
    public CompletableFuture<List<List<SocketAddress>>> resolve(String endpoint) {
        var servers = new CompletableFuture<List<List<SocketAddress>>>();
        start(
                "kvorum-client-resolver",
                () -> Futures.complete(servers, () -> servers(addresses(Endpoint.parse(endpoint)))));
        return servers;
    }

    /** Pairs the addresses of two families. The result does not depend on the order within a family. */
    static List<List<SocketAddress>> servers(List<SocketAddress> addresses) {
        var families = new LinkedHashMap<Boolean, List<SocketAddress>>();
        for (var address : addresses) {
            boolean ipv4 = address instanceof InetSocketAddress inet && inet.getAddress() instanceof Inet4Address;
            families.computeIfAbsent(ipv4, _ -> new ArrayList<>()).add(address);
        }
        var servers = new ArrayList<List<SocketAddress>>();
        for (var family : families.values()) {
            // The AOT cache cannot hold the lambda of Comparator.comparing, and creating one delays kvorumctl.
            family.sort((one, other) -> one.toString().compareTo(other.toString()));
            for (int i = 0; i < family.size(); i++) {
                if (i == servers.size()) {
                    servers.add(new ArrayList<>());
                }
                servers.get(i).add(family.get(i));
            }
        }
        return servers;
    }

    @Override
    public CompletableFuture<Channel> connect(String endpoint, List<SocketAddress> addresses, boolean early) {
        var parsed = Endpoint.parse(endpoint);
        var result = new CompletableFuture<Channel>();
        start("kvorum-client-reader", () -> {
            Connection connection;
            try {
                connection = dial(
                        parsed,
                        addresses,
                        early ? List.of("h2", Frames.ALPN_EARLY) : List.of("h2"),
                        options.connectTimeout(),
                        result,
                        (socket, raw) -> new Connection(parsed, socket, raw, options, scheduler, early));
            } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
                return;
            }
            if (!result.complete(connection)) {
                connection.abort(new KvorumException(ErrorCode.CLIENT_CLOSED));
            }
            connection.run();
        });
        return result;
    }

    static void start(String name, Runnable body) {
        var thread = new Thread(body, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Loads the TLS classes only if an endpoint needs them. */
    private synchronized SocketTls tls() throws IOException {
        if (tls == null) {
            tls = new SocketTls(options.tls(), InstantSource.system());
        }
        return tls;
    }

    /**
     * Returns the response to an HTTP GET request.
     *
     * @param path begins with a slash
     * @param timeout for the whole request; zero for no limit
     * @throws IOException if the endpoint cannot be reached, or does not respond with status 200
     */
    public HttpGetResponse page(String endpoint, String path, Duration timeout) throws IOException {
        return page(endpoint, path, timeout, StandardCharsets.UTF_8);
    }

    /** Like {@link #page(String, String, Duration)}. ISO 8859-1 preserves a binary body. */
    public HttpGetResponse page(String endpoint, String path, Duration timeout, Charset charset) throws IOException {
        var parsed = Endpoint.parse(endpoint);
        var request = "GET " + path + " HTTP/1.0\r\nHost: " + parsed.hostHeader() + "\r\n\r\n";
        var response = dial(
                parsed, addresses(parsed), List.of("http/1.1"), timeout, new CompletableFuture<>(), (socket, raw) -> {
                    try (raw) {
                        var certificateEnd = HttpGetResponse.certificateEndOf(socket);
                        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
                        return new Response(
                                new String(socket.getInputStream().readAllBytes(), charset), certificateEnd);
                    }
                });
        var text = response.text();
        int body = text.indexOf("\r\n\r\n");
        if (body < 0 || !text.startsWith(" 200", "HTTP/1.0".length())) {
            throw new IOException(
                    endpoint + path + " returned \"" + text.lines().findFirst().orElse("") + "\"");
        }
        return new HttpGetResponse(
                text.substring(body + 4), HttpGetResponse.dateIn(text.substring(0, body)), response.certificateEnd());
    }

    /**
     * Connects to the first address that works.
     *
     * @param timeout for each address; zero for no limit
     * @param wanted closes the socket if it fails
     */
    private <T> T dial(
            Endpoint endpoint,
            List<SocketAddress> addresses,
            List<String> protocols,
            Duration timeout,
            CompletableFuture<?> wanted,
            Handshake<T> handshake)
            throws IOException {
        // Each attempt has ended when it returns.
        var result = Failover.first(addresses, address -> {
            try {
                return CompletableFuture.completedFuture(
                        dial(endpoint, address, protocols, timeout, wanted, handshake));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
        if (result.isCompletedExceptionally() && result.exceptionNow() instanceof IOException failure) {
            throw failure;
        }
        return result.join();
    }

    private static List<SocketAddress> addresses(Endpoint endpoint) throws IOException {
        var addresses = new ArrayList<SocketAddress>();
        try {
            if (endpoint.isUnix()) {
                addresses.add(UnixDomainSocketAddress.of(endpoint.authority()));
                return addresses;
            }
            int port = endpoint.port();
            for (var address : InetAddress.getAllByName(endpoint.host())) {
                addresses.add(new InetSocketAddress(address, port));
            }
            return addresses;
        } catch (UnknownHostException e) {
            throw new IOException("lookup " + endpoint.host() + ": no such host", e);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private <T> T dial(
            Endpoint endpoint,
            SocketAddress address,
            List<String> protocols,
            Duration timeout,
            CompletableFuture<?> wanted,
            Handshake<T> handshake)
            throws IOException {
        boolean secure = endpoint.usesTls(options.tlsByDefault());
        var certificates = secure ? tls() : null;
        var raw = endpoint.isUnix() ? new UnixSocket() : new Socket(java.net.Proxy.NO_PROXY);
        var late = new AtomicBoolean();
        Cancellable timer = timeout.isZero()
                ? () -> {}
                : scheduler.schedule(timeout, () -> {
                    late.set(true);
                    close(raw);
                });
        var _ = wanted.whenComplete((result, failure) -> {
            if (failure != null) {
                close(raw);
            }
        });
        boolean connected = false;
        try {
            if (!endpoint.isUnix()) {
                raw.setTcpNoDelay(true);
            }
            raw.connect(address);
            connected = true;
            return handshake.run(
                    certificates == null
                            ? raw
                            : certificates.handshake(raw, endpoint.host(), protocols.toArray(String[]::new)),
                    raw);
        } catch (IOException e) {
            close(raw);
            if (late.get()) {
                throw new IOException(dialing(address) + "no response within " + GoDuration.format(timeout), e);
            }
            var text = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
            throw new IOException(
                    !connected ? dialing(address) + "connect: " + text : secure ? tlsProblem(e) : plainProblem(e), e);
        } finally {
            timer.cancel();
        }
    }

    private static String dialing(SocketAddress address) {
        return address instanceof InetSocketAddress tcp
                ? "dial tcp " + new HostPort(tcp.getAddress().getHostAddress(), tcp.getPort()) + ": "
                : "dial unix " + address + ": ";
    }

    private static String plainProblem(IOException failure) {
        return (failure instanceof java.net.ProtocolException
                        ? failure.getMessage()
                        : "the server closed the connection without a response")
                + "; if it uses TLS, the endpoint must begin with https://";
    }

    private String tlsProblem(IOException failure) {
        var reason = SocketTls.reason(failure);
        if (reason.contains("unknown authority") || reason.contains("valid certification path")) {
            return reason + "; configure the client with the cluster's CA certificate";
        }
        if (reason.startsWith("remote error") && reason.contains("certificate")) {
            return reason + "; the server requires a client certificate from a CA that it trusts";
        }
        if (reason.contains("tls: ")
                || failure.getCause() instanceof GeneralSecurityException
                || failure instanceof java.net.ProtocolException) {
            return reason;
        }
        // A server that rejects a certificate may close the connection before its alert is read.
        return failure instanceof SSLException && !(failure.getCause() instanceof SocketException)
                ? "the server does not use TLS; if that is intended, the endpoint must begin with http://"
                : "the server closed the connection during the TLS handshake; check the scheme of the"
                        + " endpoint, and the client certificate";
    }

    static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            Errors.log("failed to close a socket", e);
        }
    }
}
