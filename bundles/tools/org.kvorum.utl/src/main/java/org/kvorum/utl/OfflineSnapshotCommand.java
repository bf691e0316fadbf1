// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.HumanSize;
import org.kvorum.utl.RowReply.Figure;

/** {@code snapshot status} and {@code snapshot restore}. */
final class OfflineSnapshotCommand {
    private OfflineSnapshotCommand() {}

    static Subcommand command() {
        return Subcommand.family(
                Manual.of("snapshot", "", "Inspect and restore a snapshot from 'kvorumctl snapshot save'"),
                Subcommand.of(
                        Manual.of("restore", "FILE", "Restore a snapshot to the data directory of a new member")
                                .details("""
                                        Restore the same FILE for each member of the new cluster, with the same --initial-cluster.
                                        Kvorum and etcd can start on the result. FILE may also be a stopped member's data directory.
                                        """)
                                .examples("""
                                        kvorumutl snapshot restore backup.db --data-dir m1
                                        kvorumutl snapshot restore backup.db --bump-revision 1000000000 --mark-compacted
                                        """),
                        Tools.subcommand(OfflineSnapshotCommand::restore),
                        MemberFlags.withNewMember(
                                Flag.flag(
                                        "skip-hash-check",
                                        "skip the integrity hash check, as required for member/snap/db"),
                                Flag.of("bump-revision", Kind.COUNT, "0", "amount to add to the revision"),
                                Flag.flag(
                                        "mark-compacted",
                                        "mark all earlier revisions as compacted; requires --bump-revision"))),
                Subcommand.of(
                        Manual.of("status", "FILE", "Verify a snapshot and show its status")
                                .details("""
                                        Shows the hash, the revision, the number of keys, the size and the storage version. FILE may
                                        also be a stopped member's data directory.
                                        """)
                                .examples("kvorumutl snapshot status backup.db -w table"),
                        Tools.subcommand(OfflineSnapshotCommand::status),
                        MemberFlags.WAL_DIR));
    }

    private static Path file(Invocation call, String command) {
        if (call.arguments().size() != 1) {
            throw CommandFailure.badArguments("snapshot " + command + " requires exactly one argument");
        }
        return Path.of(call.arguments().get(0));
    }

    private static int status(Invocation call, Tools tools) throws IOException {
        var file = file(call, "status");
        var status = tools.whenReleased(() -> Files.isDirectory(file)
                ? tools.maintenance().summarize(MemberFlags.stopped(call.values(), file.toString()))
                : tools.maintenance().summarize(file));
        tools.show(new RowReply(List.of(
                new Figure(
                        "hash",
                        "Hash",
                        "hash",
                        Integer.toUnsignedLong(status.hash()),
                        Integer.toHexString(status.hash())),
                new Figure("revision", "Revision", "revision", status.revision()),
                new Figure("total keys", "Keys", "totalKey", status.keys()),
                new Figure("total size", "Size", "totalSize", status.sizeBytes(), HumanSize.of(status.sizeBytes())),
                new Figure("version", "Version", "version", status.storageVersion()))));
        return 0;
    }

    private static int restore(Invocation call, Tools tools) throws IOException {
        var file = file(call, "restore");
        var flags = call.values();
        long bump = flags.number("bump-revision");
        if ((bump != 0) != flags.is("mark-compacted")) {
            throw CommandFailure.badArguments("--mark-compacted required if --revision-bump > 0");
        }
        var member = MemberFlags.newMember(flags);
        try (var directory = new NewDirectory(member)) {
            tools.maintenance().requireRestorable(member);
            if (Files.isDirectory(file)) {
                var source = MemberSettings.DEFAULTS.with(Setting.DATA_DIR, file.toString());
                tools.runWhenReleased(() -> tools.maintenance().export(source, directory.database()));
            } else {
                SnapshotCopy.copy(call, file, directory.database(), !flags.is("skip-hash-check"));
            }
            tools.offline().restore(directory.database(), member, bump);
            directory.keep();
        }
        call.log()
                .line(
                        "info",
                        "",
                        "utl/OfflineSnapshotCommand.java",
                        "restored snapshot",
                        "path",
                        file.toString(),
                        "data-dir",
                        member.dataDirectory().toString());
        return 0;
    }
}
