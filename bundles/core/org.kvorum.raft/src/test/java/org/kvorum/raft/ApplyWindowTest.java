// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.raft.Node.config;
import static org.kvorum.raft.Node.entry;
import static org.kvorum.raft.Node.snapshot;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplyWindowTest {
    private final RaftLog log = new Node(config().withApplied(4)).log;

    private static List<Long> take(ApplyWindow window) {
        return window.take().stream().map(Entry::index).toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 1, true", "31, 1, true", "32, 2, true", "63, 3, true", "64, 4, true", "65, 4, false"})
    void closesWhenFullOrCutShort(long limit, int count, boolean closed) {
        var window = new ApplyWindow(log, 0, limit);
        assertThat(take(window)).hasSize(count);
        assertThat(window.awaitsApplied()).isEqualTo(closed);
        assertThat(window.hasEntries()).isFalse();
    }

    @Test
    void bytesReturnWithTheLastEntryOfABatch() {
        var window = new ApplyWindow(log, 0, 40);
        assertThat(take(window)).containsExactly(1L, 2L);
        assertThat(window.release(0)).isZero();
        assertThat(take(window)).containsExactly(3L);
        assertThat(window.release(1)).isZero();
        assertThat(take(window)).isEmpty();
        assertThat(window.release(2)).isEqualTo(16);
        assertThat(take(window)).containsExactly(4L);
        assertThat(window.release(4)).isEqualTo(16);
        assertThat(window.release(3)).isZero();
        assertThat(window.applied()).isEqualTo(4);
        assertThatThrownBy(() -> window.release(5)).isInstanceOf(AssertionError.class);
    }

    @Test
    void skipsWhatIsAppliedOrReplacedAndWaitsForTheDisk() {
        var window = new ApplyWindow(log, 0, 1000);
        window.release(3);
        assertThat(take(window)).containsExactly(4L);
        log.install(snapshot(9, 5));
        var write = log.submit(5);
        log.append(entry(5, 10));
        log.append(entry(5, 11));
        log.commitTo(10);
        assertThat(take(window)).isEmpty();
        log.written(write, Optional.empty(), 5);
        assertThat(take(window)).isEmpty();
        log.written(log.submit(5), Optional.empty(), 5);
        assertThat(take(window)).containsExactly(10L);
    }

    @Test
    void wantsAnEvictedEntryOnlyWhenItCanTakeIt() {
        var small = new Node(config(), 1).log;
        var window = new ApplyWindow(small, 0, 1000);
        assertThat(take(window)).isEmpty();
        assertThat(small.wanted()).isZero();
        small.commitTo(4);
        assertThat(take(window)).isEmpty();
        assertThat(small.wanted()).isOne();
        small.lend(1, List.of(entry(2, 1)), () -> assertThat(take(window)).containsExactly(1L));
        assertThat(window.hasEntries()).isFalse();
        assertThat(small.wanted()).isZero();
        window.release(1);
        assertThat(window.hasEntries()).isFalse();
        assertThat(small.wanted()).isEqualTo(2);
    }
}
