// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class IdleCollectionsTest {

    @Test
    void collectsAfterEachLoadAndThenRarely() {
        var collections = new IdleCollections();
        long count = 0;
        for (int load = 0; load < 2; load++) {
            count += 2;
            var collected = new ArrayList<Integer>();
            for (int interval = 0; interval < 130; interval++) {
                if (collections.next(count)) {
                    collected.add(interval);
                    count++;
                }
            }
            assertThat(collected).containsExactly(0, 1, 2, 60, 120);
        }
    }
}
