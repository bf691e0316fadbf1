// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.maintenance;

import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;

/** {@code snapshot}. */
public final class SnapshotVerb {
    private SnapshotVerb() {}

    /** Returns the command. */
    public static Command command() {
        return Command.family(
                Manual.of("snapshot", "", "Back up the data of a member"),
                Command.of(
                        Manual.of("save", "FILE", "Save the data of a member to a file")
                                .details("""
                                        Asks the one server that --endpoints names. The file appears when it is complete. 'kvorumutl
                                        snapshot restore' makes a data directory of it.
                                        """)
                                .examples("""
                                        kvorumctl snapshot save backup.db
                                        kvorumctl --endpoints n2:2379 snapshot save "backup-$(date +%F).db"
                                        """),
                        SnapshotVerb::save));
    }

    private static int save(Call call) {
        String file = call.only("FILE");
        String version = new SnapshotFile(call, file).run();
        call.output().line("Snapshot saved at " + file);
        if (!version.isEmpty()) {
            call.output().line("Server version " + version);
        }
        call.output().flush();
        return 0;
    }
}
