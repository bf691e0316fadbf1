// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.util.concurrent.CountDownLatch;
import org.kvorum.cli.Stop;

/** Exits the process with the exit code of the command, after SIGINT and SIGTERM as well. */
final class Exit {
    private final CountDownLatch done = new CountDownLatch(1);
    private final Stop stop = new Stop(this::stopOnSignal);
    private volatile int code;

    /**
     * Returns the signal for the command. Until a command registers a listener, SIGINT and SIGTERM terminate the
     * process immediately.
     */
    Stop stop() {
        return stop;
    }

    /**
     * Registers a shutdown hook, which SIGINT and SIGTERM start: it stops the command, waits for it, and exits with its
     * code instead of 130 or 143.
     */
    private void stopOnSignal() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stop.tell();
            try {
                done.await();
            } catch (InterruptedException impossible) {
                Thread.currentThread().interrupt();
            }
            Runtime.getRuntime().halt(code);
        }));
    }

    /** Exits the process without shutdown hooks, since all streams are flushed and all connections closed. */
    void with(int exitCode) {
        code = exitCode;
        done.countDown();
        Runtime.getRuntime().halt(exitCode);
    }
}
