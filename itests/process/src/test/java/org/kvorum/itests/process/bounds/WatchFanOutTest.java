// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.itests.process.bounds.Calls.Route;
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
                        tests.add(DynamicTest.dynamicTest(name, () -> {
                            try (var fixture = new Fixture(directory, "bbolt", new Data(Shape.LARGE, 1, 1))) {
                                var unused = fixture.run(new Search.Case(name, operation, Consumers.FAST));
                            }
                        }));
                    }
                }
            }
        }
        return tests;
    }

    private static String burst(Fixture fixture, Route route, int valueBytes, int stalled) throws Exception {
        int puts = BURST_BYTES / valueBytes;
        var watch = route.request(
                fixture,
                ApiMethod.WATCH,
                WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                        .build());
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
