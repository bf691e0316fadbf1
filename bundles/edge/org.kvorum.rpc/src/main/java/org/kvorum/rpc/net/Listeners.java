// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.net;

import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.Origin;
import org.kvorum.rpc.call.ClientMemory;
import org.kvorum.rpc.http2.CallHandler;
import org.kvorum.rpc.http2.GrpcLimits;
import org.kvorum.rpc.http2.Http2Connection;
import org.kvorum.sockets.Admission;
import org.kvorum.sockets.ListenFailure;
import org.kvorum.sockets.SocketFile;

/** Opens listeners for URLs. A URL may have several addresses. */
public final class Listeners implements AutoCloseable {
    private static final long GRACE_MILLIS = 500;

    private final EventLoops loops;
    private final Environment environment;
    private final boolean sharesPorts;
    private final ClientMemory memory;
    private final List<PortListener> open = new ArrayList<>();
    private final List<Path> socketFiles = new ArrayList<>();

    /**
     * Creates an object without listeners. The caller closes the loops.
     *
     * @param memory the memory for calls over gRPC
     */
    public Listeners(EventLoops loops, Environment environment, boolean sharesPorts, ClientMemory memory) {
        this.sharesPorts = sharesPorts;
        this.memory = memory;
        this.loops = loops;
        this.environment = environment;
    }

    /**
     * Serves gRPC, and other requests over HTTP/1.1 and HTTP/2.
     *
     * @return the addresses
     * @throws UncheckedIOException if an address is in use or not available
     */
    public List<SocketAddress> serveGrpc(
            ListenUrl url, CallHandler methods, HttpSide http, GrpcLimits limits, PortSecurity security) {
        return serve(url, Origin.CLIENT, () -> sniffer(methods, http, limits, security));
    }

    private ProtocolSniffer sniffer(
            @Nullable CallHandler methods, HttpSide http, GrpcLimits limits, PortSecurity security) {
        return new ProtocolSniffer(
                security,
                http,
                memory,
                (user, part) -> new Http2Connection(methods, http, limits, environment.ticker(), user, part));
    }

    /**
     * Serves only requests that are not for gRPC.
     *
     * @param origin who is expected to connect
     * @return the addresses
     * @throws UncheckedIOException if an address is in use or not available
     */
    public List<SocketAddress> serveHttp(
            ListenUrl url, HttpSide http, Origin origin, GrpcLimits limits, PortSecurity security) {
        return serve(url, origin, () -> sniffer(null, http, limits, security));
    }

    private ChannelFactory<ServerChannel> channels(boolean unix, Origin origin) {
        var sockets = loops.sockets();
        var channels = unix ? sockets.unixServer() : sharesPorts ? sockets.sharingServer() : sockets.server();
        return () -> {
            var channel = channels.newChannel();
            channel.pipeline().addLast(new Admission(() -> environment.admits(origin)));
            return channel;
        };
    }

    /** Closes all listeners and their connections. */
    @Override
    public void close() {
        open.forEach(listener -> listener.close(GRACE_MILLIS));
        open.clear();
        socketFiles.forEach(SocketFile::delete);
        socketFiles.clear();
    }

    private List<SocketAddress> serve(ListenUrl url, Origin origin, Supplier<ProtocolSniffer> sniffers) {
        try {
            if (!environment.admits(Origin.CLIENT)) {
                throw new IOException("no file descriptors are left for clients; raise the limit of the process"
                        + " (ulimit -n, LimitNOFILE)");
            }
            return url.unix() ? List.of(serveUnix(url, origin, sniffers)) : serveTcp(url, origin, sniffers);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + url.text() + ": " + ListenFailure.reason(e), e);
        }
    }

    private SocketAddress serveUnix(ListenUrl url, Origin origin, Supplier<ProtocolSniffer> sniffers)
            throws IOException {
        var file = Path.of(url.host());
        SocketFile.deleteLeftover(file);
        var listener =
                PortListener.open(loops, channels(true, origin), loops.sockets().unixAddress(url.host()), sniffers);
        open.add(listener);
        socketFiles.add(file);
        return listener.address();
    }

    private List<SocketAddress> serveTcp(ListenUrl url, Origin origin, Supplier<ProtocolSniffer> sniffers)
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
