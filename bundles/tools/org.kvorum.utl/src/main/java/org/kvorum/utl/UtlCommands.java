// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.util.List;
import java.util.Map;
import org.kvorum.cli.Commands;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;
import org.kvorum.cli.help.CommandTree;
import org.kvorum.cli.help.VersionCommand;

/** The commands of kvorumutl. */
public final class UtlCommands {
    private static final List<Flag> GLOBAL = List.of(
            Flag.text("write-out", "simple", "output format: simple, json, table or fields")
                    .taking("FORMAT")
                    .or('w'),
            Flag.of("timeout", Kind.DURATION, "10s", "timeout for acquiring the member's file lock; 0: no limit"),
            Flag.text("plugins-dir", "", "plugin directory with additional storage engines and backup targets")
                    .taking("DIRECTORY"));

    private UtlCommands() {}

    /** Returns the commands with their global flags. */
    public static Commands commands() {
        return Commands.of("kvorumutl", tree(), GLOBAL);
    }

    static CommandTree tree() {
        return new CommandTree(
                "Restores backups, and maintains the files of stopped members. Works with Kvorum and etcd.",
                """
                kvorumutl restore --from s3://bucket/prefix --latest --data-dir m1   # from a continuous backup
                kvorumutl snapshot restore backup.db --data-dir m1                   # from a snapshot
                kvorumutl check --data-dir m1                                        # look for corruption
                """.lines().toList(),
                List.of(
                        new CommandTree.Section("Backups", List.of("restore", "backup", "snapshot")),
                        new CommandTree.Section("Stopped members", List.of("check", "defrag", "hashkv", "migrate")),
                        new CommandTree.Section("Tools", List.of("completion", "version", "help"))),
                UtlCommands::make,
                Map.of());
    }

    private static Subcommand make(String name) {
        return switch (name) {
            case "backup" -> BackupCommand.command();
            case "check" -> CheckDataDirCommand.command();
            case "defrag" -> OfflineDefragCommand.command();
            case "hashkv" -> HashKvCommand.command();
            case "migrate" -> MigrateCommand.command();
            case "restore" -> RestoreCommand.command();
            case "snapshot" -> OfflineSnapshotCommand.command();
            case "version" -> VersionCommand.command("utl");
            default -> throw new IllegalArgumentException(name);
        };
    }
}
