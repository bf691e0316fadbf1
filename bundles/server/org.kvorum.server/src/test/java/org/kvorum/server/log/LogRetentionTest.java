// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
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
}
