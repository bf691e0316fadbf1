// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private final Progress progress = new Progress(6, new Inflights(3, 100));

    @Test
    void probeWaitsForAnAnswerAfterEachAppendWithEntries() {
        progress.appendSent(0, 0, 0);
        assertThat(progress.isPaused()).isFalse();
        progress.appendSent(1, 10, 0);
        assertThat(progress.isPaused()).isTrue();
        progress.resume();
        assertThat(progress.isPaused()).isFalse();
        assertThat(progress.next()).as("a probe waits for a response").isEqualTo(6);
    }

    @Test
    void rejectedProbeGoesBackToTheHint() {
        assertThat(progress.rejected(4, 2)).as("a late response").isFalse();
        assertThat(progress.rejected(5, 2)).isTrue();
        assertThat(progress.next()).isEqualTo(3);
    }

    @Test
    void memberThatLostWhatItAcceptedIsNotAskedAgainAtOnce() {
        progress.accepted(3, 1);
        progress.appendLost();
        assertThat(progress.rejected(3, 2)).isFalse();
        assertThat(progress.next()).isEqualTo(4);
    }

    @Test
    void replicationMovesOnWithEachAppendUntilTheWindowIsFull() {
        progress.accepted(5, 1);
        progress.appendSent(2, 10, 0);
        progress.appendSent(1, 10, 0);
        assertThat(progress.next()).isEqualTo(9);
        assertThat(progress.isPaused()).isFalse();
        progress.appendSent(1, 10, 0);
        assertThat(progress.isPaused()).isTrue();
        progress.accepted(7, 1);
        assertThat(progress.isPaused()).isFalse();
        assertThat(progress.inflightMessages()).isEqualTo(2);
    }

    @Test
    void rejectionWhileReplicatingGoesBackToWhatAgrees() {
        progress.accepted(5, 1);
        progress.appendSent(4, 10, 0);
        assertThat(progress.rejected(5, 5)).as("a late response").isFalse();
        assertThat(progress.rejected(8, 3)).isTrue();
        assertThat(progress.next()).isEqualTo(6);
    }

    @Test
    void sendsNoEntriesDuringASnapshot() {
        progress.snapshotStarted(20);
        assertThat(progress.isPaused()).isTrue();
        assertThat(progress.next()).isEqualTo(21);
        assertThatThrownBy(() -> progress.appendSent(1, 1, 0)).isInstanceOf(AssertionError.class);
        progress.snapshotEnded(true);
        assertThat(progress.next())
                .as("entries in the snapshot are not sent again")
                .isEqualTo(21);
    }

    @Test
    void failedSnapshotIsAsIfItHadNotBeenSent() {
        progress.accepted(2, 1);
        progress.snapshotStarted(20);
        progress.snapshotEnded(false);
        assertThat(progress.next()).isEqualTo(3);
    }

    @Test
    void commitIndexIsSentOnceAndOnlyForSentEntries() {
        progress.accepted(5, 1);
        assertThat(progress.lacksCommit(4)).isTrue();
        assertThat(progress.announceInHeartbeat(9)).isEqualTo(5);
        assertThat(progress.lacksCommit(5)).isFalse();
        assertThat(progress.lacksCommit(9))
                .as("the member does not have these entries")
                .isFalse();
    }

    @Test
    void outdatedAcceptanceIsIgnored() {
        assertThat(progress.accepted(5, 1)).isTrue();
        assertThat(progress.accepted(5, 1)).isFalse();
        assertThat(progress.accepted(3, 1)).isFalse();
        assertThat(progress.match()).isEqualTo(5);
    }

    @Test
    void promotionKeepsTheProgress() {
        var tracker = new Tracker(() -> new Inflights(3, 0));
        tracker.switchTo(ConfState.of(List.of(1L), List.of(2L)), 6);
        var learner = Objects.requireNonNull(tracker.progress(2));
        learner.accepted(5, 1);
        learner.appendSent(1, 10, 0);
        tracker.switchTo(ConfState.of(List.of(1L, 2L), List.of()), 9);
        assertThat(tracker.progress(2)).isSameAs(learner);
        assertThat(learner.state()).isEqualTo(PeerStatus.Mode.REPLICATE);
        assertThat(learner.match()).isEqualTo(5);
        assertThat(learner.next()).isEqualTo(7);
        assertThat(learner.inflightMessages()).isEqualTo(1);
    }

    @Test
    void windowIsBoundedByMessagesAndBytes() {
        var window = new Inflights(6, 100);
        for (int i = 1; i <= 6; i++) {
            assertThat(window.isFull()).isFalse();
            window.add(i, 10);
        }
        assertThat(window.isFull()).isTrue();
        window.freeUpTo(2);
        assertThat(window.count()).isEqualTo(4);
        window.add(7, 500);
        assertThat(window.isFull())
                .as("too many bytes, although one more message would be allowed")
                .isTrue();
        window.freeUpTo(6);
        assertThat(window.isFull()).isTrue();
        window.freeUpTo(7);
        assertThat(window.isFull()).isFalse();
        window.add(8, 1);
        window.reset();
        assertThat(window.count()).isZero();
    }

    @Test
    void windowGoesRoundAsOftenAsNeeded() {
        var window = new Inflights(10, 0);
        long sent = 0;
        long freed = 0;
        for (int round = 0; round < 100; round++) {
            while (!window.isFull()) {
                sent++;
                window.add(sent, 1);
            }
            freed += 1 + round % 10;
            window.freeUpTo(freed);
            assertThat(window.count()).isEqualTo((int) (sent - freed));
        }
    }
}
