// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.kvorum.admin.history.UndoStep;
import org.kvorum.admin.history.UndoStep.Action;
import org.kvorum.admin.history.UndoStep.Outcome;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.TerminalProgress;

/** Prints the plan, the progress and the result of an undo, and counts them. Not thread-safe. */
final class UndoReport {
    /** More keys of one kind would push the others out of sight. */
    private static final int LISTED_MAX = 50;

    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Invocation call;
    private final boolean listsAll;
    private final Map<Action, Long> planned = new EnumMap<>(Action.class);
    private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
    private long progressNanos;

    UndoReport(Invocation call, boolean listsAll) {
        this.call = call;
        this.listsAll = listsAll;
    }

    void say(String text) {
        call.output().print(text);
    }

    /** Prints a step of the plan. */
    void planned(UndoStep step) {
        if (planned.merge(step.action(), 1L, Long::sum) <= LISTED_MAX || listsAll) {
            var facts = ValueFormatter.facts(
                    step.difference().second(), step.difference().first());
            var lease = step.action() == Action.SKIP
                    ? ", which no longer exists"
                    : ", which no longer exists: written without it";
            var note = step.action() == Action.CONFLICT
                    ? (step.difference().second() == null ? "it may have been deleted" : "it was modified")
                            + " after --unchanged-since"
                    : facts + (step.lostLease() ? lease : "");
            line(step.action().words(), step, note);
        }
    }

    private void line(String label, UndoStep step, String note) {
        say(String.format(Locale.ROOT, "  %-8s  %s (%s)", label, ValueFormatter.key(step.key(), call.hex()), note));
    }

    /** Prints the sums of the plan. */
    void endOfPlan() {
        planned.forEach((action, count) -> {
            if (LISTED_MAX < count && !listsAll) {
                var kind = action == Action.CONFLICT ? "conflicts" : "to " + action.words();
                say("  and " + (count - LISTED_MAX) + " more " + kind + "; --dry-run lists all");
            }
        });
        say(
                writes() + count(Action.CONFLICT) == 0
                        ? "Nothing to undo."
                        : "To restore: " + count(Action.RESTORE) + ". To revert: " + count(Action.REVERT)
                                + ". To delete: " + count(Action.DELETE) + ".");
        if (0 < count(Action.SKIP)) {
            say("Skipping " + ValueFormatter.keys(count(Action.SKIP))
                    + " whose lease no longer exists; --without-lease writes such keys.");
        }
        if (0 < count(Action.REVERT) + count(Action.DELETE)) {
            say("Reverting and deleting keys discards newer writes; --only-deleted keeps them.");
        }
    }

    /** Returns the number of planned steps that write. */
    long writes() {
        return count(Action.RESTORE) + count(Action.REVERT) + count(Action.DELETE);
    }

    /** Returns the number of keys that are left for an operator to decide. */
    long unwritten() {
        return count(Action.CONFLICT) + count(Outcome.CONFLICT) + count(Outcome.TOO_LARGE) + count(Outcome.DENIED);
    }

    private long count(Action action) {
        return planned.getOrDefault(action, 0L);
    }

    long count(Outcome outcome) {
        return outcomes.getOrDefault(outcome, 0L);
    }

    /** Returns the bar for the writes, which begin now. The caller closes it. */
    TerminalProgress beginWriting() {
        progressNanos = call.nanoTime();
        return new TerminalProgress(call, writes());
    }

    /** Prints a step that was not written, or else the progress. */
    void ended(UndoStep step, Outcome outcome, TerminalProgress bar) {
        outcomes.merge(outcome, 1L, Long::sum);
        switch (outcome) {
            case DONE -> progress(bar);
            case LEASE_ENDED -> line("skipped", step, outcome.reason());
            case CONFLICT -> line("conflict", step, outcome.reason());
            case TOO_LARGE, DENIED -> line("refused", step, outcome.reason());
        }
    }

    private void progress(TerminalProgress bar) {
        long done = Math.min(count(Outcome.DONE), writes());
        if (call.execution().host().isTerminal()) {
            bar.show(done);
        } else if (PROGRESS_INTERVAL_NANOS <= call.nanoTime() - progressNanos) {
            progressNanos = call.nanoTime();
            say(done + " of " + ValueFormatter.keys(writes()));
        }
    }
}
