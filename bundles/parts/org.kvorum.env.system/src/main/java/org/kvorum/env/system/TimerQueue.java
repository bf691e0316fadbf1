// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The timers of a loop, ordered by deadline and then by insertion. */
final class TimerQueue {
    private final TreeSet<Timer> timers = new TreeSet<>(TimerQueue::compare);
    private long sequence;

    /** A task with its deadline; belongs to the loop. */
    static final class Timer {
        final long deadlineNanos;
        final Runnable task;

        /** From 1 on; 0 before the timer is added. */
        private long order;

        /** Any thread may set it. */
        volatile boolean cancelled;

        Timer(long deadlineNanos, Runnable task) {
            this.deadlineNanos = deadlineNanos;
            this.task = task;
        }
    }

    /** Compares deadlines by subtraction, because a ticker may overflow. */
    private static int compare(Timer one, Timer other) {
        long distance = one.deadlineNanos - other.deadlineNanos;
        return Long.signum(distance == 0 ? one.order - other.order : distance);
    }

    boolean isEmpty() {
        return timers.isEmpty();
    }

    /** Returns the earliest deadline; the queue must not be empty. */
    long nextDeadlineNanos() {
        return timers.first().deadlineNanos;
    }

    /**
     * Adds a timer, unless it was cancelled: the loop can cancel a timer that is still on its way from another thread.
     */
    void add(Timer timer) {
        if (!timer.cancelled) {
            timer.order = ++sequence;
            timers.add(timer);
        }
    }

    /** Removes and returns the next timer if its deadline has been reached, otherwise returns {@code null}. */
    @Nullable
    Timer poll(long nowNanos) {
        return isEmpty() || nextDeadlineNanos() - nowNanos > 0 ? null : timers.pollFirst();
    }

    /** Removes a timer if it is still in the queue. */
    void remove(Timer timer) {
        timer.cancelled = true;
        timers.remove(timer);
    }
}
