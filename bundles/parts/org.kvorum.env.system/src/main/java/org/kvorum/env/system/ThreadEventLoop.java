// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.env.system.TimerQueue.Timer;

/**
 * An event loop with its own thread.
 *
 * <p>Callers push tasks on a lock-free stack; the thread takes the whole stack at once and reverses it. A caller wakes
 * the thread only if its {@link #parked} flag is set, so a task for a busy loop costs no system call.
 */
final class ThreadEventLoop implements EventLoop {
    /** Longer than any process runs, but short enough that deadlines can be compared by subtraction. */
    private static final long DELAY_NANOS_MAX = Long.MAX_VALUE / 4;

    private final AtomicReference<@Nullable Node> tail = new AtomicReference<>();
    /** Held while tasks are taken and run: by the thread, except while it sleeps, or by {@link #dispatch}. */
    private final ReentrantLock turn = new ReentrantLock();

    /** Owned by the thread. */
    private final TimerQueue timers = new TimerQueue();

    private final Ticker ticker;
    private final Consumer<Throwable> failure;
    private final Thread thread;
    private volatile boolean parked;
    private volatile boolean closing;
    /** Guarded by {@link #turn}. */
    private boolean stopped;

    private ThreadEventLoop(String name, Ticker ticker, Consumer<Throwable> failure) {
        this.ticker = ticker;
        this.failure = failure;
        this.thread = new Thread(this::run, name);
        // A new thread inherits this flag. The process must not end while a member has unfinished work.
        thread.setDaemon(false);
    }

    static ThreadEventLoop start(String name, Ticker ticker, Consumer<Throwable> failure) {
        var loop = new ThreadEventLoop(name, ticker, failure);
        loop.thread.start();
        return loop;
    }

    /** A task with a link to the previous task. */
    private static final class Node {
        final Runnable task;

        @Nullable
        Node next;

        Node(Runnable task) {
            this.task = task;
        }
    }

    @Override
    public boolean inLoop() {
        return turn.isHeldByCurrentThread();
    }

    @Override
    public void execute(Runnable task) {
        if (!closing) {
            push(task);
        }
    }

    @Override
    public void dispatch(Runnable task) {
        if (inLoop() || !turn.tryLock()) {
            execute(task);
            return;
        }
        try {
            if (closing || tail.get() != null) {
                execute(task);
            } else {
                task.run();
            }
        } catch (Throwable broken) {
            stopped = true;
            closing = true;
            LockSupport.unpark(thread);
            failure.accept(broken);
        } finally {
            turn.unlock();
        }
    }

    private void push(Runnable task) {
        var node = new Node(task);
        Node before;
        do {
            before = tail.get();
            node.next = before;
        } while (!tail.compareAndSet(before, node));
        // The loop sets `parked` before it checks the stack a last time:
        // either it sees this task or we see the flag. Do not reorder.
        if (parked) {
            parked = false;
            LockSupport.unpark(thread);
        }
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        long nanos = delay.isNegative()
                ? 0
                : delay.compareTo(Duration.ofNanos(DELAY_NANOS_MAX)) < 0 ? delay.toNanos() : DELAY_NANOS_MAX;
        var timer = new Timer(ticker.nanos() + nanos, task);
        onLoop(() -> timers.add(timer));
        return () -> {
            // The loop may reach the deadline before it runs the removal.
            timer.cancelled = true;
            onLoop(() -> timers.remove(timer));
        };
    }

    private void onLoop(Runnable change) {
        // Another thread must wake the loop, which sleeps until the timer that it knows.
        if (Thread.currentThread() == thread) {
            change.run();
        } else {
            execute(change);
        }
    }

    @Override
    public void close() {
        close(Duration.ofNanos(DELAY_NANOS_MAX));
    }

    @Override
    public void close(Duration timeout) {
        if (inLoop()) {
            throw new IllegalStateException("loop " + thread.getName() + " cannot wait for its own end");
        }
        if (!closing) {
            // Earlier tasks still run before the stop. Later ones are dropped.
            push(() -> stopped = true);
            closing = true;
        }
        boolean interrupted = false;
        while (true) {
            try {
                thread.join(Math.max(1, timeout.toMillis()));
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        turn.lock();
        try {
            while (!stopped) {
                runTimers();
                if (!stopped) {
                    runTasks(takeAll());
                }
            }
        } catch (Throwable broken) {
            closing = true;
            failure.accept(broken);
        } finally {
            closing = true;
            tail.set(null);
            turn.unlock();
        }
    }

    private void runTimers() {
        if (timers.isEmpty()) {
            return;
        }
        // Read the clock once per round: otherwise timers that
        // schedule the next one without a delay could block the tasks.
        long now = ticker.nanos();
        for (var due = timers.poll(now); due != null && !stopped; due = timers.poll(now)) {
            if (!due.cancelled) {
                due.task.run();
            }
        }
    }

    private void runTasks(@Nullable Node first) {
        for (var node = first; node != null && !stopped; node = node.next) {
            node.task.run();
        }
    }

    /** Waits for tasks or the next timer. Returns the waiting tasks in order, or {@code null} if there are none. */
    private @Nullable Node takeAll() {
        if (tail.get() == null) {
            park();
        }
        Node turned = null;
        for (var node = tail.getAndSet(null); node != null; ) {
            var before = node.next;
            node.next = turned;
            turned = node;
            node = before;
        }
        return turned;
    }

    private void park() {
        parked = true;
        turn.unlock();
        if (tail.get() == null) {
            if (timers.isEmpty()) {
                LockSupport.park(this);
            } else {
                // Returns immediately if the deadline has passed.
                LockSupport.parkNanos(this, timers.nextDeadlineNanos() - ticker.nanos());
            }
        }
        parked = false;
        turn.lock();
        // Clear a pending interrupt. It would prevent all further parking, and close the files that the thread uses.
        Thread.interrupted();
    }
}
