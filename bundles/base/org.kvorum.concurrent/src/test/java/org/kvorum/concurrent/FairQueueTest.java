// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FairQueueTest {
    @Test
    void wrongPasswordsOfOneSourceDelayOthersByOneCheck() {
        var queue = new FairQueue<String>(256);
        for (int i = 0; i < 300; i++) {
            assertThat(queue.add("attacker", "root", "wrong")).isEqualTo(i < 256 ? null : "wrong");
        }

        assertThat(queue.add("other", "root", "other host")).isEqualTo("wrong");
        assertThat(queue.add("attacker", "alice", "other name")).isEqualTo("wrong");
        assertThat(Stream.generate(queue::poll).limit(4)).containsExactly("wrong", "other host", "other name", "wrong");
        assertThat(Stream.generate(queue::poll).takeWhile(Objects::nonNull)).hasSize(252);
    }
}
