// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.server.LocalCluster.await;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.put;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

/** A member raises the space alarm for its data, and not for its history or its free pages. */
@Tag("full")
final class QuotaTest {
    private static final int QUOTA = 2 << 20;
    private static final String VALUE = "x".repeat(25_000);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"bbolt", "xodus", "memory"})
    void aLearnerThatReplaysMoreThanTheQuotaRaisesNoAlarm(String engine) throws Exception {
        try (var cluster = cluster(engine)) {
            var first = cluster.found("a").member("a");
            for (int round = 0; round < 4; round++) {
                for (int i = 0; i < 48; i++) {
                    put(first, "key", VALUE);
                }
                compact(first);
                get(first.maintenance().defragment(Caller.process()));
            }
            get(first.cluster().addMember(List.of(cluster.url("b")), true, Caller.process()));
            var learner = cluster.join("b");
            LocalCluster.promote(first, learner.memberId());
            await(() -> learner.cluster().members().stream().noneMatch(member -> member.learner()));

            put(learner, "key", VALUE);
            put(first, "key", VALUE);

            assertThat(learner.status().dbSizeBytes()).isLessThan(QUOTA);
            assertThat(first.maintenance().alarms(0)).isEmpty();
        }
    }

    @Test
    void aLearnerWhoseReplayFillsItsHeapRaisesNoAlarm() throws Exception {
        long heap = 64 << 20;
        try (var cluster = cluster("xodus").with("quota-backend-bytes", "0").with("compaction-batch-limit", "5000")) {
            var first = cluster.found("a").member("a");
            get(first.cluster().addMember(List.of(cluster.url("b")), true, Caller.process()));
            cluster.withHeap(heap).with("compaction-batch-limit", "500").join("b");
            cluster.stop("b");
            // One round fits into the learner's heap. The leader has more, and so keeps its whole log.
            long keys = new MemoryBudget(heap).bytes(MemoryBudget.Share.DATA) / 500;
            for (int round = 0; round < 5; round++) {
                var puts = new ArrayList<RequestOp>();
                for (int i = 0; i < keys; i++) {
                    puts.add(new RequestOp.Put(
                            new PutRequest(Bytes.utf8("k" + round + "/" + i), Bytes.EMPTY, 0, false, false, false)));
                    if (puts.size() == 100) {
                        get(first.propose(new TxnRequest(List.of(), List.copyOf(puts), List.of()), Caller.process()));
                        puts.clear();
                    }
                }
                get(first.propose(new DeleteRangeRequest(Bytes.utf8("k"), Bytes.utf8("l"), false), Caller.process()));
                put(first, "after", "");
                compact(first);
            }

            var learner = cluster.restart("b");
            LocalCluster.promote(first, learner.memberId());
            await(() -> learner.cluster().members().stream().noneMatch(member -> member.learner()));
            put(learner, "key", VALUE);
            put(first, "key", VALUE);

            assertThat(first.maintenance().alarms(0)).isEmpty();
        }
    }

    @Test
    void aMemberWithLessQuotaThanDataRaisesTheAlarmOnlyAsAVoter() throws Exception {
        try (var cluster = cluster("bbolt").with("quota-backend-bytes", "0")) {
            var first = cluster.found("a").member("a");
            for (int i = 0; i < 100; i++) {
                put(first, "key" + i, VALUE);
            }
            get(first.cluster().addMember(List.of(cluster.url("b")), true, Caller.process()));
            var learner = cluster.with("quota-backend-bytes", "" + QUOTA).join("b");

            for (int i = 0; i < 20; i++) {
                put(first, "key", "v");
                get(learner.linearizableRead());
            }
            assertThat(first.maintenance().alarms(0)).isEmpty();

            LocalCluster.promote(first, learner.memberId());
            await(() -> {
                var _ = first.propose(
                        new PutRequest(Bytes.utf8("key"), Bytes.EMPTY, 0, false, false, false), Caller.process());
                return !first.maintenance().alarms(0).isEmpty();
            });
            assertThat(first.maintenance().alarms(0))
                    .extracting(AlarmRequest::memberId)
                    .containsExactly(learner.memberId());
        }
    }

    @Test
    void freePagesRaiseNoAlarm() throws Exception {
        try (var cluster = cluster("bbolt")) {
            var member = cluster.found("a").member("a");
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100; i++) {
                            put(member, "key", VALUE);
                        }
                    })
                    .hasMessageContaining("database space exceeded");
            compact(member);
            var disarm = new AlarmRequest(AlarmRequest.DEACTIVATE, member.memberId(), AlarmRequest.NOSPACE);
            get(member.propose(disarm, Caller.process()));

            put(member, "key", VALUE.repeat(4));

            assertThat(member.status().dbSizeBytes()).isLessThan(QUOTA / 2);
        }
    }

    @Test
    void anEngineSwitchThatExceedsTheQuotaIsRefusedWithTheQuotaThatItNeeds() throws Exception {
        try (var cluster = cluster("xodus")) {
            var member = cluster.found("a").member("a");
            for (int i = 0; member.status().dbSizeBytes() < QUOTA * 0.69; i++) {
                put(member, "key" + i, "x".repeat(2000));
            }

            var refusal = member.maintenance()
                    .switchEngine("bbolt", Caller.process())
                    .handle((_, failure) -> String.valueOf(failure))
                    .get();

            assertThat(refusal).contains("raise --quota-backend-bytes to at least ");
            assertThat(member.maintenance().storage().engine()).isEqualTo("xodus");
            put(member, "more", "v");

            cluster.stop("a");
            cluster.with("quota-backend-bytes", refusal.replaceAll(".* at least (\\d+).*", "$1"));
            var again = cluster.restart("a");
            get(again.maintenance().switchEngine("bbolt", Caller.process()));
            put(again, "more", VALUE);
        }
    }

    private LocalCluster cluster(String engine) {
        // A slow compaction lets the history of a replay add up.
        return new LocalCluster(directory)
                .with("storage-engine", engine)
                .with("quota-backend-bytes", "" + QUOTA)
                .with("compaction-batch-limit", "10")
                .with("compaction-sleep-interval", "10000000");
    }

    private static void compact(KvorumMember member) throws Exception {
        var result = get(member.propose(new CompactionRequest(member.keys().revision(), true), Caller.process()));
        get(((ApplyResult.Compacted) result).removed());
    }
}
