// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.kvorum.api.kv.KvHash;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.utl.RowReply.Figure;

/** {@code hashkv}. */
final class HashKvCommand {
    private HashKvCommand() {}

    static Subcommand command() {
        return Subcommand.of(
                Manual.of("hashkv", "FILE", "Show the hash of the keys and their MVCC history")
                        .details("""
                                FILE is a snapshot, a database, or a stopped member's data directory. The hash is that of
                                'kvorumctl endpoint hashkv' at the same revision.
                                """)
                        .examples("""
                                kvorumutl hashkv backup.db
                                kvorumutl hashkv m1 --rev 1
                                """),
                Tools.subcommand(HashKvCommand::run),
                Flag.number("rev", 0, "last revision to hash (0: all)"),
                MemberFlags.WAL_DIR);
    }

    private static int run(Invocation call, Tools tools) throws IOException {
        if (call.arguments().size() != 1) {
            throw new CommandFailure(
                    CommandFailure.ERROR,
                    "accepts 1 arg(s), received " + call.arguments().size());
        }
        var file = call.arguments().get(0);
        long revision = call.values().number("rev");
        var result = tools.whenReleased(() -> Files.isDirectory(Path.of(file))
                ? tools.maintenance().hashKv(MemberFlags.stopped(call.values(), file), revision)
                : tools.maintenance().hashKv(Path.of(file), revision));
        if (!(result instanceof KvHash.Value hash)) {
            var reason = result instanceof KvHash.Compacted ? "has been compacted" : "is a future revision";
            throw new CommandFailure(CommandFailure.ERROR, "mvcc: required revision " + reason);
        }
        tools.show(new RowReply(List.of(
                new Figure("hash", "Hash", "hash", Integer.toUnsignedLong(hash.hash())),
                new Figure("hash revision", "Hash revision", "hashRevision", hash.hashRevision()),
                new Figure("compact revision", "Compact revision", "compactRevision", hash.compactRevision()))));
        return 0;
    }
}
