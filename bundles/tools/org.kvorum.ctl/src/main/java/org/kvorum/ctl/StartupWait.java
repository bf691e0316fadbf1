// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Keeps the startup of this process out of the first timeout. The first connection loads most classes, which takes
 * seconds with TLS and a small CPU limit. So the timeout begins when that connection is open, or when the process only
 * waits for the server. Thread-safe.
 */
final class StartupWait implements Consumer<Future<?>> {
    private static final long POLL_MILLIS = 50;

    /** A single poll may fall between two messages of a handshake. */
    private static final int IDLE_POLLS = 2;

    /** Five seconds of CPU time. A process that has used more is not starting. */
    private static final long STARTUP_TICKS_MAX = 500;

    /** Positions in a {@code stat} file, after the name. */
    private static final int STATE = 0;

    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;

    private final Path process;
    private boolean started;

    /** Takes the directory of this process in {@code /proc}. Without one, the process counts as idle. */
    StartupWait(Path process) {
        this.process = process;
    }

    @Override
    public synchronized void accept(Future<?> connected) {
        for (int idle = 0; !started && idle < IDLE_POLLS; ) {
            try {
                connected.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                break;
            } catch (TimeoutException pending) {
                idle = isBusy() ? 0 : idle + 1;
            } catch (ExecutionException failed) {
                break; // the call reports it
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        started = true;
    }

    /** Returns whether another thread than this one runs, or waits for a CPU or the disk. */
    private boolean isBusy() {
        var total = stat(process.toFile());
        var threads = process.resolve("task").toFile().listFiles();
        if (threads == null
                || total.length <= SYSTEM_TICKS
                || Long.parseLong(total[USER_TICKS]) + Long.parseLong(total[SYSTEM_TICKS]) > STARTUP_TICKS_MAX) {
            return false;
        }
        int busy = 0;
        for (var thread : threads) {
            var state = stat(thread)[STATE];
            busy += state.equals("R") || state.equals("D") ? 1 : 0;
        }
        return busy > 1;
    }

    private static String[] stat(File directory) {
        try (var file = new FileInputStream(new File(directory, "stat"))) {
            var text = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
            return text.substring(text.lastIndexOf(')') + 1).strip().split(" ", -1);
        } catch (IOException ended) {
            return new String[] {""};
        }
    }
}
