// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.DivergedLogError;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;
import org.kvorum.raft.Snapshot;

final class LogRetentionTest {
    private static final ConfState VOTERS = ConfState.of(List.of(1L, 2L), List.of());

    @Test
    void pendingSnapshotHidesNoOtherHistory() {
        var log = new RaftLog();
        var raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        var members = ConfState.of(List.of(1L, 2L), List.of());
        raft.step(new Message.InstallSnapshot(1, 2, 3, new Snapshot(9, 3, members, Bytes.EMPTY)));
        var digest = new LogRetention(raft, log).tail(LogDigest.ENTRIES_MAX).digest(7, 1);
        assertThat(digest.hasDivergedFrom(LogDigest.of(7, 2, 9, List.of(Entry.normal(2, 9, Bytes.EMPTY)))))
                .isTrue();
    }

    @Test
    void evictionHidesNoOtherHistory() {
        var random = new Random(1);
        var noise = new byte[1 << 16];
        random.nextBytes(noise);
        var log = new RaftLog(10_000);
        log.loadMembership(ConfState.of(List.of(1L, 2L), List.of()));
        var model = new ArrayList<>(List.of(Entry.normal(0, 0, Bytes.EMPTY)));
        for (int term = 2; term < 30; term++) {
            // A new leader replaces some entries.
            int from = Math.max(1, model.size() - random.nextInt(100));
            model.subList(from, model.size()).clear();
            for (int i = random.nextInt(200, 2000); 0 < i; i--) {
                int start = random.nextInt(60_000);
                model.add(Entry.normal(
                        term, model.size(), Bytes.wrap(noise).slice(start, start + random.nextInt(8, 400))));
            }
            log.loadEntries(model.subList(from, model.size()));
            log.loadHardState(new HardState(term, 0, 0));
            var raft = new Raft(RaftConfig.of(1, random), log);

            var digest = new LogRetention(raft, log).tail(LogDigest.ENTRIES_MAX).digest(7, 1);
            assertThat(digest.equals(LogDigest.of(7, 1, 0, model))).isTrue();

            int index = random.nextInt(from + 1, model.size());
            raft.step(new Message.Append(1, 2, term, index - 1, term, List.of(model.get(index)), 0));
            var other = new Message.Append(
                    1, 2, term, index - 1, term, List.of(Entry.normal(term, index, Bytes.utf8("x"))), 0);
            assertThatThrownBy(() -> raft.step(other)).isInstanceOf(DivergedLogError.class);
        }
    }

    @Test
    void digestIncludesEntriesThatAnEarlierTermHasWritten() {
        var log = new RaftLog();
        var raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        var entries = List.of(Entry.normal(2, 1, Bytes.utf8("acknowledged")));
        raft.step(new Message.Append(1, 2, 2, 0, 0, entries, 0));
        var write = raft.ready();
        raft.step(new Message.Heartbeat(1, 3, 3, 0, Bytes.EMPTY));
        raft.appended(write);
        assertThat(new LogRetention(raft, log).tail(10).entries()).isEqualTo(entries);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 2001", "1, 0, 1", "0, 1, 1"})
    void onlyTheOnlyMemberCompactsWithoutASnapshot(int otherVoters, int learners, long firstIndex) {
        var log = logOf(2000, Long.MAX_VALUE);
        log.loadMembership(ConfState.of(
                List.of(1L, 2L).subList(0, 1 + otherVoters), List.of(3L).subList(0, learners)));
        new LogRetention(new Raft(RaftConfig.of(1, new Random(1)), log), log).dropIfAlone(2000);
        assertThat(log.firstIndex()).isEqualTo(firstIndex);
    }

    @Test
    void compactionWaitsForASlowFollower() {
        var log = logOf(10, 0);
        var raft = leaderWithFollowerAt(4, log);
        var retention = new LogRetention(raft, log);
        retention.snapshotTaken(new Snapshot(9, 1, VOTERS, Bytes.EMPTY), 8, () -> Long.MAX_VALUE, id -> true);
        retention.tick();
        assertThat(log.firstIndex()).isEqualTo(5);
        raft.step(new Message.AppendAccepted(1, 2, 2, 8));
        retention.tick();
        assertThat(log.firstIndex()).isEqualTo(9);
    }

    @Test
    void compactionDoesNotWaitForAnUnreachableFollower() {
        var log = logOf(10, 0);
        var raft = leaderWithFollowerAt(4, log);
        raft.reportUnreachable(2);
        for (int tick = 0; tick < 10; tick++) {
            raft.tick();
        }
        new LogRetention(raft, log)
                .snapshotTaken(new Snapshot(9, 1, VOTERS, Bytes.EMPTY), 8, () -> Long.MAX_VALUE, id -> true);
        assertThat(log.firstIndex()).isEqualTo(9);
    }

    /** The follower has responded since the last quorum check, and a send has failed or not yet. */
    @ParameterizedTest
    @CsvSource({"true, true, 5", "true, false, 5", "false, true, 9", "false, false, 9"})
    void compactionWaitsOnlyForAConnectedFollower(boolean connected, boolean sendFailed, long firstIndex) {
        var log = logOf(10, 0);
        var raft = leaderWithFollowerAt(4, log);
        if (sendFailed) {
            raft.reportUnreachable(2);
        }
        new LogRetention(raft, log)
                .snapshotTaken(new Snapshot(9, 1, VOTERS, Bytes.EMPTY), 8, () -> Long.MAX_VALUE, id -> connected);
        assertThat(log.firstIndex()).isEqualTo(firstIndex);
    }

    @Test
    void compactionWaitsForTheReceiverOfASnapshot() {
        var log = logOf(10, 0);
        var retention = new LogRetention(leaderWithFollowerAt(10, log), log);
        var neededAfter = new AtomicLong(4);
        retention.snapshotTaken(new Snapshot(9, 1, VOTERS, Bytes.EMPTY), 8, neededAfter::get, id -> true);
        retention.tick();
        assertThat(log.firstIndex()).isEqualTo(5);
        neededAfter.set(Long.MAX_VALUE);
        retention.tick();
        assertThat(log.firstIndex()).isEqualTo(9);
    }

    private static RaftLog logOf(int entries, long budget) {
        var log = new RaftLog(budget);
        for (int index = 1; index <= entries; index++) {
            log.loadEntries(List.of(Entry.normal(1, index, Bytes.EMPTY)));
        }
        log.loadMembership(VOTERS);
        return log;
    }

    private static Raft leaderWithFollowerAt(long match, RaftLog log) {
        var raft = new Raft(RaftConfig.of(1, new Random(1)), log);
        raft.step(new Message.TimeoutNow(1, 2, 1));
        raft.appended(raft.ready());
        raft.step(new Message.VoteResponse(1, 2, 2, false, true));
        raft.step(new Message.AppendAccepted(1, 2, 2, match));
        return raft;
    }
}
