// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.kvorum.api.offline.OfflineTools.RestoredCluster;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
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

                                        The revision is bumped far above the old cluster's, and the history is marked as compacted, so
                                        that watchers resync. --bump-revision 0 keeps the revision and the history instead. A second
                                        restore of several members needs a larger amount: the command asks for it if the file
                                        .kvorum-restores next to FILE shows the first one.
                                        """)
                                .examples("""
                                        kvorumutl snapshot restore backup.db --data-dir m1
                                        kvorumutl snapshot restore backup.db --bump-revision 0
                                        """),
                        Tools.subcommand(OfflineSnapshotCommand::restore),
                        MemberFlags.withNewMember(
                                Flag.flag(
                                        "skip-hash-check",
                                        "skip the integrity hash check, as required for member/snap/db"),
                                BumpFlags.BUMP_REVISION,
                                BumpFlags.MARK_COMPACTED)),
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

    private static void logChanges(ConsoleLog log, RestoredCluster cluster) {
        long bump = cluster.bump();
        log.info("Trimming membership information from the backend...");
        if (bump != 0) {
            long bumped = cluster.revision() + bump;
            log.info(
                    "bumping latest revision",
                    "latest-revision",
                    cluster.revision(),
                    "bump-amount",
                    bump,
                    "new-latest-revision",
                    bumped);
            log.info("marking revision compacted", "revision", bumped);
        }
        cluster.members().stream()
                .sorted((one, other) -> Long.compareUnsigned(one.id(), other.id()))
                .forEach(added -> log.info(
                        "added member",
                        "cluster-id",
                        Long.toHexString(cluster.clusterId()),
                        "local-member-id",
                        "0",
                        "added-peer-id",
                        Long.toHexString(added.id()),
                        "added-peer-peer-urls",
                        added.peerUrls(),
                        "added-peer-is-learner",
                        added.learner()));
    }

    private static int restore(Invocation call, Tools tools) throws IOException {
        var file = file(call, "restore");
        var flags = call.values();
        var given = BumpFlags.given(flags);
        var member = MemberFlags.newMember(flags);
        boolean alone = MemberFlags.isAlone(member);
        var earlier = new EarlierRestores(file, member);
        var now = call.execution().host().now();
        var log = new ConsoleLog(call, OfflineSnapshotCommand.class);
        var files = member.dataDirectory().resolve("member").normalize();
        var wal = member.get(Setting.WAL_DIR);
        Object[] places = {
            "path", call.arguments().get(0),
            "wal-dir", wal.isEmpty() ? files.resolve("wal").toString() : wal,
            "data-dir",
                    flags.text("data-dir").isEmpty() ? member.dataDirectory().toString() : flags.text("data-dir"),
            "snap-dir", files.resolve("snap").toString(),
            "initial-memory-map-size", flags.number("initial-memory-map-size")
        };
        try (var directory = new NewDirectory(member)) {
            tools.maintenance().requireRestorable(member);
            log.info("restoring snapshot", places);
            if (Files.isDirectory(file)) {
                var source = MemberSettings.DEFAULTS.with(Setting.DATA_DIR, file.toString());
                tools.runWhenReleased(() -> tools.maintenance().export(source, directory.database()));
            } else {
                SnapshotCopy.copy(call, file, directory.database(), !flags.is("skip-hash-check"));
            }
            var cluster = tools.offline()
                    .restore(
                            directory.database(),
                            member,
                            revision -> given.orElseGet(
                                    () -> alone ? earlier.byClock(revision, now) : earlier.commonBump(revision, now)),
                            !BumpFlags.areThoseOfEtcdutl(flags));
            directory.keep();
            logChanges(log, cluster);
            try {
                earlier.add(cluster.revision() + cluster.bump());
            } catch (IOException e) {
                log.info("cannot record this restore next to the snapshot", "error", e.toString());
            }
        }
        log.info("restored snapshot", places);
        return 0;
    }
}
