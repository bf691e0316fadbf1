// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.kvorum.bench.load.Progress;

/** Shows the progress on standard error: one updated line on a terminal, otherwise a line every ten seconds. */
final class ProgressLine implements Progress {

    private static final int EVERY = 10;

    private final PrintWriter err;
    private final boolean terminal = isTerminal();
    private String prefix = "";
    private int reports;
    private int width;

    ProgressLine(PrintWriter err) {
        this.err = err;
    }

    /**
     * Checks standard error itself, because System.console() checks standard output, and in newer JDKs not even that.
     */
    private static boolean isTerminal() {
        try {
            String device = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
            return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Sets the text before all further reports, for example the name of the server. */
    void prefix(String prefix) {
        this.prefix = prefix;
    }

    /** Prints a permanent line. */
    void note(String text) {
        clear();
        err.println(prefix + text);
        err.flush();
    }

    @Override
    public void report(String what, double seconds, double perSecond) {
        String line = String.format(Locale.ROOT, "%s%s: %.0f s, %,.0f/s", prefix, what, seconds, perSecond);
        if (terminal) {
            err.print("\r" + line + " ".repeat(Math.max(0, width - line.length())));
            width = line.length();
        } else if (++reports % EVERY == 0) {
            err.println(line);
        }
        err.flush();
    }

    /** Removes the updated line. */
    void clear() {
        if (terminal && width > 0) {
            err.print("\r" + " ".repeat(width) + "\r");
            err.flush();
            width = 0;
        }
    }
}
