// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.proto.etcdserverpb.AlarmRequest;
import org.kvorum.proto.etcdserverpb.AlarmResponse;
import org.kvorum.proto.etcdserverpb.CompactionRequest;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.LeaseRevokeRequest;
import org.kvorum.proto.etcdserverpb.MemberAddRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.TxnRequest;

/**
 * Fills the heap up to {@code NOSPACE} and removes all keys. Then the member restarts, sends a snapshot to a member
 * that still has the keys, compacts, and accepts writes again. The cases {@code 512/…} have the heap of a container of
 * 512 MiB, where data has a much larger share, and arrays of all sizes; they have one member.
 * {@code -Dkvorum.cases=REGEX} selects other cases.
 */
@Tag("full")
@Tag("gate")
@Order(4) // it takes a minute on one thread
final class FullHeapTest {
    private static final String CASES = System.getProperty("kvorum.cases", "bbolt/short/prefix|512/bbolt/keys/530000");

    /** Up to the request limit, and around a third, a half and the whole of a region of G1. */
    private static final List<Integer> SIZES =
            List.of(16, 1000, 30_000, 350_000, 520_000, 530_000, 1_050_000, 1_565_000);

    /** What has the size. */
    private enum Part {
        KEYS,
        LEASED,
        VALUES
    }

    private enum Keys {
        SHORT,
        LONG,
        REWRITTEN,
        LEASED
    }

    private enum Removal {
        PREFIX,
        RANGES,
        REVOCATION
    }

    @TestFactory
    @Execution(ExecutionMode.SAME_THREAD)
    List<DynamicTest> aFullMemberCanBeEmptied(@TempDir Path directory) {
        var tests = new ArrayList<DynamicTest>();
        for (var engine : Search.ENGINES) {
            for (var keys : Keys.values()) {
                for (var removal : Removal.values()) {
                    var name = String.join("/", engine, Search.name(keys), Search.name(removal));
                    if ((removal != Removal.REVOCATION || keys == Keys.LEASED) && name.matches(CASES)) {
                        var operation = new Operation(name, (fixture, unused) -> fillAndEmpty(fixture, keys, removal));
                        tests.add(DynamicTest.dynamicTest(name, () -> run(directory, engine, operation)));
                    }
                }
            }
        }
        for (var part : Part.values()) {
            var engines = switch (part) {
                case KEYS -> Search.ENGINES;
                case LEASED -> List.of("bbolt");
                case VALUES -> List.of("memory");
            };
            for (var engine : engines) {
                for (int size : SIZES) {
                    var name = "512/" + engine + "/" + Search.name(part) + "/" + size;
                    if (name.matches(CASES)) {
                        var operation = new Operation(name, (fixture, unused) -> fillAndRestart(fixture, part, size));
                        tests.add(DynamicTest.dynamicTest(name, () -> run(directory, engine, operation)));
                    }
                }
            }
        }
        return Search.draw(tests, test -> 1);
    }

    /** A small put after a compaction is an exception to the limit. A client can repeat it. */
    @Test
    void putsAfterCompactionsDoNotFillTheReserve(@TempDir Path directory) throws IOException {
        run(directory, "bbolt", new Operation("rounds", (fixture, unused) -> {
            fill(fixture, Part.KEYS, ByteString.copyFrom(new byte[30_000]));
            var suffix = ByteString.copyFrom(new byte[3700]);
            assertThatThrownBy(() -> {
                        // Their keys would take a quarter of the reserve.
                        for (int round = 0; round < 3000; round++) {
                            compactAndDisarm(fixture, fixture.revision(), false);
                            var key = key(-1 - round).concat(suffix);
                            fixture.call(ApiMethod.PUT, PutRequest.newBuilder().setKey(key));
                        }
                    })
                    .hasMessageContaining("database space exceeded");
            fixture.crash();
            fixture.call(
                    ApiMethod.DELETE_RANGE,
                    DeleteRangeRequest.newBuilder()
                            .setKey(ByteString.copyFrom(new byte[1]))
                            .setRangeEnd(ByteString.copyFrom(new byte[1])));
            compactAndDisarm(fixture, fixture.revision(), true);
            fixture.probe();
            compactAndDisarm(fixture, fixture.revision(), true);
            return "";
        }));
    }

    private static void run(Path directory, String engine, Operation operation) throws IOException {
        var oneKey = new Data(Shape.LARGE, 1, 1);
        try (var fixture =
                new Fixture(directory, engine, oneKey, "--snapshot-count=100", "--snapshot-catchup-entries=1")) {
            if (operation.name().startsWith("512/")) {
                fixture.use512MiB();
            }
            var test = new Search.Case(operation.name(), operation, Consumers.FAST);
            System.out.println(test.name() + ": " + fixture.run(test));
        }
    }

    private static String fillAndEmpty(Fixture fixture, Keys keys, Removal removal) throws Exception {
        fill(fixture, keys);
        long count = Fixture.count(fixture.port());
        int[] ports = FreePorts.of(2);
        fixture.call(
                ApiMethod.MEMBER_ADD,
                MemberAddRequest.newBuilder().addPeerURLs(Fixture.url(ports[1])).setIsLearner(true));
        var learner = fixture.join(ports[0], ports[1], ports[1]);
        fixture.await("the new member", () -> Fixture.isReady(learner));
        assertThat(Fixture.count(ports[0])).isEqualTo(count);
        learner.terminate();
        if (keys == Keys.LEASED) {
            // The largest installation: both states are full, and have allocated all that they were charged.
            deleteRanges(fixture, 0);
            fixture.crash();
            learner.start();
            fixture.await(
                    "the full snapshot",
                    () -> learner.log().stream().anyMatch(line -> line.contains("applied snapshot")));
            assertThat(Fixture.count(ports[0])).isEqualTo(Fixture.count(fixture.port()));
            learner.terminate();
        }

        switch (removal) {
            case PREFIX -> fixture.deleteAll();
            case RANGES -> deleteRanges(fixture, count);
            case REVOCATION ->
                fixture.call(
                        ApiMethod.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(Data.LEASE));
        }
        assertThat(Fixture.count(fixture.port())).isZero();
        long revision = fixture.revision();
        // These delete nothing, but lead to a snapshot.
        deleteRanges(fixture, count);
        fixture.crash();
        assertThat(Fixture.count(fixture.port())).isZero();
        assertThat(fixture.revision()).isEqualTo(revision);

        learner.start();
        fixture.await("the snapshot", () -> Fixture.count(ports[0]) == 0);
        assertThat(learner.log()).anyMatch(line -> line.contains("applying snapshot"));

        compactAndDisarm(fixture, revision, true);
        return count + " keys";
    }

    private static String fillAndRestart(Fixture fixture, Part part, int size) throws Exception {
        fill(fixture, part, ByteString.copyFrom(new byte[size]));
        long count = Fixture.count(fixture.port());
        fixture.crash();
        assertThat(Fixture.count(fixture.port())).isEqualTo(count);
        fixture.deleteAll();
        fixture.crash();
        assertThat(Fixture.count(fixture.port())).isZero();
        // As in etcd, a compaction keeps the keys that its own revision has deleted.
        compactAndDisarm(fixture, fixture.revision(), true);
        fixture.probe();
        compactAndDisarm(fixture, fixture.revision(), true);
        fixture.probe();
        return count + " keys";
    }

    private static void compactAndDisarm(Fixture fixture, long revision, boolean waits) throws IOException {
        fixture.call(
                ApiMethod.COMPACT,
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(waits));
        for (var alarm : AlarmResponse.parseFrom(fixture.call(ApiMethod.ALARM, AlarmRequest.newBuilder()))
                .getAlarmsList()) {
            fixture.call(
                    ApiMethod.ALARM,
                    AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                            .setMemberID(alarm.getMemberID())
                            .setAlarm(alarm.getAlarm()));
        }
    }

    /** Small keys follow the large arrays, so that those do not lie next to each other in the heap. */
    private static void fill(Fixture fixture, Part part, ByteString array) throws IOException {
        int large = Math.max(1, 100_000 / array.size());
        try (var client = new Grpc(fixture.port())) {
            for (long first = 0; ; first += Data.TXN_OPERATIONS_MAX) {
                var request = TxnRequest.newBuilder();
                for (int i = 0; i < Data.TXN_OPERATIONS_MAX; i++) {
                    var content = i < large ? array : ByteString.EMPTY;
                    request.addSuccessBuilder()
                            .getRequestPutBuilder()
                            .setKey(
                                    part == Part.VALUES
                                            ? key(first + i)
                                            : key(first + i).concat(content))
                            .setValue(part == Part.VALUES ? content : ByteString.EMPTY)
                            .setLease(part == Part.LEASED ? Data.LEASE : 0);
                }
                client.call(ApiMethod.TXN, request);
            }
        } catch (Responses.Refusal full) {
            assertThat(full).hasMessageContaining("database space exceeded");
        }
    }

    private static void fill(Fixture fixture, Keys keys) throws IOException {
        var suffix = ByteString.copyFrom(new byte[keys == Keys.LONG ? 1000 : 0]);
        try (var client = new Grpc(fixture.port())) {
            for (long round = 0; ; round++) {
                long first = (keys == Keys.REWRITTEN ? round / 2 : round) * Data.TXN_OPERATIONS_MAX;
                var request = TxnRequest.newBuilder();
                for (int i = 0; i < Data.TXN_OPERATIONS_MAX; i++) {
                    request.addSuccessBuilder()
                            .getRequestPutBuilder()
                            .setKey(key(first + i).concat(suffix))
                            .setLease(keys == Keys.LEASED ? Data.LEASE : 0);
                }
                client.call(ApiMethod.TXN, request);
            }
        } catch (Responses.Refusal full) {
            assertThat(full).hasMessageContaining("database space exceeded");
        }
    }

    private static void deleteRanges(Fixture fixture, long count) throws IOException {
        int ranges = 300;
        try (var client = new Grpc(fixture.port())) {
            for (int i = 1; i <= ranges; i++) {
                client.call(
                        ApiMethod.DELETE_RANGE,
                        DeleteRangeRequest.newBuilder().setKey(Data.FROM).setRangeEnd(key(count * i / ranges)));
            }
        }
    }

    private static ByteString key(long number) {
        return ByteString.copyFromUtf8(Data.PREFIX + (1_000_000_000 + number));
    }
}
