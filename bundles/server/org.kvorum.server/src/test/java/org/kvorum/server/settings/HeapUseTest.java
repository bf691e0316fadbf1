// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.kvorum.api.env.MemoryBudget;

class HeapUseTest {
    private static final long MIB = 1 << 20;

    private final MemoryBudget memory = new MemoryBudget(1024 * MIB);

    @Test
    void refusesDataBeforeTheHeapIsFull() {
        var heap = new HeapUse(memory);
        memory.join().measureData(() -> 500 * MIB);
        assertThat(heap.hasSpace()).isTrue();
        try (var second = memory.join()) {
            second.measureData(() -> 100 * MIB);
            assertThat(heap.hasSpace()).isFalse();
        }
        assertThat(heap.hasSpace()).isTrue();
    }

    @Test
    void aSmallHeapHoldsTwoFullStatesDuringASnapshotInstallation() {
        for (long heap = 40; heap <= 256; heap++) {
            var small = new MemoryBudget(heap * MIB);
            assertThat(HeapUse.indexBytesMax(small)).isGreaterThan(2 * new HeapUse(small).limit());
        }
    }

    @Test
    void startsWithAllDataThatItHasAccepted() {
        assertThat(HeapUse.indexBytesMax(memory))
                .isGreaterThan(new HeapUse(memory).limit())
                .isLessThan(1024 * MIB);
    }
}
