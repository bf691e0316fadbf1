// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.itests.process.bounds.Crowd.Load;
import org.kvorum.itests.process.bounds.Crowd.Reader;
import org.kvorum.itests.process.bounds.Crowd.Transport;
import org.kvorum.itests.process.bounds.HeapAgent.Sample;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.v3electionpb.LeaderRequest;

/**
 * An unsent message is charged what it keeps alive, until it is dropped. While many clients read a stream, and just
 * after they have left, the live heap beyond the idle heap is at most 1.25 times what the budget has counted, plus a
 * few MiB. A case has a name such as {@code grpc/Watch.past/2000/slow}, with the size of the values;
 * {@code -Dkvorum.cases=REGEX} selects other cases.
 */
@Tag("full")
final class UnsentMessagesTest {
    private static final String CASES = System.getProperty(
            "kvorum.cases",
            "grpc/(Watch/2000/slow|LeaseKeepAlive/0/slow|Observe.crowd/1000000/frozen|Observe/1000000/almost)"
                    + "|grpc/Range.pipelined/60000/frozen|websocket/Watch/20/frozen");

    /** For the hub's own budget, the write buffer, and the copies that threads are working on. */
    private static final long SLACK_BYTES = 8 << 20;

    private static final int SAMPLES = 4;
    private static final int CLIENTS = 100;

    /**
     * What the clients of a case request.
     *
     * @param valueBytes the size of the values below {@link #prefix}; 0 if the responses have none
     * @param live whether the first key is written again and again while the clients wait
     */
    private record Work(String name, int valueBytes, int clients, boolean live, Load load) {
        /** More than the buffers of a connection take. */
        int puts() {
            return Math.min(2000, 5_000_000 / Math.max(1, valueBytes));
        }
    }

    private static List<Work> works() {
        var works = new ArrayList<Work>();
        for (int size : List.of(20, 2000, 60_000, 1_000_000)) {
            var from = prefix(size);
            var to = ByteString.copyFromUtf8(size + "0");
            var first = key(size, 0);
            var history = WatchCreateRequest.newBuilder()
                    .setKey(key(size, 1))
                    .setRangeEnd(to)
                    .setStartRevision(1);
            var observe = once(
                    ApiMethod.OBSERVE,
                    LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8(Integer.toString(size))));
            var range = once(
                    ApiMethod.RANGE_STREAM,
                    RangeRequest.newBuilder().setKey(from).setRangeEnd(to));
            works.add(new Work(
                    "Watch",
                    size,
                    size == 20 ? 2 * CLIENTS : CLIENTS,
                    true,
                    watch(WatchCreateRequest.newBuilder().setKey(first))));
            works.add(new Work("Watch.past", size, CLIENTS, false, watch(history)));
            works.add(new Work("Observe", size, CLIENTS, true, observe));
            works.add(new Work("RangeStream", size, CLIENTS, false, range));
            if (size == 60_000) {
                works.add(new Work("Watch.past.fragment", size, CLIENTS, false, watch(history.setFragment(true))));
                // The longest response that is not streamed, many times on each connection.
                for (boolean serializable : List.of(false, true)) {
                    var get = RangeRequest.newBuilder().setKey(first).setSerializable(serializable);
                    var name = serializable ? "Range.pipelined.serializable" : "Range.pipelined";
                    works.add(new Work(name, size, 4, false, new Load(ApiMethod.RANGE, get.build(), 1, 2000)));
                }
            } else if (size == 1_000_000) {
                works.add(new Work("Observe.crowd", size, 2000, false, observe));
                works.add(new Work("RangeStream.crowd", size, 2000, false, range));
            }
        }
        var renewal = LeaseKeepAliveRequest.newBuilder().setID(Data.LEASE).build();
        works.add(new Work("LeaseKeepAlive", 0, 60, false, new Load(ApiMethod.LEASE_KEEP_ALIVE, renewal, 6000, 1)));
        works.add(new Work("Snapshot", 0, CLIENTS, false, once(ApiMethod.SNAPSHOT, Empty.newBuilder())));
        works.add(new Work("HealthWatch", 0, 2000, false, once(ApiMethod.HEALTH_WATCH, Empty.newBuilder())));
        return works;
    }

    private static Load once(ApiMethod method, Message.Builder request) {
        return new Load(method, request.build(), 1, 1);
    }

    private static Load watch(WatchCreateRequest.Builder request) {
        return once(ApiMethod.WATCH, WatchRequest.newBuilder().setCreateRequest(request));
    }

    private static ByteString prefix(int valueBytes) {
        return ByteString.copyFromUtf8(valueBytes + "/");
    }

    private static ByteString key(int valueBytes, int number) {
        return prefix(valueBytes).concat(ByteString.copyFromUtf8(Integer.toString(number)));
    }

    @Test
    void everyStreamingMethodHasCases() {
        assertThat(works().stream().map(work -> work.load().method()))
                .containsAll(ApiMethod.all().stream()
                        .filter(method -> Requests.describe(method)
                                .filter(described -> described.isServerStreaming())
                                .isPresent())
                        .toList());
    }

    @TestFactory
    @Execution(ExecutionMode.SAME_THREAD)
    Stream<DynamicTest> theBudgetCountsWhatIsAlive(@TempDir Path directory) throws IOException {
        var cases = new ArrayList<Search.Case>();
        for (var work : works()) {
            for (var transport : Transport.values()) {
                for (var reader : Reader.values()) {
                    var name = String.join(
                            "/", Search.name(transport), work.name(), "" + work.valueBytes(), Search.name(reader));
                    if (isPossible(work, transport, reader) && name.matches(CASES)) {
                        var operation = new Operation(name, (member, unused) -> run(member, work, transport, reader));
                        cases.add(new Search.Case(name, operation, Consumers.FAST));
                    }
                }
            }
        }
        assertThat(cases).as("the cases that match %s", CASES).isNotEmpty();
        var group = Search.draw(List.of(new Search.Group("bbolt", Shape.LARGE, cases)), all -> cases.size());
        var fixture = new Fixture(directory, "bbolt", new Data(Shape.LARGE, 5, 1_000_000));
        fixture.use512MiB();
        fixture.measureHeap();
        return Search.drawCases(group.get(0)).cases().stream()
                .map(test -> DynamicTest.dynamicTest(
                        test.name(), () -> System.out.println(test.name() + ": " + fixture.run(test))))
                .onClose(fixture::close);
    }

    private static boolean isPossible(Work work, Transport transport, Reader reader) {
        var load = work.load();
        boolean multiplexes = transport.isGrpc() || transport.hasWindow();
        return (transport.isGrpc() || !load.method().routes().isEmpty())
                && (load.calls() == 1 || multiplexes)
                && (reader != Reader.ALMOST || work.valueBytes() == 1_000_000);
    }

    private static String run(Fixture fixture, Work work, Transport transport, Reader reader) throws Exception {
        var unused = fixture.consolePort();
        prepare(fixture, work);
        var before = fixture.heap();
        var samples = new ArrayList<Sample>();
        try (var crowd = new Crowd(fixture, transport, reader, work.load())) {
            crowd.add(work.clients());
            if (work.live()) {
                fixture.await("the streams", crowd::isServed);
                put(fixture, work, false);
            }
            // Until the backlog no longer grows. Slow clients need longer, to get to the events that they have missed.
            int steady = 0;
            while (steady < (reader == Reader.SLOW ? 4 * SAMPLES : SAMPLES) && samples.size() < 20 * SAMPLES) {
                MemberProcess.pause(Duration.ofMillis(300));
                var sample = fixture.heap();
                steady = sample.countedBytes() > peak(samples) + 100_000 ? 0 : steady + 1;
                samples.add(sample);
            }
        }
        samples.add(fixture.heap());
        fixture.await("the end of the calls", () -> {
            // Each sample is a full collection. On a busy machine, frequent ones leave the member no time to work.
            MemberProcess.pause(Duration.ofSeconds(1));
            return fixture.heap().countedBytes() < 100_000;
        });
        // The writes have changed the Raft log and the caches, so the idle heap is measured afterwards.
        long idle = fixture.heap().liveBytes();
        fixture.await("the earlier heap", () -> fixture.heap().liveBytes() - before.liveBytes() < 3 * SLACK_BYTES);
        var worst = samples.stream()
                .max(Comparator.comparingLong(sample -> sample.liveBytes() - sample.countedBytes() / 4 * 5))
                .orElseThrow();
        var summary = (worst.liveBytes() - idle) / 1024 + " KiB live, " + worst.countedBytes() / 1024 + " KiB counted";
        assertThat(worst.liveBytes() - idle)
                .as("%s; idle: %d; %s", summary, idle, samples)
                .isLessThan(worst.countedBytes() / 4 * 5 + SLACK_BYTES);
        return summary + ", at most " + (peak(samples) >> 10) + " KiB";
    }

    private static long peak(List<Sample> samples) {
        return samples.stream().mapToLong(Sample::countedBytes).max().orElse(0);
    }

    private static void prepare(Fixture fixture, Work work) throws IOException {
        var first = RangeRequest.newBuilder().setKey(key(work.valueBytes(), 0)).setCountOnly(true);
        long found =
                RangeResponse.parseFrom(fixture.call(ApiMethod.RANGE, first)).getCount();
        if (found == 0 && work.valueBytes() > 0) {
            put(fixture, work, true);
        }
    }

    private static void put(Fixture fixture, Work work, boolean distinct) throws IOException {
        var put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[work.valueBytes()]));
        try (var writer = new Grpc(fixture.port())) {
            for (int i = 0; i < work.puts(); i++) {
                Data.send(writer, ApiMethod.PUT, put.setKey(key(work.valueBytes(), distinct ? i : 0)));
            }
        }
    }
}
