// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kvorum.concurrent.EventLoop;

final class ThreadEventLoopTest {
    private final SystemEnvironment environment = new SystemEnvironment();
    private final AtomicLong time = new AtomicLong();
    private final List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());

    private EventLoop newLoop() {
        return newLoop(failures::add);
    }

    private EventLoop newLoop(Consumer<Throwable> failure) {
        return environment.newEventLoop("loop under test", failure);
    }

    @Test
    void closeWithATimeoutLeavesATaskThatHangs() {
        var loop = newLoop();
        var release = new Semaphore(0);
        loop.execute(release::acquireUninterruptibly);
        loop.close(Duration.ofMillis(10));
        release.release();
        loop.close();
        assertThat(release.availablePermits()).isZero();
    }

    @Test
    void runsTasksInTheOrderOfEachProducerAndNeverTwoAtOnce() throws InterruptedException {
        var counts = new int[4];
        var loop = newLoop();
        var producers = new ArrayList<Thread>();
        for (int p = 0; p < counts.length; p++) {
            int producer = p;
            producers.add(new Thread(() -> {
                for (int i = 0; i < 50_000; i++) {
                    int expected = i;
                    loop.execute(() -> {
                        assert loop.inLoop();
                        assert counts[producer] == expected : "out of order";
                        counts[producer]++;
                    });
                }
            }));
        }
        producers.forEach(Thread::start);
        for (var producer : producers) {
            producer.join();
        }
        loop.close();
        assertThat(failures).isEmpty();
        assertThat(counts).containsOnly(50_000);
    }

    @Test
    void wakesUpForEachTaskWhenIdle() throws InterruptedException {
        try (var loop = newLoop()) {
            for (int i = 0; i < 2_000; i++) {
                var done = new CountDownLatch(1);
                loop.execute(done::countDown);
                done.await();
            }
        }
    }

    @Test
    void wakesUpForATimerButNotBeforeItsTime() throws InterruptedException {
        long begin = environment.ticker().nanos();
        try (var loop = newLoop()) {
            var done = new CountDownLatch(1);
            loop.schedule(Duration.ofMillis(20), done::countDown);
            done.await();
        }
        assertThat(environment.ticker().nanos() - begin)
                .isGreaterThanOrEqualTo(Duration.ofMillis(20).toNanos());
    }

    @Test
    void runsTimersInTheOrderOfTheirDeadlines() throws InterruptedException {
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        try (var loop = newStoppedLoop()) {
            loop.schedule(Duration.ofMillis(60), () -> order.add("late"));
            loop.schedule(Duration.ofMillis(20), () -> order.add("early"));
            loop.schedule(Duration.ofMillis(-5), () -> order.add("now"));
            setTime(loop, Duration.ofMillis(19));
            assertThat(order).containsExactly("now");
            setTime(loop, Duration.ofMillis(60));
            assertThat(order).containsExactly("now", "early", "late");
        }
    }

    @Test
    void cancelledTimerDoesNotRun() throws InterruptedException {
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        try (var loop = newStoppedLoop()) {
            var cancelled = loop.schedule(Duration.ofMillis(20), () -> order.add("cancelled"));
            var forever = loop.schedule(Duration.ofSeconds(Long.MAX_VALUE), () -> order.add("never"));
            loop.schedule(Duration.ofMillis(40), () -> order.add("kept"));
            cancelled.cancel();
            setTime(loop, Duration.ofMillis(40));
            forever.cancel();
            cancelled.cancel();
        }
        assertThat(order).containsExactly("kept");
    }

    @Test
    void aCancellationFromAnotherThreadDoesNotWaitForTheLoop() throws InterruptedException {
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        var busy = new CountDownLatch(1);
        var release = new Semaphore(0);
        try (var loop = newStoppedLoop()) {
            var timer = loop.schedule(Duration.ofMillis(20), () -> order.add("cancelled"));
            loop.execute(() -> {
                busy.countDown();
                release.acquireUninterruptibly();
            });
            busy.await();
            timer.cancel();
            time.set(Duration.ofMillis(20).toNanos());
            release.release();
        }
        assertThat(order).isEmpty();
    }

    /** Returns a loop whose clock changes only with {@link #setTime}. */
    private EventLoop newStoppedLoop() {
        return ThreadEventLoop.start("loop under test", time::get, failures::add);
    }

    private void setTime(EventLoop loop, Duration now) throws InterruptedException {
        time.set(now.toNanos());
        // The loop looks at its timers between two tasks.
        for (int task = 0; task < 2; task++) {
            var done = new CountDownLatch(1);
            loop.execute(done::countDown);
            done.await();
        }
    }

    @Test
    void runsTasksFromBeforeTheCloseAndNoLaterOnes() {
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        var loop = newLoop();
        loop.execute(() -> order.add("before"));
        loop.close();
        loop.execute(() -> order.add("after"));
        loop.close();
        assertThat(order).containsExactly("before");
    }

    @Test
    void reportsTheExceptionOfATaskAndStops() throws InterruptedException {
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        var reported = new CountDownLatch(1);
        var loop = newLoop(failure -> {
            failures.add(failure);
            reported.countDown();
        });
        var broken = new AssertionError("broken invariant");
        loop.execute(() -> {
            loop.execute(() -> order.add("after"));
            throw broken;
        });
        reported.await();
        loop.execute(() -> order.add("much later"));
        loop.close();
        assertThat(failures).containsExactly(broken);
        assertThat(order).isEmpty();
    }

    @Test
    void refusesToWaitForItself() {
        var loop = newLoop();
        loop.execute(loop::close);
        loop.close();
        assertThat(failures).singleElement().isInstanceOf(IllegalStateException.class);
    }

    @Test
    void threadHasTheNameAndKeepsTheProcessAlive() {
        var threads = new ArrayList<Thread>();
        var loop = newLoop();
        loop.execute(() -> threads.add(Thread.currentThread()));
        loop.close();
        assertThat(threads).singleElement().satisfies(thread -> {
            assertThat(thread.getName()).isEqualTo("loop under test");
            assertThat(thread.isDaemon()).isFalse();
        });
        assertThat(loop.inLoop()).isFalse();
    }

    @Test
    void dispatchedTasksKeepTheOrderOfEachProducerAndNeverOverlap() throws InterruptedException {
        var counts = new int[3];
        var running = new AtomicInteger();
        var loop = newLoop();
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
        var loop = newLoop();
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
        var loop = newLoop();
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
