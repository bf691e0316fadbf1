// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.env.system.TimerQueue.Timer;

final class TimerQueueTest {
    @Test
    void agreesWithASortedListUnderRandomUse() {
        for (long seed = 0; seed < 200; seed++) {
            var random = new Random(seed);
            var queue = new TimerQueue();
            List<Timer> sorted = new ArrayList<>();
            // Near the overflow of the clock, because System.nanoTime may start at any value.
            long now = Long.MAX_VALUE - 50;
            for (int step = 0; step < 300; step++) {
                switch (random.nextInt(4)) {
                    case 0, 1 -> {
                        var timer = new Timer(now + random.nextInt(40), () -> {});
                        queue.add(timer);
                        int place = sorted.size();
                        while (place > 0 && sorted.get(place - 1).deadlineNanos - timer.deadlineNanos > 0) {
                            place--;
                        }
                        sorted.add(place, timer);
                    }
                    case 2 -> {
                        if (!sorted.isEmpty()) {
                            var victim = sorted.remove(random.nextInt(sorted.size()));
                            queue.remove(victim);
                            queue.remove(victim);
                        }
                    }
                    default -> {
                        now += random.nextInt(20);
                        var due = sorted.isEmpty() || sorted.get(0).deadlineNanos - now > 0 ? null : sorted.remove(0);
                        assertThat(queue.poll(now))
                                .as("seed %d step %d", seed, step)
                                .isSameAs(due);
                    }
                }
                assertThat(queue.isEmpty()).isEqualTo(sorted.isEmpty());
            }
        }
    }

    @Test
    void aTimerThatIsCancelledBeforeItArrivesNeverRuns() {
        var queue = new TimerQueue();
        var other = new Timer(1, () -> {});
        var cancelled = new Timer(1, () -> {});
        queue.add(other);

        queue.remove(cancelled);
        queue.add(cancelled);

        assertThat(queue.poll(1)).isSameAs(other);
        assertThat(queue.poll(1)).isNull();
    }
}
