// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.flags.Flag;

/** The flags of the commands that read a continuous backup. */
final class BackupFlags {
    static final Flag FROM = Flag.text("from", "", "URL of the backup, as in the members' --backup-to")
            .taking("URL");
    static final Flag TIMELINE = Flag.text(
                    "timeline", "", "timeline from 'backup list' (required if timelines overlap)")
            .taking("ID");
    static final Flag IDENTITY_FILE = Flag.text(
                    "identity-file", "", "file with age private keys, for an encrypted backup")
            .taking("FILE");

    private BackupFlags() {}

    /**
     * Returns the target, from {@code --from} or the first argument, followed by the other arguments.
     *
     * @param names of the other arguments
     */
    static List<String> targetAnd(Invocation call, String... names) {
        var wanted = new ArrayList<>(List.of(names));
        var words = new ArrayList<>(call.arguments());
        if (call.values().isGiven("from")) {
            words.add(0, call.values().text("from"));
        } else {
            wanted.add(0, "--from URL");
        }
        call.requireAtLeast(wanted);
        call.requireAtMost(wanted.size());
        return words;
    }
}
