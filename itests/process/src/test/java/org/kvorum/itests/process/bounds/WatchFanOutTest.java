// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.itests.process.bounds.Calls.Route;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;

/**
 * Sends a burst to many watchers, each on its own connection. Together, their messages are many times the connection
 * budget. Each client that reads must get all events on its first connection, also beside clients that read nothing.
 * {@code -Dkvorum.cases=REGEX} selects other cases.
 */
@Tag("full")
final class WatchFanOutTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("watched");
    private static final ByteString END = ByteString.copyFromUtf8("x");
    private static final int READERS = 100;

    /** More than the flow-control window of a client. */
    private static final int BURST_BYTES = 2_800_000;

    @TestFactory
    @Execution(ExecutionMode.SAME_THREAD)
    List<DynamicTest> aClientThatReadsIsNotDisconnected(@TempDir Path directory) {
        var tests = new ArrayList<DynamicTest>();
        for (var route : Route.values()) {
            for (int valueBytes : List.of(2_000, 40_000, 300_000, 1_400_000)) {
                for (int stalled : List.of(0, 50)) {
                    var name = Search.name(route) + "/" + valueBytes + "/stalled=" + stalled;
                    var operation =
                            new Operation(name, (fixture, unused) -> burst(fixture, route, valueBytes, stalled));
                    if (name.matches(System.getProperty("kvorum.cases", "grpc/300000/stalled=50"))) {
                        tests.add(DynamicTest.dynamicTest(name, () -> run(directory, operation)));
                    }
                }
            }
        }
        return tests;
    }

    /** {@link Http} checks the chunks. The deletion is too large for memory. */
    @Test
    void theGatewaySendsEachMessageAsOneChunk(@TempDir Path directory) throws IOException {
        run(directory, new Operation("chunks", (fixture, unused) -> {
            var request = watch(KEY, END).toBuilder();
            request.getCreateRequestBuilder().setPrevKv(true);
            try (var responses = Route.GATEWAY
                    .request(fixture, ApiMethod.WATCH, request.build())
                    .call()) {
                var tally = new Tally();
                assertThat(responses.next(tally)).isTrue();
                int keys = 0;
                for (int bytes = 1_000; bytes < 1_500_000; bytes += bytes / 4) {
                    put(fixture, KEY.concat(ByteString.copyFromUtf8("/" + keys++)), bytes);
                    assertThat(responses.next(tally)).isTrue();
                }
                fixture.call(
                        ApiMethod.DELETE_RANGE,
                        DeleteRangeRequest.newBuilder().setKey(KEY).setRangeEnd(END));
                put(fixture, KEY, 1);
                assertThat(responses.next(tally)).as("the deletion").isTrue();
                assertThat(responses.next(tally)).as("the next put").isTrue();
                assertThat(tally.count("events")).isEqualTo(2L * keys + 1);
            }
            return "";
        }));
    }

    /** The slow clients keep the memory for responses, and never count as stalled. */
    @Test
    void smallMessagesDoNotWaitForSlowClients(@TempDir Path directory) throws IOException {
        var timer = Executors.newSingleThreadScheduledExecutor();
        run(directory, new Operation("slow", (fixture, unused) -> {
            try (var clients = Closer.create()) {
                clients.register(timer::shutdownNow);
                for (int i = 0; i < 24; i++) {
                    var slow = clients.register(new Grpc(fixture.port()));
                    slow.send(ApiMethod.WATCH, watch(KEY, ByteString.EMPTY));
                    assertThat(slow.next(new Tally())).isTrue();
                    var unusedTask = timer.scheduleWithFixedDelay(
                            () -> assertThatCode(slow::trickle).doesNotThrowAnyException(),
                            0,
                            100,
                            TimeUnit.MILLISECONDS);
                }
                put(fixture, KEY, 1_000_000);
                put(fixture, KEY, 1_000_000);
                for (var route : List.of(Route.GRPC, Route.GATEWAY)) {
                    var responses =
                            clients.register(route.request(fixture, ApiMethod.WATCH, watch(END, ByteString.EMPTY))
                                    .call());
                    var tally = new Tally();
                    assertThat(responses.next(tally)).isTrue();
                    int puts = 0;
                    for (int bytes = 4; bytes < 50_000; bytes += bytes / 4, puts++) {
                        put(fixture, END, bytes);
                    }
                    while (tally.count("events") < puts) {
                        assertThat(responses.next(tally)).isTrue();
                    }
                }
            }
            return "";
        }));
    }

    private static void run(Path directory, Operation operation) throws IOException {
        try (var fixture = new Fixture(directory, "bbolt", new Data(Shape.LARGE, 1, 1))) {
            var unused = fixture.run(new Search.Case(operation.name(), operation, Consumers.FAST));
        }
    }

    private static WatchRequest watch(ByteString key, ByteString end) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key).setRangeEnd(end))
                .build();
    }

    private static void put(Fixture fixture, ByteString key, int bytes) throws IOException {
        fixture.call(ApiMethod.PUT, PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes])));
    }

    private static String burst(Fixture fixture, Route route, int valueBytes, int stalled) throws Exception {
        int puts = BURST_BYTES / valueBytes;
        var watch = route.request(fixture, ApiMethod.WATCH, watch(KEY, ByteString.EMPTY));
        var threads = Executors.newCachedThreadPool();
        try (var clients = Closer.create()) {
            var readers = new ArrayList<Future<Tally>>();
            for (int i = 0; i < stalled + READERS; i++) {
                var responses = clients.register(watch.call());
                var tally = new Tally();
                assertThat(responses.next(tally)).as("created").isTrue();
                if (stalled <= i) {
                    readers.add(threads.submit(() -> {
                        while (tally.count("events") < puts) {
                            assertThat(responses.next(tally)).as("an event").isTrue();
                        }
                        return tally;
                    }));
                }
            }
            var writer = clients.register(new Grpc(fixture.port()));
            var put = PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[valueBytes]));
            for (int i = 0; i < puts; i++) {
                writer.call(ApiMethod.PUT, put);
            }
            for (var reader : readers) {
                assertThat(reader.get().valueBytes()).isEqualTo((long) puts * valueBytes);
            }
            return "";
        } finally {
            threads.shutdownNow();
        }
    }
}
