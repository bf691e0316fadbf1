// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.Ticker;
import org.kvorum.text.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports backup problems to the log output and the metrics, and keeps them for the status. Thread-safe. */
final class ProblemReporter {
    private static final Logger LOG = LoggerFactory.getLogger(ProblemReporter.class);
    private static final long REMINDER_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int GAPS_MAX = 1000;

    /** The kinds of work. Each has at most one problem, which ends with its next success. */
    enum Step {
        /** The member refuses to write to the target. */
        LINEAGE,
        LOG,
        SNAPSHOT,
        RETENTION,
        VERIFY,
        KEY,
        /** A loop of the backup has stopped because of a bug. */
        LOOP
    }

    private record Problem(String text, long loggedNanos) {}

    private final String target;
    private final Ticker ticker;
    private final Metrics.Counter failures;
    private final Metrics.Counter gaps;
    private final Map<Step, Problem> current = new TreeMap<>();
    private final Set<String> knownGaps = new HashSet<>();
    private Problem lastGap = new Problem("", 0);

    ProblemReporter(String target, Ticker ticker, Metrics metrics) {
        this.target = target;
        this.ticker = ticker;
        failures = metrics.counter("kvorum_backup_failures_total", "Total number of failed backup operations.", "step");
        gaps = metrics.counter("kvorum_backup_gaps_total", "Total number of gaps detected in the backup's log.");
        gaps.add(0);
    }

    /** Records a failure; {@code work} continues the words "failed to …". */
    synchronized void failed(Step step, String work, Throwable failure) {
        var name = step.name().toLowerCase(Locale.ROOT);
        var text = "failed to " + work + ": " + ErrorText.of(failure);
        failures.add(1, name);
        if (remember(step, text)) {
            var line = LOG.atWarn().addKeyValue("target", target).addKeyValue("step", name);
            (failure instanceof IOException || failure instanceof UncheckedIOException ? line : line.setCause(failure))
                    .addKeyValue("reason", text)
                    .log("backup operation failed");
        }
    }

    /** Records that the member refuses to write; the text says why, and what to do. */
    synchronized void blocked(String text) {
        if (remember(Step.LINEAGE, text)) {
            LOG.atError()
                    .addKeyValue("target", target)
                    .addKeyValue("reason", text)
                    .log("refusing to write the backup");
        }
    }

    /** Returns whether it is time to log the problem. */
    private boolean remember(Step step, String text) {
        var known = current.get(step);
        long now = ticker.nanos();
        boolean logs = known == null || REMINDER_NANOS <= now - known.loggedNanos;
        current.put(step, new Problem(text, logs ? now : Objects.requireNonNull(known).loggedNanos));
        return logs;
    }

    synchronized void succeeded(Step step) {
        if (current.remove(step) != null) {
            LOG.atInfo()
                    .addKeyValue("target", target)
                    .addKeyValue("step", step.name().toLowerCase(Locale.ROOT))
                    .log("backup operation succeeded again");
        }
    }

    /** Forgets the problems of work that only the writer does, when another member has taken over. */
    synchronized void standBy() {
        current.keySet().removeAll(List.of(Step.SNAPSHOT, Step.RETENTION, Step.VERIFY));
    }

    /** Reports a gap in the log, once. */
    synchronized void gap(String finding) {
        if (knownGaps.size() == GAPS_MAX) {
            knownGaps.clear();
        }
        if (knownGaps.add(finding)) {
            gaps.add(1);
            lastGap = new Problem(finding, ticker.nanos());
            LOG.atWarn()
                    .addKeyValue("target", target)
                    .addKeyValue("reason", finding)
                    .log("backup has a gap; point-in-time recovery is not possible between the gap and the next"
                            + " snapshot");
        }
    }

    /** Returns the last gap, for a day after it was found; otherwise an empty string. */
    synchronized String recentGap() {
        return ticker.nanos() - lastGap.loggedNanos < Duration.ofDays(1).toNanos() ? lastGap.text : "";
    }

    synchronized List<String> all() {
        return current.values().stream().map(Problem::text).toList();
    }
}
