// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.history;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.api.client.KvorumException;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.GoStatus;
import org.kvorum.cli.command.Lines;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Verb;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Span;
import org.kvorum.cli.reply.Format;
import org.kvorum.cli.text.Utf8;
import org.kvorum.cli.verb.history.KeysAt.Source;
import org.kvorum.cli.verb.history.Step.Action;
import org.kvorum.cli.verb.history.UndoWriter.Outcome;
import org.kvorum.text.Moments;

/**
 * {@code undo}. It compares the old revision with the current one twice: first to show the steps, then to write them.
 * Both revisions are fixed, so it writes what it has shown, and needs no memory for the plan.
 */
public final class UndoVerb {
    /** The exit code if some keys were not written. Like those of {@code doctor}, it is above the codes of errors. */
    private static final int INCOMPLETE = 10;

    private final Call call;
    private final Past past;
    private final LivingLeases leases;
    private final UndoPolicy policy;
    private final UndoReport report;

    private UndoVerb(Call call, Span span) {
        var flags = call.values();
        this.call = call;
        this.past = new Past(call, span);
        this.leases = new LivingLeases(call.client());
        this.policy = new UndoPolicy(flags.is("only-deleted"), flags.is("without-lease"), leases::lives);
        this.report = new UndoReport(call, flags.is("dry-run"));
    }

    /** Returns the command. */
    public static Command command() {
        return Command.of(
                Manual.of("undo", "", "Bring the keys of a prefix back to an earlier moment")
                        .details("""
                                Lists the keys to put back, to change and to delete, asks, and writes them as new
                                revisions. A key that somebody changes meanwhile is not written: the exit code is 10.
                                A compacted revision is read from the member's backup, if it has one.

                                TIME is like 2026-03-01T14:05:00Z, a local time like '2026-03-01 14:05', or 10m for
                                ten minutes ago. A key gets its old lease; if that is gone, the key is skipped.
                                """)
                        .examples("""
                                kvorumctl undo --prefix conf/ --to-revision 3 --dry-run
                                kvorumctl undo --prefix conf/ --to-revision 3 --only-deleted --yes
                                """),
                Verbs.of(UndoVerb::run),
                Flag.text("prefix", "", "the keys that begin with this").taking("KEY"),
                Flag.flag("all-keys", "every key, in the place of --prefix"),
                Flag.text("to", "", "go back to this time").taking("TIME"),
                Flag.number("to-revision", 0, "go back to this revision").taking("REVISION"),
                Flag.flag("only-deleted", "only put back deleted keys; change and delete none"),
                Flag.flag("without-lease", "write keys whose lease is gone; they never expire"),
                Flag.flag("dry-run", "list all keys, and write nothing"),
                Flag.flag("yes", "do not ask"));
    }

    private static int run(Call call) {
        call.refuseArguments();
        var flags = call.values();
        // An empty prefix is more often a variable without a value than a wish.
        if (flags.text("prefix").isEmpty() != flags.is("all-keys")) {
            throw CommandFailure.badArguments("give either a --prefix that is not empty, or --all-keys");
        }
        if (flags.isGiven("to") == flags.isGiven("to-revision")) {
            throw CommandFailure.badArguments("give either --to or --to-revision");
        }
        Optional<Instant> time = flags.isGiven("to") ? Optional.of(time(call)) : Optional.empty();
        long revision = time.isPresent() ? 0 : Verbs.revision("--to-revision", flags.number("to-revision"));
        if (call.format() != Format.SIMPLE) {
            throw CommandFailure.badArguments("undo talks to a person, and takes no -w; diff takes -w json");
        }
        new UndoVerb(call, Span.below(Utf8.bytes(flags.text("prefix")))).undo(time, revision);
        return 0;
    }

    private static Instant time(Call call) {
        try {
            return Moments.parse(
                    call.values().text("to"), call.execution().host().now(), ZoneId.systemDefault());
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.badArguments("--to: " + wrong.getMessage());
        }
    }

    /** Goes back to the time, or without one to the revision. */
    private void undo(Optional<Instant> time, long revision) {
        var times = past.times();
        var old = time.map(new TimeSearch(past, times, report::say)::keysAt)
                .orElseGet(() -> past.at(revision, Source.EITHER));
        var current = past.at(past.currentRevision(), Source.HISTORY);
        report.say("From revision " + current.revision() + " back to " + Texts.revision(old.revision(), times) + ":");
        steps(old, current).forEach(report::planned);
        report.endOfPlan();
        if (0 < report.writes() && !call.values().is("dry-run")) {
            confirm();
            write(old, current);
        }
    }

    private Stream<Step> steps(KeysAt old, KeysAt current) {
        return Differences.between(old.iterator(), current.iterator())
                .map(policy::stepFor)
                .flatMap(Optional::stream);
    }

    private void confirm() {
        if (!call.values().is("yes")) {
            call.output()
                    .text("Type yes to write " + Texts.keys(report.writes()) + ": ")
                    .flush();
            var answer = new Lines(call.input()).last().strip();
            report.say("");
            if (!answer.equals("yes")) {
                throw new CommandFailure(CommandFailure.ERROR, "nothing was written: the answer was not yes");
            }
        }
    }

    private void write(KeysAt old, KeysAt current) {
        // A time may mean another revision later, or at another member.
        var again = "run the command again with --to-revision " + old.revision();
        report.say("Writing. To continue after an interruption, " + again + ".");
        call.client().cancelOnStop();
        try (var bar = report.beginWriting()) {
            var writer =
                    new UndoWriter(call.client(), policy, leases, (step, outcome) -> report.ended(step, outcome, bar));
            steps(old, current).filter(step -> step.action() != Action.SKIP).forEach(writer::add);
            writer.flush();
        } catch (KvorumException refusal) {
            throw stopped(GoStatus.told(refusal), again);
        } catch (CommandFailure failure) {
            throw stopped(failure.text(), again);
        }
        long left = report.count(Outcome.CONFLICT) + report.count(Outcome.TOO_LARGE);
        report.say("Undone: " + Texts.keys(report.count(Outcome.DONE)) + ". To take this back, undo with --to-revision "
                + current.revision() + ".");
        if (0 < left) {
            throw new CommandFailure(INCOMPLETE, "not written: " + Texts.keys(left) + "; to decide anew, " + again);
        }
    }

    private CommandFailure stopped(String reason, String again) {
        return new CommandFailure(
                call.stopped() ? Verb.INTERRUPTED_BY_SIGNAL : CommandFailure.ERROR,
                "stopped after " + report.count(Outcome.DONE) + " of " + Texts.keys(report.writes()) + " (" + reason
                        + "); to continue, " + again);
    }
}
