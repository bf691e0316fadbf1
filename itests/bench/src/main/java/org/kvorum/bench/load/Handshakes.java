// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.h2.Links;
import org.kvorum.bench.h2.Security;

/** Opens TLS connections one after the other, and closes each after its handshake. No session is resumed. */
@SuppressWarnings("FutureReturnValueIgnored") // the result of a close does not matter
public final class Handshakes {

    private final SslContext tls = Objects.requireNonNull(Security.tls(), "handshakes need TLS");
    private final List<InetSocketAddress> servers;
    private final Bootstrap bootstrap;
    private final AtomicLong completed = new AtomicLong();
    private final Map<String, Long> errors = new TreeMap<>();
    private final Histogram latencies = new Histogram(3);
    private volatile boolean recording;
    private volatile boolean stopping;

    private Handshakes(List<InetSocketAddress> servers, Bootstrap bootstrap) {
        this.servers = servers;
        // Without a reset, the closed connections would soon occupy all ports.
        this.bootstrap = bootstrap.option(ChannelOption.SO_LINGER, 0);
    }

    /** Runs as many clients as planned, all on one event loop. */
    public static Result run(List<InetSocketAddress> servers, Supplier<Optional<ProcessUsage>> server, Plan plan)
            throws InterruptedException {
        try (Links loops = Links.open(List.of(), 0, 1)) {
            return new Handshakes(servers, loops.newBootstrap()).run(server, plan);
        }
    }

    private Result run(Supplier<Optional<ProcessUsage>> server, Plan plan) throws InterruptedException {
        Meter meter = new Meter(completed::get, server);
        for (int i = 0; i < plan.clients(); i++) {
            next(i);
        }
        TimeUnit.NANOSECONDS.sleep(plan.warmup().toNanos());
        Meter.Reading before = meter.read();
        recording = true;
        TimeUnit.NANOSECONDS.sleep(plan.duration().toNanos());
        recording = false;
        Meter.Reading after = meter.read();
        stopping = true;
        return Result.between("handshake", plan.clients(), before, after, errors, latencies);
    }

    private void next(int client) {
        if (stopping) {
            return;
        }
        long started = Ticks.nanos();
        bootstrap
                .clone()
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        // Without the server's name, the client cannot find a session to resume.
                        var handler = tls.newHandler(ByteBufAllocator.DEFAULT);
                        channel.pipeline().addLast(handler);
                        handler.handshakeFuture().addListener(done -> {
                            ended(started, done.cause());
                            channel.close();
                            next(client);
                        });
                    }
                })
                .connect(servers.get(client % servers.size()))
                .addListener((ChannelFuture attempt) -> {
                    if (attempt.cause() != null) {
                        ended(started, attempt.cause());
                    }
                });
    }

    private void ended(long started, @Nullable Throwable failure) {
        if (failure != null) {
            errors.merge(String.valueOf(failure.getMessage()), 1L, Long::sum);
            return;
        }
        completed.incrementAndGet();
        if (recording) {
            latencies.recordValue(Ticks.nanos() - started);
        }
    }
}
