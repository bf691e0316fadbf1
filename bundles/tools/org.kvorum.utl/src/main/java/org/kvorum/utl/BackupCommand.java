// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.BackupRepository.Verification;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.SimplePrinter;
import org.kvorum.text.Json;

/** {@code backup list}, {@code backup verify} and {@code backup exclude}. */
final class BackupCommand {
    private BackupCommand() {}

    static Subcommand command() {
        return Subcommand.family(
                Manual.of("backup", "", "Inspect and verify a continuous backup"),
                Subcommand.of(
                        Manual.of("list", "[URL]", "Show the timelines, snapshots and recovery windows")
                                .details("""
                                        Reads only object names, so no decryption key is required. The exit code is 1 if
                                        there is no backup, or if a timeline has a problem, such as a gap.
                                        """)
                                .examples("kvorumutl backup list --from s3://bucket/prefix"),
                        Tools.subcommand(BackupCommand::list),
                        BackupFlags.FROM),
                Subcommand.of(
                        Manual.of("verify", "[URL]", "Verify a backup by a test restore in a temporary directory")
                                .details("""
                                        Restores the latest state, and compares its hash and revisions with those that the
                                        member recorded. Does not modify the backup.
                                        """)
                                .examples("kvorumutl backup verify --from s3://bucket/prefix --scratch-dir /var/tmp"),
                        Tools.subcommand(BackupCommand::verify),
                        BackupFlags.FROM,
                        BackupFlags.TIMELINE,
                        BackupFlags.IDENTITY_FILE,
                        Flag.text(
                                        "scratch-dir",
                                        "",
                                        "directory with free space for the database (default: the temporary directory)")
                                .taking("DIRECTORY")),
                Subcommand.of(
                        Manual.of("exclude", "[URL] SNAPSHOT", "Exclude a snapshot from all restores")
                                .details(
                                        "SNAPSHOT is a name from 'backup list'. This adds a marker object and deletes nothing.")
                                .examples("kvorumutl backup exclude --from s3://bucket/prefix SNAPSHOT"),
                        Tools.subcommand(BackupCommand::exclude),
                        BackupFlags.FROM));
    }

    private static int list(Invocation call, Tools tools) throws IOException {
        var url = BackupFlags.targetAnd(call).get(0);
        try (var backup = tools.backup(url)) {
            var timelines = backup.timelines();
            tools.show(new TimelinesReply(timelines));
            if (timelines.isEmpty()) {
                throw new BackupException("there is no backup at " + url + ": it has no timelines");
            }
            for (var timeline : timelines) {
                if (!timeline.problems().isEmpty()) {
                    throw new BackupException("timeline " + timeline.id() + " is incomplete: "
                            + timeline.problems().get(0));
                }
            }
        }
        return 0;
    }

    private static int verify(Invocation call, Tools tools) throws IOException {
        var flags = call.values();
        var directory = flags.isGiven("scratch-dir") ? flags.text("scratch-dir") : System.getProperty("java.io.tmpdir");
        var scratch = Path.of(directory, "kvorum-verify-" + UUID.randomUUID());
        Verification verification;
        try (var backup = tools.backup(BackupFlags.targetAnd(call).get(0));
                var progress = new ProgressBar(call)) {
            verification = backup.verify(flags.text("timeline"), scratch, progress);
        }
        tools.show(new VerificationReply(verification));
        return 0;
    }

    private static int exclude(Invocation call, Tools tools) throws IOException {
        var words = BackupFlags.targetAnd(call, "SNAPSHOT");
        try (var backup = tools.backup(words.get(0))) {
            backup.exclude(words.get(1));
        }
        call.output().print("No restore will use " + words.get(1) + ".");
        return 0;
    }

    private record VerificationReply(Verification verification) implements Reply {
        @Override
        public void simple(SimplePrinter simple) {
            var hash = verification.hash().isPresent()
                    ? "matches the recorded hash "
                            + Integer.toUnsignedString(verification.hash().getAsInt())
                    : "is intact, but the member recorded no hash for it";
            simple.line("The snapshot at " + verification.snapshot().at().text() + " " + hash + ".")
                    .line("Applied " + verification.entries() + " log entries, up to "
                            + verification.end().text() + ".")
                    .line("Backup verified: the test restore of timeline " + verification.timeline() + " succeeded.");
        }

        @Override
        public Object json(boolean hex) {
            var json = new Json()
                    .put("timeline", verification.timeline())
                    .put("snapshot", verification.snapshot().name())
                    .put("entries", verification.entries())
                    .put("end", TimelinesReply.json(verification.end()));
            verification.hash().ifPresent(hash -> json.put("hash", Integer.toUnsignedLong(hash)));
            return json;
        }
    }
}
