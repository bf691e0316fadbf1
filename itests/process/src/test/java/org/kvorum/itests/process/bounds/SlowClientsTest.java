// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;

/**
 * Many clients ask at once for more than the budget of a member, and read slowly at first. Each gets its response on
 * its first connection. Meanwhile, another client creates watchers, writes and reads.
 */
@Tag("full")
final class SlowClientsTest {
    private static final int CLIENTS = 800;
    private static final int VALUE_BYTES = 60_000;
    private static final int SHORT_KEYS = 1_000;
    private static final ByteString KEY = ByteString.copyFromUtf8("value");
    private static final ByteString OTHER = ByteString.copyFromUtf8("other");

    private record Load(ApiMethod method, Message.Builder request, long valueBytes) {}

    private interface Meanwhile {
        void run() throws Exception;
    }

    @Test
    void nobodyIsRefusedOrDisconnected(@TempDir Path directory) throws IOException {
        var gets = TxnRequest.newBuilder();
        for (int i = 0; i < 100; i++) {
            gets.addSuccessBuilder().getRequestRangeBuilder().setKey(shortKey(i));
        }
        var list = RangeRequest.newBuilder().setKey(shortKey(0)).setRangeEnd(ByteString.copyFromUtf8("s0"));
        var swap = PutRequest.newBuilder().setKey(KEY).setIgnoreValue(true).setPrevKv(true);
        var loads = List.of(
                new Load(ApiMethod.RANGE, RangeRequest.newBuilder().setKey(KEY), VALUE_BYTES),
                new Load(ApiMethod.RANGE, list, 100 * 700 + SHORT_KEYS - 100),
                new Load(ApiMethod.TXN, gets, 100 * 700),
                new Load(ApiMethod.PUT, swap, VALUE_BYTES));
        var operation = new Operation("slow clients", (fixture, unused) -> {
            write(fixture);
            for (var load : loads) {
                run(fixture, load, CLIENTS, () -> useAnotherClient(fixture));
            }
            // As whole messages, these would fill the pool until the first slow client has finished.
            fixture.call(ApiMethod.PUT, put(KEY, 1_000_000));
            var get = new Load(ApiMethod.RANGE, RangeRequest.newBuilder().setKey(KEY), 1_000_000);
            run(fixture, get, 60, () -> run(fixture, get, 1, () -> {}));
            return "";
        });
        try (var fixture = new Fixture(directory, "bbolt", new Data(Shape.LARGE, 1, 1))) {
            fixture.use512MiB();
            var _ = fixture.run(new Search.Case(operation.name(), operation, Consumers.FAST));
        }
    }

    private static ByteString shortKey(int number) {
        return ByteString.copyFromUtf8("s/%04d".formatted(number));
    }

    private static PutRequest.Builder put(ByteString key, int bytes) {
        return PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes]));
    }

    private static void write(Fixture fixture) throws IOException {
        fixture.call(ApiMethod.PUT, put(KEY, VALUE_BYTES));
        for (int from = 0; from < SHORT_KEYS; from += 100) {
            var puts = TxnRequest.newBuilder();
            for (int i = from; i < from + 100; i++) {
                puts.addSuccessBuilder().setRequestPut(put(shortKey(i), from == 0 ? 700 : 1));
            }
            fixture.call(ApiMethod.TXN, puts);
        }
    }

    private static void run(Fixture fixture, Load load, int count, Meanwhile meanwhile) throws Exception {
        var request = load.request().build();
        var asked = new CountDownLatch(count);
        var hurry = new CountDownLatch(1);
        try (var threads = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().factory());
                var clients = Closer.create()) {
            clients.register(hurry::countDown);
            var readers = new ArrayList<Future<Tally>>();
            for (int i = 0; i < count; i++) {
                var client = clients.register(new Grpc(fixture.port(), 0));
                readers.add(threads.submit(() -> {
                    try {
                        client.send(load.method(), request);
                    } finally {
                        asked.countDown();
                    }
                    while (!hurry.await(500, TimeUnit.MILLISECONDS)) {
                        client.allow(1);
                    }
                    client.allow(1 << 20);
                    var tally = new Tally();
                    assertThat(client.next(tally)).isTrue();
                    return tally;
                }));
            }
            asked.await();
            meanwhile.run();
            hurry.countDown();
            for (var reader : readers) {
                assertThat(reader.get().valueBytes()).isEqualTo(load.valueBytes());
            }
        }
    }

    private static void useAnotherClient(Fixture fixture) throws IOException {
        var watch = WatchRequest.newBuilder();
        watch.getCreateRequestBuilder().setKey(OTHER);
        for (int i = 0; i < 10; i++) {
            try (var watcher = new Grpc(fixture.port())) {
                var tally = new Tally();
                watcher.send(ApiMethod.WATCH, watch.build());
                assertThat(watcher.next(tally)).isTrue();
                assertThat(tally.count("canceled")).as(tally.reason()).isZero();
                fixture.call(ApiMethod.PUT, put(ByteString.copyFromUtf8("large"), 100_000));
                fixture.call(ApiMethod.PUT, put(OTHER, 100));
                assertThat(watcher.next(tally)).isTrue();
                assertThat(tally.count("events")).isOne();
                fixture.probe();
            }
        }
    }
}
