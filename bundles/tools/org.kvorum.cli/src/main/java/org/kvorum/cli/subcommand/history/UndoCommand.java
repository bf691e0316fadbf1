// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.OptionalLong;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.GoStatus;
import org.kvorum.admin.history.HistoryReader;
import org.kvorum.admin.history.SavedPairs;
import org.kvorum.admin.history.Undo;
import org.kvorum.admin.history.UndoStep;
import org.kvorum.admin.history.UndoStep.Outcome;
import org.kvorum.api.client.KvorumException;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Lines;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.text.TimeArguments;

/**
 * {@code undo}. It compares the old revision with the current one once, and saves the plan while it shows it. So it
 * writes what it has shown, whatever is compacted meanwhile, and needs no memory for the plan.
 */
public final class UndoCommand {
    /** The exit code if some keys were not written. Like those of {@code doctor}, it is above the codes of errors. */
    private static final int INCOMPLETE = 10;

    private final Invocation call;
    private final HistoryReader past;
    private final long unchangedSince;
    private final Undo undo;
    private final UndoReport report;

    private UndoCommand(Invocation call) {
        var flags = call.values();
        this.call = call;
        this.unchangedSince = flags.isGiven("unchanged-since")
                ? HistorySupport.revision("--unchanged-since", flags.number("unchanged-since"))
                : Long.MAX_VALUE;
        this.past = HistorySupport.history(call, HistorySupport.prefix(call));
        this.undo = new Undo(past, flags.is("only-deleted"), flags.is("without-lease"), unchangedSince);
        this.report = new UndoReport(call, flags.is("dry-run"));
    }

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("undo", "", "Revert the keys of a prefix to an earlier point in time")
                        .details("""
                                Lists the keys to restore, change and delete, asks for confirmation, and writes new
                                revisions. A key that is modified concurrently is not written: the exit code is 10.
                                A compacted revision is read from the member's backup, if it has one.

                                TIME is like 2026-03-01T14:05:00Z, a local time like '2026-03-01 14:05', or 10m for
                                ten minutes ago. A key gets its old lease; if that has expired, the key is skipped.
                                """)
                        .examples("""
                                kvorumctl undo --prefix conf/ --to-revision 3 --dry-run
                                kvorumctl undo --prefix conf/ --to-revision 3 --only-deleted --yes
                                """),
                UndoCommand::run,
                Flag.text("prefix", "", "the keys with this prefix").taking("KEY"),
                Flag.flag("all-keys", "all keys, instead of --prefix"),
                Flag.text("to", "", "revert to this point in time").taking("TIME"),
                Flag.number("to-revision", 0, "revert to this revision").taking("REVISION"),
                Flag.number("unchanged-since", 0, "skip keys that were modified after this revision")
                        .taking("REVISION"),
                Flag.flag("only-deleted", "only restore deleted keys; do not revert or delete any"),
                Flag.flag("without-lease", "write keys whose lease no longer exists; they never expire"),
                Flag.flag("dry-run", "list all keys, and write nothing"),
                Flag.flag("yes", "do not ask for confirmation"));
    }

    private static int run(Invocation call) {
        call.refuseArguments();
        var flags = call.values();
        // An empty prefix is more often an unset variable than intended.
        if (flags.text("prefix").isEmpty() != flags.is("all-keys")) {
            throw CommandFailure.badArguments("specify either a non-empty --prefix or --all-keys");
        }
        if (flags.isGiven("to") == flags.isGiven("to-revision")) {
            throw CommandFailure.badArguments("specify either --to or --to-revision");
        }
        Optional<Instant> time = flags.isGiven("to") ? Optional.of(time(call)) : Optional.empty();
        long revision = time.isPresent() ? 0 : HistorySupport.revision("--to-revision", flags.number("to-revision"));
        if (call.format() != OutputFormat.SIMPLE) {
            throw CommandFailure.badArguments("undo is interactive and does not support -w; diff supports -w json");
        }
        new UndoCommand(call).undo(time, revision);
        return 0;
    }

    private static Instant time(Invocation call) {
        var now = call.execution().host().now();
        try {
            var time = TimeArguments.parse(call.values().text("to"), now, ZoneId.systemDefault());
            Undo.requirePast(time, now);
            return time;
        } catch (IllegalArgumentException | AdminException wrong) {
            throw CommandFailure.badArguments("--to: " + wrong.getMessage());
        }
    }

    /** Goes back to the time, or without one to the revision. */
    private void undo(Optional<Instant> time, long revision) {
        var times = past.times();
        var way = time.map(at -> undo.plan(at, times, report::say)).orElseGet(() -> undo.plan(revision));
        var target = ValueFormatter.revision(way.revision(), times, time);
        report.say("From revision " + way.currentRevision() + " back to " + target + ":");
        var steps = way.steps();
        if (call.values().is("dry-run")) {
            steps.forEach(report::planned);
            report.endOfPlan();
            return;
        }
        // A time may mean another revision later, or at another member.
        var again = "run the command again with --to-revision " + way.revision();
        try (var plan = SavedPairs.ofDifferences(
                steps.peek(report::planned).filter(UndoStep::writes).map(UndoStep::difference))) {
            report.endOfPlan();
            if (0 < report.writes()) {
                confirm();
                write(plan, again + " --unchanged-since " + Math.min(unchangedSince, way.currentRevision()));
            }
        } catch (IOException | UncheckedIOException e) {
            throw new CommandFailure(CommandFailure.IO, "cannot use a temporary file: " + e.getMessage());
        }
        if (0 < report.unwritten()) {
            var fresh = call.values().isGiven("unchanged-since") ? again + " and no --unchanged-since" : again;
            throw new CommandFailure(
                    INCOMPLETE,
                    "not written: " + ValueFormatter.keys(report.unwritten()) + "; to review them again, " + fresh);
        }
    }

    private void confirm() {
        if (!call.values().is("yes")) {
            call.output()
                    .text("Type yes to write " + ValueFormatter.keys(report.writes()) + ": ")
                    .flush();
            var response = new Lines(call.input()).last().strip();
            report.say("");
            if (!response.equals("yes")) {
                throw new CommandFailure(CommandFailure.ERROR, "nothing was written: not confirmed with yes");
            }
        }
    }

    private void write(SavedPairs plan, String again) throws IOException {
        report.say("Writing. To continue after an interruption, " + again + ".");
        call.client().cancelOnStop();
        OptionalLong before;
        try (var bar = report.beginWriting()) {
            var writer =
                    undo.writer(call.client().requestBytesMax(), (step, outcome) -> report.ended(step, outcome, bar));
            plan.forEachDifference(writer::add);
            writer.flush();
            before = writer.revisionBefore();
        } catch (KvorumException refusal) {
            throw stopped(GoStatus.told(refusal), again);
        } catch (CommandFailure failure) {
            throw stopped(failure.text(), again);
        }
        report.say("Undone: " + ValueFormatter.keys(report.count(Outcome.DONE)) + ".");
        before.ifPresent(revision -> report.say("To revert this, undo with --to-revision " + revision
                + "; that also reverts later changes by other clients."));
    }

    /** The transaction that was on its way may have been written too. */
    private CommandFailure stopped(String reason, String again) {
        return new CommandFailure(
                call.stopped() ? CommandHandler.INTERRUPTED_BY_SIGNAL : CommandFailure.ERROR,
                "stopped after at least " + report.count(Outcome.DONE) + " of " + ValueFormatter.keys(report.writes())
                        + " (" + reason + "); to continue, " + again);
    }
}
