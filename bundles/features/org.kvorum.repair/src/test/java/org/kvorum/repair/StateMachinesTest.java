// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.Replacement;

/** The transitions of the state machines, and their durable state. */
final class StateMachinesTest {
    private static final RecoveryStep WAIT = new RecoveryStep.Wait(RepairReport.State.EMPTY, "");
    private static final RecoveryStep.HealthyQuorum MAJORITY = new RecoveryStep.HealthyQuorum(1, List.of(), 2, 0);
    private static final Replacement MARK = new Replacement(true, 2, Instant.ofEpochSecond(5));

    @Test
    void recoveryGivesUpItsTurnWhenItWaitsButKeepsAnAnnouncedId() {
        var claiming = new Phase.Waiting().after(new RecoveryStep.Claim(), 0);
        var repairing = claiming.after(new RecoveryStep.Compare(MAJORITY), 0);

        assertThat(claiming).isEqualTo(new Phase.Claiming());
        assertThat(repairing.after(new RecoveryStep.Replay(), 0)).isEqualTo(new Phase.Repairing());
        assertThat(repairing.after(WAIT, 0)).isEqualTo(new Phase.Waiting());
        assertThat(repairing.after(new RecoveryStep.Announce(MAJORITY, 7), 0).after(WAIT, 0))
                .isEqualTo(new Phase.Announced(7));
    }

    @Test
    void bootstrapBeginsAgainWithAnotherClusterId() {
        var first = new Phase.Waiting().after(new RecoveryStep.Convince(1, 7), 10);

        assertThat(first.after(new RecoveryStep.Convince(1, 7), 20)).isEqualTo(new Phase.Bootstrapping(1, 7, 10));
        assertThat(first.after(new RecoveryStep.Convince(1, 8), 20)).isEqualTo(new Phase.Bootstrapping(1, 8, 20));
        assertThat(first.after(WAIT, 20)).isEqualTo(new Phase.Waiting());
    }

    @Test
    void stepThatKeepsFailingBacksOffUntilItSucceeds() {
        var attempts = RetryState.NONE;
        var seconds = new ArrayList<Long>();
        for (int i = 0; i < 8; i++) {
            attempts = attempts.begun(new RecoveryStep.Replay(), 0).failed("no space", 0);
            seconds.add(attempts.isBackingOff(1) ? attempts.backoff().toSeconds() : 0);
        }

        assertThat(seconds).containsExactly(0L, 0L, 2L, 4L, 8L, 16L, 32L, 32L);
        assertThat(attempts.isBackingOff(attempts.backoff().toNanos())).isFalse();
        assertThat(attempts.succeeded().isBackingOff(1)).isFalse();
    }

    /** Each verdict is followed by the revision of its comparison. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UNKNOWN 1 UNKNOWN 1                | Unverified[unknown=2]
            UNKNOWN 1 UNKNOWN 1 UNKNOWN 1      | Trusted[confirmed=false
            AGREED 1                           | Trusted[confirmed=true
            AGREED 1 UNKNOWN 2                 | Trusted[confirmed=false
            OTHERS_DIFFER 1                    | Trusted[confirmed=false
            AGREED 1 SPLIT 5 UNKNOWN 6         | Disputed[revision=5
            DISPUTED 5 AGREED 4                | triedRevision=4
            DISPUTED 5 AGREED 5                | Trusted[confirmed=true
            THIS_DIFFERS 5 AGREED 6            | Differs
            """)
    void trustFollowsTheComparisons(String comparisons, String expected) {
        HashCheckState trust = new HashCheckState.Unverified(0);
        var words = comparisons.split(" ", -1);
        for (int i = 0; i < words.length; i += 2) {
            trust = trust.after(HashCheck.Verdict.valueOf(words[i]), Long.parseLong(words[i + 1]), 0);
        }

        assertThat(trust.toString()).contains(expected);
    }

    @Test
    void stateSurvivesItsText() {
        var state = RepairState.NONE.running(-1, -2).rebuilt(Instant.ofEpochSecond(9));

        for (var each :
                List.of(state.bootstrapping(-3), state.replacing(-1, -2, MARK), state.listing(Set.of(-4L, 5L)))) {
            assertThat(RepairState.parse(each.text())).isEqualTo(each);
        }
    }

    @Test
    void markBelongsOnlyToTheIdThatTheRepairHasAdded() {
        var replaced =
                RepairState.NONE.running(1, 2).replacing(1, 2, MARK).joining(1).running(1, 3);

        assertThat(replaced.running(1, 3).replacement()).isEqualTo(MARK);
        assertThat(replaced.replacementPending()).isFalse();
        assertThat(replaced.joining(1).running(1, 4).replacement()).isNull();
    }
}
