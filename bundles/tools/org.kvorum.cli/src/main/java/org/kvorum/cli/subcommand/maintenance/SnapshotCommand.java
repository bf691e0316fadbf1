// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.maintenance;

import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;

/** {@code snapshot}. */
public final class SnapshotCommand {
    private SnapshotCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("snapshot", "", "Save a snapshot of a member"),
                Subcommand.of(
                        Manual.of("save", "FILE", "Save a snapshot of a member's database to a file")
                                .details("""
                                        Requires exactly one endpoint. The file appears only when it is complete. 'kvorumutl
                                        snapshot restore' creates a data directory from it.
                                        """)
                                .examples("""
                                        kvorumctl snapshot save backup.db
                                        kvorumctl --endpoints n2:2379 snapshot save "backup-$(date +%F).db"
                                        """),
                        SnapshotCommand::save));
    }

    private static int save(Invocation call) {
        String file = call.only("FILE");
        String version = new SnapshotDownload(call, file).run();
        call.output().line("Snapshot saved at " + file);
        if (!version.isEmpty()) {
            call.output().line("Server version " + version);
        }
        call.output().flush();
        return 0;
    }
}
