// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.kvorum.bench.load.Progress;

/** Reports the progress of an experiment, and collects its problems. */
public final class Narrator implements Progress {
    private static final int SECONDS_BETWEEN_REPORTS = 10;

    private final PrintWriter err;
    private final List<String> complaints = new ArrayList<>();
    private String where = "";

    public Narrator(PrintWriter err) {
        this.err = err;
    }

    public List<String> complaints() {
        return List.copyOf(complaints);
    }

    /** Called when it is this server's turn; rounds are counted from 0. */
    void turn(ServerKind server, int round, int rounds) {
        where = "round " + (round + 1) + " of " + rounds + ", " + server.name() + ": ";
    }

    @Override
    public void report(String what, double seconds, double perSecond) {
        if (Math.round(seconds) % SECONDS_BETWEEN_REPORTS == 0) {
            note(String.format(Locale.ROOT, "%s: %.0f s, %,.0f/s", what, seconds, perSecond));
        }
    }

    public void note(String text) {
        err.println(where + text);
        err.flush();
    }

    /** Reports a problem that belongs into the report; the experiment continues. */
    public void complain(String text) {
        complaints.add(where + text);
        note(text);
    }
}
