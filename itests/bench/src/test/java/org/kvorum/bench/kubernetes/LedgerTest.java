// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerTest {

    private final List<Long> delays = new ArrayList<>();
    private final Ledger ledger = new Ledger(2, (due, answered, arrived) -> delays.add(arrived - answered));

    @Test
    void eventsMayComeBeforeOrAfterTheAnswer() {
        ledger.seen(5, 77, 10);
        ledger.answered(5, 77, 0, 12);
        ledger.seen(5, 77, 15);
        ledger.requireComplete();
        assertThat(delays).containsExactly(-2L, 3L);
    }

    @Test
    void anEventThatOneWatcherMissesIsFound() {
        ledger.answered(5, 77, 0, 1);
        ledger.seen(5, 77, 2);
        assertThatThrownBy(ledger::requireComplete).hasMessageContaining("the first is 5");
    }

    @Test
    void anEventWithoutAWriteIsFound() {
        ledger.seen(5, 77, 1);
        ledger.seen(5, 77, 2);
        assertThatThrownBy(ledger::requireComplete).hasMessageContaining("the first is 5");
    }

    @Test
    void anEventWithOtherContentIsFound() {
        ledger.answered(5, 77, 0, 1);
        assertThatThrownBy(() -> ledger.seen(5, 78, 2)).hasMessageContaining("differs");
    }

    @Test
    void twoWritesInOneRevisionAreFound() {
        ledger.answered(5, 77, 0, 1);
        assertThatThrownBy(() -> ledger.answered(5, 77, 0, 2)).hasMessageContaining("two writes");
    }
}
