// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.kvorum.cli.Connections;
import org.kvorum.cli.Values;

/** Channels that share one Netty event loop. Thread-safe. */
final class NettyConnections implements Connections {
    private static final long END_MILLIS = 200;

    private final List<String> endpoints;
    private final ChannelSettings settings;
    private final Duration timeout;
    private final TokenAuth auth;
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("kvorumctl", true), NioIoHandler.newFactory());
    private final List<ManagedChannel> opened = new ArrayList<>();
    private final Map<List<String>, Channel> channels = new HashMap<>();

    NettyConnections(List<String> endpoints, Values flags, TlsSettings tls, Credentials credentials) {
        this.endpoints = List.copyOf(endpoints);
        this.settings = new ChannelSettings(
                tls,
                flags.duration("dial-timeout"),
                flags.duration("keepalive-time"),
                flags.duration("keepalive-timeout"),
                flags.number("max-recv-bytes"));
        this.timeout = flags.duration("command-timeout");
        this.auth = new TokenAuth(credentials, timeout);
    }

    @Override
    public List<String> endpoints() {
        return endpoints;
    }

    @Override
    public Channel any() {
        return channel(endpoints);
    }

    @Override
    public Channel to(String endpoint) {
        return channel(List.of(endpoint));
    }

    private Channel channel(List<String> names) {
        Channel raw;
        synchronized (this) {
            raw = channels.get(names);
            if (raw != null) {
                return raw;
            }
            ManagedChannel fresh = settings.channel(names, loop).build();
            opened.add(fresh);
            raw = fresh;
        }
        Channel known = auth.over(raw);
        synchronized (this) {
            channels.put(names, known);
        }
        return known;
    }

    /** Uses the JDK's HTTP client with the TLS settings of the channels. */
    @Override
    public String page(String endpoint, String path) throws IOException {
        return settings.page(endpoint, path, timeout);
    }

    /**
     * Waits until the event loop has ended, since the shutdown of a JVM takes 300 ms longer while a thread is in a
     * system call.
     */
    @Override
    public synchronized void close() {
        opened.forEach(ManagedChannel::shutdownNow);
        loop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS).awaitUninterruptibly(END_MILLIS);
    }
}
