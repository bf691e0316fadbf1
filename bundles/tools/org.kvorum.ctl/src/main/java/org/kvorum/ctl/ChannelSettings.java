// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import io.grpc.NameResolverRegistry;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;

/**
 * The settings of connections to servers. As in etcdctl, 0 means no pings for {@code pingInterval}, gRPC's default for
 * {@code pingTimeout}, and no limit for the others.
 *
 * @param pingInterval how often an idle connection is checked
 * @param pingTimeout how long the answer to such a check may take
 * @param receivedBytesMax the largest answer
 */
public record ChannelSettings(
        TlsSettings tls, Duration connectTimeout, Duration pingInterval, Duration pingTimeout, long receivedBytesMax) {
    static {
        NameResolverRegistry.getDefaultRegistry()
                .register(new EndpointResolver(host -> List.of(InetAddress.getAllByName(host))));
    }

    /**
     * Returns a builder of a channel that connects to the first reachable endpoint. Its callbacks run on the event
     * loops.
     *
     * @param loops for NIO
     */
    public NettyChannelBuilder channel(List<String> endpoints, EventLoopGroup loops) {
        var first = Endpoint.parse(endpoints.get(0));
        var builder = NettyChannelBuilder.forTarget(EndpointResolver.target(endpoints));
        if (tls.appliesTo(first)) {
            builder.useTransportSecurity().sslContext(tls.context());
        } else {
            builder.usePlaintext();
        }
        if (tls.appliesTo(first) && !tls.serverName().isEmpty()) {
            builder.overrideAuthority(tls.serverName());
        }
        if (pingInterval.toNanos() > 0) {
            builder.keepAliveTime(pingInterval.toNanos(), TimeUnit.NANOSECONDS);
        }
        if (pingTimeout.toNanos() > 0) {
            builder.keepAliveTimeout(pingTimeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        return builder.eventLoopGroup(loops)
                .channelType(first.isUnix() ? NioDomainSocketChannel.class : NioSocketChannel.class)
                .directExecutor()
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, millis(connectTimeout))
                .maxInboundMessageSize(
                        receivedBytesMax > 0 ? (int) Math.min(receivedBytesMax, Integer.MAX_VALUE) : Integer.MAX_VALUE);
    }

    /**
     * Reads a page of an endpoint with the JDK's HTTP client.
     *
     * @throws IOException if the endpoint is not reachable, or its answer is an error
     */
    public String page(String endpoint, String path, Duration timeout) throws IOException {
        var parsed = Endpoint.parse(endpoint);
        if (parsed.isUnix()) {
            throw new IOException("no HTTP over the socket " + parsed.authority());
        }
        boolean secure = tls.appliesTo(parsed);
        URI uri = URI.create((secure ? "https://" : "http://") + parsed.authority() + path);
        URLConnection connection = uri.toURL().openConnection();
        if (connection instanceof HttpsURLConnection overTls) {
            tls.applyTo(overTls);
        }
        connection.setConnectTimeout(millis(connectTimeout));
        connection.setReadTimeout(millis(timeout));
        try (InputStream page = connection.getInputStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Converts a timeout; 0 means none, for Netty and for the JDK. */
    static int millis(Duration time) {
        if (time.isZero() || time.isNegative()) {
            return 0;
        }
        return (int) Math.max(1, Math.min(time.toMillis(), Integer.MAX_VALUE));
    }
}
