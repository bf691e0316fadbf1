// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.env.Origin;
import org.kvorum.api.rpc.ClientConnections;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.http2.Http2Connection;
import org.kvorum.http.web.WebDispatcher;
import org.kvorum.sockets.ConnectionLimiter;
import org.kvorum.sockets.SocketFile;
import org.kvorum.text.ErrorText;
import org.kvorum.text.MemberUrl;
import org.kvorum.tls.ServerTls;

/** Serves gRPC and other requests, over HTTP/1.1 and HTTP/2, at the URLs of its bindings. Not thread-safe. */
public final class HttpServer implements AutoCloseable {
    private static final long GRACE_MILLIS = 500;

    private final ServerOptions options;
    private final EventLoops loops;
    private final Environment environment;
    private final ConnectionMemory memory;
    private final OpenConnections connections;
    private final @Nullable ServerTls tls;
    private final List<PortListener> open = new ArrayList<>();
    private final List<Path> socketFiles = new ArrayList<>();
    private final List<Listener> listeners = new ArrayList<>();

    /**
     * An open URL.
     *
     * @param binding what is served there
     * @param url the URL; the one with TLS if the port also serves its form without
     * @param addresses at least one
     */
    public record Listener(Binding binding, MemberUrl url, List<SocketAddress> addresses) {}

    /**
     * Reads the certificates, and starts to listen. The caller closes the loops.
     *
     * @param metrics shows when the certificate expires
     * @throws UncheckedIOException if a file or an address is not available; everything is closed again then
     */
    public HttpServer(
            List<Binding> bindings, ServerOptions options, Environment environment, Metrics metrics, EventLoops loops) {
        this.options = options;
        this.loops = loops;
        this.environment = environment;
        this.memory = new ConnectionMemory(
                environment.memory().pool(Share.CONNECTIONS),
                environment.memory().part(Share.CONNECTIONS),
                options.errors(),
                environment.ticker(),
                loops.sockets()::millisSinceSent);
        this.connections = new OpenConnections(environment.ticker(), memory);
        this.tls = openTls(bindings, options.security(), environment.clock(), metrics);
        try {
            bindings.forEach(this::listen);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private static @Nullable ServerTls openTls(
            List<Binding> bindings, ServerSecurity security, InstantSource clock, Metrics metrics) {
        var secure = bindings.stream()
                .flatMap(binding -> binding.urls().stream())
                .filter(MemberUrl::secure)
                .toList();
        if (secure.isEmpty()) {
            return null;
        }
        try {
            if (!security.hasCertificate()
                    && bindings.stream()
                            .filter(binding -> binding.origin() == Origin.CLIENT)
                            .noneMatch(binding -> binding.urls().stream().anyMatch(MemberUrl::secure))) {
                throw new IOException(
                        "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
            }
            var tls = security.open(secure, clock);
            metrics.gauge(
                    "kvorum_tls_certificate_expiry_seconds",
                    "Time until the first of the endpoint's certificates, intermediate CAs and trusted CAs expires.",
                    List.of("endpoint", "client"),
                    () -> tls.remaining().toSeconds());
            return tls;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + secure.get(0).text() + ": " + e.getMessage(), e);
        }
    }

    /** Returns the open URLs of the bindings with this origin, in their order. */
    public List<Listener> listeners(Origin origin) {
        return listeners.stream()
                .filter(listener -> listener.binding().origin() == origin)
                .toList();
    }

    /** Returns the connections of {@linkplain Origin#CLIENT clients}. They may be used on any thread. */
    public ClientConnections connections() {
        return connections;
    }

    /** Returns all addresses for {@linkplain Origin#CLIENT clients}. */
    public List<SocketAddress> clientAddresses() {
        return listeners(Origin.CLIENT).stream()
                .flatMap(listener -> listener.addresses().stream())
                .toList();
    }

    private void listen(Binding binding) {
        var web = new WebDispatcher(binding.router(), environment.clock(), memory);
        var delay = new HandshakeDelay(binding.ready());
        Consumer<Channel> opened = binding.origin() == Origin.CLIENT ? connections::add : _ -> {};
        for (var url : binding.urls()) {
            if (binding.urls().stream().anyMatch(url::isPlainFormOf)) {
                continue;
            }
            boolean plainToo = binding.urls().stream().anyMatch(other -> other.isPlainFormOf(url));
            var security = url.secure()
                    ? new PortSecurity(tls, plainToo, options.security().clientCertificates())
                    : PortSecurity.PLAIN;
            BiFunction<String, ConnectionMemory.Account, Http2Connection> http2 =
                    (user, account) -> new Http2Connection(
                            binding.calls(), web::open, options.limits(), environment.ticker(), user, account);
            var addresses = serve(
                    url, binding.origin(), () -> new ProtocolSniffer(security, delay, web, memory, opened, http2));
            listeners.add(new Listener(binding, url, List.copyOf(addresses)));
        }
    }

    private ChannelFactory<ServerChannel> channels(boolean unix, Origin origin) {
        var sockets = loops.sockets();
        var channels = unix ? sockets.unixServer() : options.sharesPorts() ? sockets.sharingServer() : sockets.server();
        return () -> {
            var channel = channels.newChannel();
            channel.pipeline().addLast(new ConnectionLimiter(() -> environment.admits(origin)));
            return channel;
        };
    }

    /**
     * Stops accepting connections, and then sends GOAWAY. Current calls continue. Call this before streams are ended,
     * so that their clients do not retry at this server.
     */
    public void drain() {
        open.forEach(listener -> listener.stopAccepting(GRACE_MILLIS));
        open.forEach(listener -> listener.goAway(GRACE_MILLIS));
    }

    /** Closes all listeners and their connections. Responses that are being sent have half a second to arrive. */
    @Override
    public void close() {
        open.forEach(listener -> listener.close(GRACE_MILLIS));
        open.clear();
        socketFiles.forEach(SocketFile::delete);
        socketFiles.clear();
        if (tls != null) {
            tls.close();
        }
    }

    private List<SocketAddress> serve(MemberUrl url, Origin origin, Supplier<ProtocolSniffer> sniffers) {
        try {
            if (!environment.admits(Origin.CLIENT)) {
                throw new IOException("no file descriptors are left for clients; raise the limit of the process"
                        + " (ulimit -n, LimitNOFILE)");
            }
            return url.unix() ? List.of(serveUnix(url, origin, sniffers)) : serveTcp(url, origin, sniffers);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + url.text() + ": " + ErrorText.of(e), e);
        }
    }

    private SocketAddress serveUnix(MemberUrl url, Origin origin, Supplier<ProtocolSniffer> sniffers)
            throws IOException {
        var file = Path.of(url.host());
        SocketFile.deleteLeftover(file);
        var listener =
                PortListener.open(loops, channels(true, origin), loops.sockets().unixAddress(url.host()), sniffers);
        open.add(listener);
        socketFiles.add(file);
        return listener.address();
    }

    private List<SocketAddress> serveTcp(MemberUrl url, Origin origin, Supplier<ProtocolSniffer> sniffers)
            throws IOException {
        var served = new ArrayList<SocketAddress>();
        int port = url.port();
        for (var host : addresses(url.host())) {
            try {
                var listener =
                        PortListener.open(loops, channels(false, origin), new InetSocketAddress(host, port), sniffers);
                open.add(listener);
                served.add(listener.address());
                // A port that the system has selected must be the same for all addresses.
                port = ((InetSocketAddress) listener.address()).getPort();
            } catch (IOException e) {
                // Only the first address must work: a machine may have no IPv6.
                if (served.isEmpty()) {
                    throw e;
                }
            }
        }
        return served;
    }

    private static List<InetAddress> addresses(String host) throws UnknownHostException {
        if (host.equals("localhost")) {
            return List.of(
                    InetAddress.getByAddress(host, new byte[] {127, 0, 0, 1}),
                    InetAddress.getByAddress(host, new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}));
        }
        return List.of(InetAddress.getAllByName(host));
    }
}
