// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.kvorum.api.backup.BackupRepository.Proof;
import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.Simple;

/** {@code backup list}, {@code backup verify} and {@code backup exclude}. */
final class BackupVerb {
    private BackupVerb() {}

    static Command command() {
        return Command.family(
                Manual.of("backup", "", "Inspect and verify a continuous backup"),
                Command.of(
                        Manual.of("list", "[TARGET]", "Show which moments can be restored")
                                .details("Reads only the names of the objects, so it needs no key.")
                                .examples("kvorumutl backup list --from s3://bucket/prefix"),
                        Tools.verb(BackupVerb::list),
                        BackupFlags.FROM),
                Command.of(
                        Manual.of("verify", "[TARGET]", "Prove a backup by a restore in a scratch folder")
                                .details("""
                                        Restores the newest backup, and compares its hash and its revisions with those that the
                                        member has recorded. Only reads the backup.
                                        """)
                                .examples("kvorumutl backup verify --from s3://bucket/prefix --scratch-dir /var/tmp"),
                        Tools.verb(BackupVerb::verify),
                        BackupFlags.FROM,
                        BackupFlags.TIMELINE,
                        BackupFlags.IDENTITY_FILE,
                        Flag.text("scratch-dir", "", "folder with room for the database (default: the temporary one)")
                                .taking("FOLDER")),
                Command.of(
                        Manual.of("exclude", "[TARGET] IMAGE", "Mark an image so that no restore uses it")
                                .details("IMAGE is a name from 'backup list'. This adds one object, and deletes none.")
                                .examples("kvorumutl backup exclude --from s3://bucket/prefix IMAGE"),
                        Tools.verb(BackupVerb::exclude),
                        BackupFlags.FROM));
    }

    private static int list(Call call, Tools tools) throws IOException {
        try (var backup = tools.backup(BackupFlags.targetAnd(call).get(0))) {
            tools.show(new TimelinesReply(backup.timelines()));
        }
        return 0;
    }

    private static int verify(Call call, Tools tools) throws IOException {
        var flags = call.values();
        var folder = flags.isGiven("scratch-dir") ? flags.text("scratch-dir") : System.getProperty("java.io.tmpdir");
        var scratch = Path.of(folder, "kvorum-verify-" + UUID.randomUUID());
        Proof proof;
        try (var backup = tools.backup(BackupFlags.targetAnd(call).get(0));
                var progress = new ProgressBar(call)) {
            proof = backup.verify(flags.text("timeline"), scratch, progress);
        }
        tools.show(new ProofReply(proof));
        return 0;
    }

    private static int exclude(Call call, Tools tools) throws IOException {
        var words = BackupFlags.targetAnd(call, "IMAGE");
        try (var backup = tools.backup(words.get(0))) {
            backup.exclude(words.get(1));
        }
        call.output().line("No restore will use " + words.get(1) + ".").flush();
        return 0;
    }

    private record ProofReply(Proof proof) implements Reply {
        @Override
        public void simple(Simple simple) {
            var hash = proof.hash().isPresent()
                    ? "has the recorded hash "
                            + Integer.toUnsignedString(proof.hash().getAsInt())
                    : "is whole, but the member has recorded no hash for it";
            simple.line("The image of " + proof.image().at().text() + " " + hash + ".")
                    .line("Applied " + proof.entries() + " log entries, up to "
                            + proof.end().text() + ".")
                    .line("The backup in timeline " + proof.timeline() + " is verified.");
        }

        @Override
        public Object json(boolean hex) {
            var json = Json.object(
                    "timeline", proof.timeline(),
                    "image", proof.image().name(),
                    "entries", proof.entries(),
                    "end", Json.of(proof.end()));
            proof.hash().ifPresent(hash -> json.put("hash", Integer.toUnsignedLong(hash)));
            return json;
        }
    }
}
