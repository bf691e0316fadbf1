// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;

final class PendingUndosTest {
    private static final Bytes PREFIX = Bytes.utf8("a/");

    private final Timers timers = new Timers();
    private final PendingUndos<Plan> plans = new PendingUndos<>(timers, new Random(1), 100);

    private record Plan(long heapBytes) {}

    private static final class Timers implements EventLoop {
        final List<Runnable> waiting = new ArrayList<>();

        @Override
        public Cancellable schedule(Duration delay, Runnable task) {
            waiting.add(task);
            return () -> waiting.remove(task);
        }

        @Override
        public boolean inLoop() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void close() {}
    }

    @Test
    void aPlanIsTakenOnceAndOnlyForItsPrefix() {
        var token = plans.keep(PREFIX, new Plan(1), 1);
        assertThat(plans.take(token, Bytes.utf8("a/b"))).isEmpty();
        assertThat(plans.take(token, PREFIX)).contains(new Plan(1));
        assertThat(plans.take(token, PREFIX)).isEmpty();
        assertThat(timers.waiting).isEmpty();
    }

    @Test
    void theOldestPlansGiveWay() {
        var tokens = Stream.of(40, 30, 70)
                .map(bytes -> plans.keep(PREFIX, new Plan(bytes), bytes))
                .toList();
        assertThat(tokens.stream().flatMap(token -> plans.take(token, PREFIX).stream()))
                .containsExactly(new Plan(30), new Plan(70));

        var first = plans.keep(PREFIX, new Plan(0), 0);
        IntStream.range(0, PendingUndos.PLANS_MAX).forEach(more -> plans.keep(PREFIX, new Plan(0), 0));
        assertThat(plans.take(first, PREFIX)).isEmpty();
    }

    @Test
    void aPlanExpires() {
        var token = plans.keep(PREFIX, new Plan(1), 1);
        timers.waiting.get(0).run();
        assertThat(plans.take(token, PREFIX)).isEmpty();
    }
}
