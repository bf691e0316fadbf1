// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.api.wal.Wal;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftLog;

/** A WAL whose reads fail. */
final class LogReadsTest {
    private final RaftLog log = new RaftLog(1);
    private final List<Throwable> failures = new ArrayList<>();
    private final Wal wal = (Wal) Proxy.newProxyInstance(
            Wal.class.getClassLoader(), new Class<?>[] {Wal.class}, (proxy, method, arguments) -> {
                throw new IOException("Too many open files");
            });
    private final LogReads reads = new LogReads(log, wal, Runnable::run, failures::add);

    LogReadsTest() {
        log.loadEntries(List.of(Entry.normal(1, 1, Bytes.EMPTY), Entry.normal(1, 2, Bytes.EMPTY)));
    }

    @Test
    void onlyAPermanentErrorDiscardsEntries() {
        log.createSnapshot(1, ConfState.EMPTY, Bytes.EMPTY);
        read(LogReads.ATTEMPTS_MAX - 1, 1);
        assertThat(log.firstIndex()).isOne();
        read(1, 1);
        assertThat(log.firstIndex()).isEqualTo(2);
    }

    @Test
    void aSnapshotReplacesAnAppliedEntry() {
        read(LogReads.ATTEMPTS_MAX + 1, 1);
        assertThat(log.firstIndex()).isEqualTo(2);
        assertThat(failures).isEmpty();
    }

    @Test
    void anUnappliedEntryStopsTheMemberButIsNoCorruption() {
        read(LogReads.ATTEMPTS_MAX, 0);
        assertThat(failures).singleElement().isExactlyInstanceOf(IOException.class);
    }

    @Test
    void theWalKeepsEvictedEntriesUntilTheyAreCompacted() {
        var retained = new ArrayList<Object>();
        var recorder = (Wal) Proxy.newProxyInstance(
                Wal.class.getClassLoader(),
                new Class<?>[] {Wal.class},
                (proxy, method, arguments) -> retained.add(arguments[0]));
        var recorded = new LogReads(log, recorder, Runnable::run, failures::add);
        assertThat(recorded.retain()).isFalse();
        log.createSnapshot(2, ConfState.EMPTY, Bytes.EMPTY);
        log.compact(2);
        assertThat(recorded.retain()).isTrue();
        assertThat(retained).containsExactly(1L, Long.MAX_VALUE);
    }

    private void read(int ticks, long applied) {
        for (int i = 0; i < ticks; i++) {
            assertThat(log.fetch(1)).isFalse();
            reads.tick();
            reads.poll(
                    Runnable::run,
                    () -> {},
                    index -> index <= applied
                            && !log.createSnapshot(applied, ConfState.EMPTY, Bytes.EMPTY)
                                    .isEmpty());
        }
    }
}
