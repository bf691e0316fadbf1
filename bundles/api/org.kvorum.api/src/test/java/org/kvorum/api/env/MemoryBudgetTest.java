// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.kvorum.api.env.MemoryBudget.Share;

class MemoryBudgetTest {
    private static final long MIB = 1 << 20;

    @Test
    void sharesAddUpToLessThanTheHeap() {
        for (long heap = MIB; heap < 1L << 40; heap += heap / 7) {
            var budget = new MemoryBudget(heap);
            long given = 0;
            for (var share : Share.values()) {
                assertThat(budget.bytes(share)).as("%s of %d", share, heap).isPositive();
                given += share == Share.RESERVE ? 0 : budget.bytes(share);
            }
            assertThat(given).as("of %d", heap).isLessThanOrEqualTo(heap - heap / 12);
        }
    }

    /** The sizes that docs/reference/limits.md names. */
    @Test
    void dataGetsTheRest() {
        assertThat(new MemoryBudget(512 * MIB).bytes(Share.DATA) / MIB).isEqualTo(286);
        assertThat(new MemoryBudget(1024 * MIB).bytes(Share.DATA) / MIB).isEqualTo(582);
        assertThat(new MemoryBudget(4096 * MIB).bytes(Share.DATA) / MIB).isEqualTo(2586);
        assertThat(new MemoryBudget(16384 * MIB).bytes(Share.DATA) / MIB).isEqualTo(12058);
    }

    @Test
    void nativeMemoryIsAQuarterOfTheBaseUpToALimit() {
        assertThat(new MemoryBudget(1024 * MIB).nativePart()).isEqualTo(192 * MIB);
        assertThat(new MemoryBudget(16384 * MIB).nativePart()).isEqualTo(2048 * MIB);
    }

    @Test
    void theAdvisedHeapHoldsTheData() {
        for (long data = MIB; data < 1L << 35; data += data / 3) {
            var advice = MemoryBudget.advice(data);
            long heap = Long.parseLong(advice.replaceAll(".*-Xmx(\\d+)m", "$1")) * MIB;
            assertThat(new MemoryBudget(heap).bytes(Share.DATA)).as(advice).isBetween(data, 2 * data + 64 * MIB);
        }
    }

    @Test
    void membersDivideAShare() {
        var budget = new MemoryBudget(1024 * MIB);
        try (var first = budget.join();
                var second = budget.join()) {
            first.measureData(() -> 3);
            second.measureData(() -> 4);
            assertThat(budget.part(Share.LOG)).isEqualTo(24 * MIB);
            assertThat(budget.nativePart()).isEqualTo(96 * MIB);
            assertThat(budget.dataBytes()).isEqualTo(7);
        }
        assertThat(budget.part(Share.LOG)).isEqualTo(48 * MIB);
        assertThat(budget.dataBytes()).isZero();
    }

    @Test
    void aRefusalTakesNothing() {
        var pool = new MemoryBudget.Pool(10);
        assertThat(pool.take(6, 10)).isTrue();
        assertThat(pool.take(5, 10)).isFalse();
        assertThat(pool.take(4, 10)).isTrue();
        pool.release(10);
        assertThat(pool.used()).isZero();
    }
}
