// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.api.backup.BackupRepository.Plan;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.settings.MemberSettings;
import org.kvorum.text.GoDuration;
import org.kvorum.text.HumanSize;
import org.kvorum.text.TimeArguments;

/** {@code restore}: point-in-time recovery from a continuous backup. */
final class RestoreCommand {
    private RestoreCommand() {}

    static Subcommand command() {
        return Subcommand.of(
                Manual.of("restore", "[URL]", "Restore a continuous backup to a point in time (PITR)")
                        .details("""
                                Creates the data directory of a new member, with the exact state at the recovery target,
                                including leases and users. Does not modify the backup. TIME is a timestamp such as
                                2026-03-01T14:05:00Z (local time if it has no zone), or a duration before now, such as 10m.

                                The revision is bumped far above the old cluster's, and the history is marked as compacted, so
                                that watchers resync. --bump-revision 0 keeps the revision and the history instead.

                                All members of a cluster need the same state and bump: use the flags that the first prints.
                                The new cluster has a new cluster ID, so it rejects members of the old one.
                                """)
                        .examples("""
                                kvorumutl restore --from s3://bucket/prefix --latest --data-dir m1
                                kvorumutl restore --from file:///mnt/backup --to 10m --dry-run
                                """),
                Tools.subcommand(RestoreCommand::run),
                MemberFlags.withNewMember(
                        BackupFlags.FROM,
                        Flag.flag("latest", "recover to the latest state in the backup"),
                        Flag.text("to", "", "recover to this point in time").taking("TIME"),
                        Flag.number("to-revision", 0, "recover to this revision"),
                        Flag.number("to-index", 0, "recover to this Raft log index"),
                        BackupFlags.TIMELINE,
                        BackupFlags.IDENTITY_FILE,
                        Flag.flag("dry-run", "only show what would be restored, and test the decryption key"),
                        BumpFlags.BUMP_REVISION,
                        BumpFlags.MARK_COMPACTED));
    }

    private static int run(Invocation call, Tools tools) throws IOException {
        var flags = call.values();
        var target = BackupFlags.targetAnd(call).get(0);
        var now = call.execution().host().now();
        var recoveryTarget = recoveryTarget(flags, now);
        var given = BumpFlags.given(flags);
        var member = MemberFlags.newMember(flags);
        tools.maintenance().requireRestorable(member);
        try (var backup = tools.backup(target)) {
            var plan = backup.plan(recoveryTarget, flags.text("timeline"));
            long bump = given.orElseGet(() -> plan.defaultBump(now));
            describe(plan, bump, now).forEach(call.output()::line);
            if (flags.is("dry-run")) {
                call.output().print("Dry run: nothing was written.");
                return 0;
            }
            call.output().flush();
            Position reached;
            List<String> alarms;
            try (var progress = new ProgressBar(call);
                    var database = backup.prepare(plan, member.dataDirectory(), progress)) {
                reached = database.position();
                alarms = database.install(member, bump);
            }
            alarms.forEach(alarm -> call.output().line("Cleared alarm " + alarm + "."));
            conclude(plan, reached, bump, member).forEach(call.output()::line);
        }
        call.output().flush();
        return 0;
    }

    private static RecoveryTarget recoveryTarget(Values flags, Instant now) {
        long given = Stream.of(
                        flags.is("latest"),
                        flags.isGiven("to"),
                        flags.isGiven("to-revision"),
                        flags.isGiven("to-index"))
                .filter(Boolean::booleanValue)
                .count();
        if (given != 1) {
            throw CommandFailure.badArguments(
                    "specify the recovery target with one of --latest, --to, --to-revision and --to-index");
        }
        if (flags.isGiven("to")) {
            return new RecoveryTarget.Time(time(flags.text("to"), now));
        }
        if (flags.is("latest")) {
            return new RecoveryTarget.Latest();
        }
        var flag = flags.isGiven("to-index") ? "to-index" : "to-revision";
        if (flags.number(flag) < 1) {
            throw CommandFailure.badArguments("--" + flag + " must be at least 1");
        }
        return flags.isGiven("to-index")
                ? new RecoveryTarget.Index(flags.number(flag))
                : new RecoveryTarget.Revision(flags.number(flag));
    }

    private static Instant time(String text, Instant now) {
        try {
            var time = TimeArguments.parse(text, now, ZoneId.systemDefault());
            if (time.isAfter(now)) {
                throw new IllegalArgumentException(time + " is in the future; check the time zone, or use --latest");
            }
            return time;
        } catch (IllegalArgumentException e) {
            throw CommandFailure.badArguments("--to: " + e.getMessage());
        }
    }

    private static List<String> describe(Plan plan, long bump, Instant now) {
        var age = Duration.between(plan.end().time(), now).truncatedTo(ChronoUnit.SECONDS);
        var lines = new ArrayList<String>();
        lines.add("Timeline:        " + plan.timeline() + ", cluster ID " + Long.toHexString(plan.clusterId()));
        lines.add("Recovery target: " + plan.end().text() + " (log index "
                + plan.end().index() + ")");
        lines.add("Age:             the last write "
                + (age.isNegative() ? "is in the future; check the clocks" : "was " + GoDuration.format(age) + " ago"));
        lines.add("Base snapshot:   " + plan.snapshot().at().text() + ", plus " + plan.chunks() + " log chunks");

        lines.add("Size to read:    " + HumanSize.of(plan.sizeBytes()));
        lines.add("Revisions:       "
                + (bump == 0
                        ? "unchanged, history preserved"
                        : "bumped by " + bump + "; the history is marked as compacted"));

        return lines;
    }

    private static List<String> conclude(Plan plan, Position reached, long bump, MemberSettings member) {
        var lines = new ArrayList<String>();
        lines.add("Restored " + reached.text() + " (log index " + reached.index() + ") in " + member.dataDirectory()
                + ".");
        if (bump != 0) {
            lines.add("The new cluster starts at revision " + (reached.revision() + bump) + ".");
        }
        if (MemberFlags.isAlone(member)) {
            lines.add("Next: start the member on this data directory.");
        } else {

            lines.add("Next: restore each other member, with its own name, URLs and directory, to the same"
                    + " recovery target:");
            lines.add(
                    "  --timeline " + plan.timeline() + " --to-index " + reached.index() + " --bump-revision " + bump);
            lines.add("Then start all members. A member with a different state gets a different cluster ID and"
                    + " is rejected.");
        }
        return lines;
    }
}
