// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** A signal that ends a waiting command. Thread-safe; a signal cannot be reset. */
public final class Stop {
    private final CountDownLatch told = new CountDownLatch(1);
    private final Queue<Runnable> listeners = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean armed = new AtomicBoolean();
    private final Runnable arm;

    /** Creates a signal that is given by {@link #tell()} alone. */
    public Stop() {
        this(() -> {});
    }

    /**
     * Creates a signal that the operating system may give as well.
     *
     * @param arm called when the first listener registers; until then SIGINT may simply terminate the process
     */
    public Stop(Runnable arm) {
        this.arm = arm;
    }

    /** Gives the signal and calls the listeners. */
    public void tell() {
        told.countDown();
        for (Runnable next = listeners.poll(); next != null; next = listeners.poll()) {
            next.run();
        }
    }

    /** Returns whether the signal was given. */
    public boolean told() {
        return told.getCount() == 0;
    }

    /**
     * Registers a listener. It is called once by the thread that gives the signal, or immediately if the signal was
     * given before.
     */
    public void onStop(Runnable listener) {
        if (armed.compareAndSet(false, true)) {
            arm.run();
        }
        listeners.add(listener);
        if (told() && listeners.remove(listener)) {
            listener.run();
        }
    }

    /** Waits for the signal, an interrupt or the timeout; returns false after the timeout. */
    public boolean await(Duration time) {
        try {
            return told.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
