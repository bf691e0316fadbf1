// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.system.SystemEnvironment;

final class FairExecutorTest {
    private final BlockingQueue<String> ran = new LinkedBlockingQueue<>();

    @Test
    void anOwnerWithManyTasksDelaysOthersByOneTaskOnly() throws InterruptedException {
        var allAdded = new CountDownLatch(1);
        try (var loop = new SystemEnvironment().newEventLoop("test", failure -> {})) {
            var turns = new FairExecutor(List.of(loop));
            turns.execute("first", () -> await(allAdded));
            for (int i = 0; i < 3; i++) {
                int number = i;
                turns.execute("greedy", () -> ran.add("greedy " + number));
            }
            turns.execute("modest", () -> ran.add("modest"));
            allAdded.countDown();
            for (var expected : List.of("greedy 0", "modest", "greedy 1", "greedy 2")) {
                assertThat(ran.take()).isEqualTo(expected);
            }
        }
    }

    /** Each task waits for the others, so they must run at the same time. */
    @Test
    void allLoopsRunTasksOfOneOwner() throws Exception {
        var loops = IntStream.range(0, 3)
                .mapToObj(i -> new SystemEnvironment().newEventLoop("test", failure -> {}))
                .toList();
        try {
            var turns = new FairExecutor(loops);
            for (int round = 0; round < 100; round++) {
                var together = new CyclicBarrier(loops.size());
                for (int i = 0; i < loops.size(); i++) {
                    turns.execute("owner", () -> {
                        await(together);
                        ran.add("together");
                    });
                }
                for (int i = 0; i < loops.size(); i++) {
                    assertThat(ran.take()).isEqualTo("together");
                }
            }
        } finally {
            loops.forEach(EventLoop::close);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void await(CyclicBarrier barrier) {
        try {
            barrier.await();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
