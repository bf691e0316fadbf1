// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.nio.file.Files;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.offline.OfflineMaintenance.StoreSize;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.HumanSize;

/** {@code defrag}. */
final class OfflineDefragCommand {
    private OfflineDefragCommand() {}

    static Subcommand command() {
        return Subcommand.of(
                Manual.of("defrag", "", "Defragment the database of a stopped member")
                        .details("Works in place, with any storage engine. For a running member: 'kvorumctl defrag'.")
                        .examples("kvorumutl defrag --data-dir m1"),
                Tools.subcommand(OfflineDefragCommand::run),
                MemberFlags.DATA_DIR,
                MemberFlags.WAL_DIR);
    }

    private static int run(Invocation call, Tools tools) throws IOException {
        var member = MemberFlags.stopped(call.values());
        try {
            tools.runWhenReleased(() -> tools.maintenance().defragment(member, new SizeLog(call, member)));
        } catch (IOException e) {
            throw new IOException(
                    "Failed to defragment etcd data[" + member.get(Setting.DATA_DIR) + "] (" + Tools.text(e) + ")", e);
        }
        return 0;
    }

    /** Logs the size before and after the work. */
    private static final class SizeLog implements Consumer<StoreSize> {
        private final Invocation call;
        private final ConsoleLog log;
        private final String path;
        private @Nullable StoreSize before;
        private long startNanos;

        SizeLog(Invocation call, MemberSettings member) {
            this.call = call;
            this.log = new ConsoleLog(call, OfflineDefragCommand.class);
            // only bbolt keeps its store in etcd's file
            var database = member.dataDirectory().resolve("member/snap/db");
            this.path = (Files.notExists(database) ? member.ownDirectory() : database)
                    .normalize()
                    .toString();
        }

        @Override
        public void accept(StoreSize size) {
            var earlier = before;
            if (earlier == null) {
                before = size;
                startNanos = call.nanoTime();
                log.info(
                        "defragmenting",
                        "path",
                        path,
                        "current-db-size-bytes",
                        size.bytes(),
                        "current-db-size",
                        HumanSize.of(size.bytes()),
                        "current-db-size-in-use-bytes",
                        size.bytesInUse(),
                        "current-db-size-in-use",
                        HumanSize.of(size.bytesInUse()));
                return;
            }
            log.info(
                    "finished defragmenting directory",
                    "path",
                    path,
                    "current-db-size-bytes-diff",
                    size.bytes() - earlier.bytes(),
                    "current-db-size-bytes",
                    size.bytes(),
                    "current-db-size",
                    HumanSize.of(size.bytes()),
                    "current-db-size-in-use-bytes-diff",
                    size.bytesInUse() - earlier.bytesInUse(),
                    "current-db-size-in-use-bytes",
                    size.bytesInUse(),
                    "current-db-size-in-use",
                    HumanSize.of(size.bytesInUse()),
                    "took",
                    call.elapsed(startNanos));
        }
    }
}
