// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.bench.FakeEtcd;
import org.kvorum.bench.h2.Method;

class EngineTest {

    private static final Plan BRIEF = new Plan(8, Duration.ofMillis(100), Duration.ofMillis(400), 0, 0);

    private final FakeEtcd server = new FakeEtcd();
    private final Keys keys = new Keys("k/", 100);
    private final Values values = new Values(16, 1);
    private final byte[] header = bytes(out -> {
        Wire.head(out, 1, 2);
        Wire.number(out, 3, 7);
    });

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aTotalOfOperationsIsDoneExactly() throws Exception {
        AtomicInteger puts = new AtomicInteger();
        server.unary(Method.PUT.path(), request -> {
            puts.incrementAndGet();
            return header;
        });
        try (Engine engine = engine(4)) {
            Result result = engine.run(new PutLoad(keys, values), Plan.ofTotal(7, 1_001));
            assertThat(result.operations()).isEqualTo(1_001);
            assertThat(result.latencies().getTotalCount()).isEqualTo(1_001);
            assertThat(result.errors()).isEmpty();
            assertThat(puts).hasValue(1_001);
        }
    }

    @Test
    @Tag("full")
    void aTimedRunMeasuresItsIntervalOnly() throws Exception {
        server.unary(Method.PUT.path(), request -> header);
        try (Engine engine = engine(2)) {
            Result result = engine.run(new PutLoad(keys, values), BRIEF);
            assertThat(result.operations()).isPositive();
            assertThat(result.seconds()).isGreaterThan(0.35);
            assertThat(result.latencyMicros(50)).isPositive().isLessThanOrEqualTo(result.latencyMicros(100));
        }
    }

    @Test
    @Tag("full")
    void anOpenLoopKeepsItsRate() throws Exception {
        server.unary(Method.PUT.path(), request -> header);
        try (Engine engine = engine(2)) {
            // a low rate, which a busy machine can reach too
            Plan plan = new Plan(50, Duration.ofMillis(300), Duration.ofSeconds(2), 0, 40);
            assertThat(engine.run(new PutLoad(keys, values), plan).perSecond()).isBetween(20.0, 60.0);
        }
    }

    @Test
    void failuresAreCountedByStatus() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        server.unary(Method.PUT.path(), request -> {
            if (requests.incrementAndGet() % 2 == 0) {
                throw Status.UNAVAILABLE.withDescription("no leader").asRuntimeException();
            }
            return header;
        });
        try (Engine engine = engine(1)) {
            Result result = engine.run(new PutLoad(keys, values), Plan.ofTotal(1, 10));
            assertThat(result.errors()).containsExactly(Map.entry("Unavailable: no leader", 5L));
            assertThat(result.operations()).isEqualTo(5);
        }
    }

    @Test
    void readsThatFindNothingAreErrors() throws Exception {
        server.unary(Method.RANGE.path(), request -> header);
        try (Engine engine = engine(1)) {
            Result result = engine.run(new RangeLoad(keys), Plan.ofTotal(1, 3));
            assertThat(result.errors()).containsExactly(Map.entry("unexpected answer", 3L));
        }
    }

    @Test
    void everyWatcherGetsEveryPut() throws Exception {
        List<StreamObserver<byte[]>> watchers = new CopyOnWriteArrayList<>();
        server.streaming(
                        Method.WATCH.path(),
                        responses -> onEach(request -> {
                            watchers.add(responses);
                            responses.onNext(bytes(out -> Wire.number(out, 3, 1)));
                        }))
                .unary(Method.PUT.path(), request -> {
                    byte[] event = bytes(out -> Wire.head(out, 11, 0));
                    watchers.forEach(watcher -> {
                        synchronized (watcher) {
                            watcher.onNext(event);
                        }
                    });
                    return header;
                });
        try (Engine engine = engine(3)) {
            var watches = new Watches(engine);
            watches.ofKeys(keys, 20, 0);
            watches.await(20);
            engine.runAll(new PutLoad(keys, new Values(64, 1)), Plan.ofTotal(1, 3));
            watches.await(20 + 3 * 20);
            assertThatIOException().isThrownBy(() -> watches.await(79)).withMessageContaining("got 80");
        }
    }

    private Engine engine(int connections) throws Exception {
        server.start();
        return Engine.open(List.of(server.address()), connections, Optional::empty, (what, seconds, perSecond) -> {});
    }

    private static byte[] bytes(Consumer<ByteBuf> writer) {
        ByteBuf out = Unpooled.buffer();
        writer.accept(out);
        return ByteBufUtil.getBytes(out);
    }

    private static StreamObserver<byte[]> onEach(Consumer<byte[]> action) {
        return new StreamObserver<>() {
            @Override
            public void onNext(byte[] message) {
                action.accept(message);
            }

            @Override
            public void onError(Throwable failure) {
                // the client has disconnected
            }

            @Override
            public void onCompleted() {
                // the client never closes its side
            }
        };
    }
}
