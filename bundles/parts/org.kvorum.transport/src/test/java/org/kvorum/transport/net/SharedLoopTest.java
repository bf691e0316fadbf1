// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.DefaultEventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kvorum.concurrent.EventLoop;

final class SharedLoopTest {
    private final DefaultEventLoop thread = new DefaultEventLoop();
    private final List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
    private final List<String> order = Collections.synchronizedList(new ArrayList<>());
    private final SharedLoop loop = new SharedLoop(thread, failures::add);

    @AfterEach
    void endThread() {
        thread.shutdownGracefully(0, 10, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void awaitTasks() {
        thread.submit(() -> {}).awaitUninterruptibly();
    }

    @Test
    void runsTasksFromBeforeTheCloseAndNoLaterOnes() {
        loop.execute(() -> order.add("before"));
        loop.schedule(Duration.ZERO, () -> order.add("timer"));
        awaitTasks();
        loop.schedule(Duration.ofMillis(1), () -> order.add("late timer"));
        loop.close();
        loop.execute(() -> order.add("after"));
        loop.schedule(Duration.ZERO, () -> order.add("timer after"));
        loop.close();

        thread.schedule(() -> {}, 2, TimeUnit.MILLISECONDS).awaitUninterruptibly();
        assertThat(order).startsWith("before", "timer").doesNotContain("after", "timer after");
    }

    @Test
    void cancelledTimerDoesNotRun() {
        loop.execute(() -> {
            loop.schedule(Duration.ZERO, () -> order.add("cancelled")).cancel();
            loop.schedule(Duration.ofSeconds(Long.MAX_VALUE), () -> order.add("never"));
            loop.schedule(Duration.ZERO, () -> order.add("kept"));
        });
        awaitTasks();
        thread.schedule(() -> {}, 1, TimeUnit.MILLISECONDS).awaitUninterruptibly();
        assertThat(order).containsExactly("kept");
    }

    @Test
    void reportsTheExceptionOfATaskAndStopsButTheThreadGoesOn() {
        var broken = new AssertionError("broken invariant");
        loop.execute(() -> {
            loop.execute(() -> order.add("after"));
            throw broken;
        });
        awaitTasks();
        loop.execute(() -> order.add("much later"));
        awaitTasks();
        assertThat(failures).containsExactly(broken);
        assertThat(order).isEmpty();
    }

    @Test
    void refusesToWaitForItself() {
        assertThat(loop.inLoop()).isFalse();
        loop.execute(() -> {
            assertThat(loop.inLoop()).isTrue();
            assertThatThrownBy(loop::close).isInstanceOf(IllegalStateException.class);
            order.add("refused");
        });
        awaitTasks();
        assertThat(order).containsExactly("refused");
        assertThat(failures).isEmpty();
    }

    @Test
    void doesNothingAfterTheThreadHasEnded() {
        endThread();
        loop.execute(() -> order.add("after"));
        loop.schedule(Duration.ZERO, () -> order.add("timer")).cancel();
        loop.close();
        assertThat(order).isEmpty();
    }

    @Test
    void dispatchedTasksKeepTheOrderOfEachProducerAndNeverOverlap() throws InterruptedException {
        var counts = new int[3];
        var running = new AtomicInteger();
        var producers = new ArrayList<Thread>();
        for (int p = 0; p < counts.length; p++) {
            int producer = p;
            producers.add(Thread.ofPlatform().start(() -> {
                var random = new SplittableRandom(producer);
                for (int i = 0; i < 20_000; i++) {
                    int expected = i;
                    Runnable task = () -> {
                        assertThat(running.incrementAndGet()).isOne();
                        assertThat(loop.inLoop()).isTrue();
                        assertThat(counts[producer]++).isEqualTo(expected);
                        running.decrementAndGet();
                    };
                    switch (random.nextInt(20)) {
                        case 0 -> loop.execute(task);
                        case 1 -> {
                            loop.dispatch(task);
                            LockSupport.parkNanos(1);
                        }
                        default -> loop.dispatch(task);
                    }
                }
            }));
        }
        for (var producer : producers) {
            producer.join();
        }
        loop.close();

        assertThat(failures).isEmpty();
        assertThat(counts).containsOnly(20_000);
    }

    /** Dispatches until the loop is idle, and runs the task on this thread. */
    private static void runHere(EventLoop loop, Runnable task) {
        var caller = Thread.currentThread();
        var ran = new AtomicBoolean();
        while (!ran.get()) {
            LockSupport.parkNanos(1_000_000);
            loop.dispatch(() -> {
                if (caller.equals(Thread.currentThread())) {
                    ran.set(true);
                    task.run();
                }
            });
        }
    }

    @Test
    void aTaskOnTheCallersThreadCanScheduleAndDoesNotNest() throws InterruptedException {
        var steps = new LinkedBlockingQueue<String>();
        runHere(loop, () -> {
            loop.dispatch(() -> {
                steps.add("next");
            });
            steps.add("first");
        });
        assertThat(List.of(steps.take(), steps.take())).containsExactly("first", "next");

        runHere(loop, () -> loop.schedule(Duration.ZERO, () -> steps.add("timer")));
        assertThat(steps.take()).isEqualTo("timer");
        loop.close();
    }

    @Test
    void anExceptionOnTheCallersThreadStopsTheLoop() {
        var broken = new AssertionError("broken invariant");
        var later = new AtomicBoolean();
        runHere(loop, () -> {
            loop.execute(() -> later.set(true));
            throw broken;
        });
        loop.dispatch(() -> later.set(true));
        loop.close();

        assertThat(failures).containsExactly(broken);
        assertThat(later).isFalse();
    }
}
