// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.util.function.LongFunction;
import org.kvorum.text.HumanSize;

/** A progress bar, printed only to a terminal. Not thread-safe. */
public final class TerminalProgress implements AutoCloseable {
    /** With its labels, the line must fit a terminal of 80 columns. */
    private static final int WIDTH = 30;

    private final Invocation call;
    private final boolean shown;
    private final long total;
    private final LongFunction<String> amount;
    private final LongFunction<String> rate;
    private long percent = -1;

    /**
     * Creates a bar.
     *
     * @param total the amount of work of a full bar
     */
    public TerminalProgress(Invocation call, long total) {
        this(call, total, Long::toString, done -> "");
    }

    private TerminalProgress(Invocation call, long total, LongFunction<String> amount, LongFunction<String> rate) {
        this.amount = amount;
        this.rate = rate;
        this.call = call;
        this.shown = call.execution().host().isTerminal() && total > 0;
        this.total = total;
    }

    /** Returns a bar for a transfer that begins now. It shows sizes with their units, and the mean rate. */
    public static TerminalProgress ofBytes(Invocation call, long total) {
        long start = call.nanoTime();
        // The spaces overwrite the end of a longer line.
        return new TerminalProgress(
                call,
                total,
                HumanSize::of,
                done -> " " + HumanSize.of((long) (done * 1e9 / Math.max(1, call.nanoTime() - start))) + "/s   ");
    }

    /** Prints the progress if the percentage has changed. */
    public void show(long done) {
        if (!shown || 100 * done / total == percent) {
            return;
        }
        percent = 100 * done / total;
        int filled = (int) (WIDTH * done / total);
        call.output()
                .text("\r " + amount.apply(done) + " / " + amount.apply(total) + " [" + "=".repeat(filled)
                        + " ".repeat(WIDTH - filled) + "] " + percent + "%" + rate.apply(done))
                .flush();
    }

    @Override
    public void close() {
        if (shown) {
            call.output().text("\n").flush();
        }
    }
}
