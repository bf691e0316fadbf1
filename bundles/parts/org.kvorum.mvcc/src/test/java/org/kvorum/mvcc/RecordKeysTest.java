// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RecordKeysTest {
    @Test
    void keysAscendAndKnowTheirRows() {
        var random = new Random(1);
        for (int size = 0; size < 70; size++) {
            var rows = new ArrayList<KeyState>();
            for (int i = 0; i < size; i++) {
                // three changes in each revision
                rows.add(KeyState.of(new byte[] {1}, (long) (1 + i / 3) << 31, i % 3, false, 0, 1, 2));
            }
            Collections.shuffle(rows.subList(random.nextInt(size + 1), size), random);

            var keys = new RecordKeys(rows);

            assertThat(keys).hasSize(size).isSorted().doesNotHaveDuplicates();
            for (int i = 0; i < size; i++) {
                var row = rows.get(keys.row(i));
                assertThat(RevisionKey.decode(keys.get(i))).isEqualTo(new RevisionKey(row.mod(), row.sub(), false));
            }
        }
    }
}
