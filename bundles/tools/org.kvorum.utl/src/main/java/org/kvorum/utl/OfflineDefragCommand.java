// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.settings.Setting;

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
            tools.runWhenReleased(() -> tools.maintenance().defragment(member));
        } catch (IOException e) {
            throw new IOException(
                    "Failed to defragment etcd data[" + member.get(Setting.DATA_DIR) + "] (" + Tools.text(e) + ")", e);
        }
        return 0;
    }
}
