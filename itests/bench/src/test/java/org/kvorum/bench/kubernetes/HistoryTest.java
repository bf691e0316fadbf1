// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HistoryTest {

    @Test
    void eachCompactionTakesHalfOfWhatIsLeft() {
        History history = new History();
        for (int revision = 1; revision <= 1_000; revision++) {
            history.written(revision, 4);
        }
        assertThat(history.versions()).isEqualTo(4_000);
        assertThat(history.compactHalf()).isEqualTo(500);
        assertThat(history.versions()).isEqualTo(2_400);
        assertThat(history.compactHalf()).isEqualTo(750);
    }
}
