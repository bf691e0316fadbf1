// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import java.util.List;
import java.util.Map;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.shell.ShellCommand;
import org.kvorum.cli.subcommand.auth.AuthSubcommand;
import org.kvorum.cli.subcommand.auth.RoleCommand;
import org.kvorum.cli.subcommand.auth.UserCommand;
import org.kvorum.cli.subcommand.check.CheckCommand;
import org.kvorum.cli.subcommand.concurrency.ElectCommand;
import org.kvorum.cli.subcommand.concurrency.LockCommand;
import org.kvorum.cli.subcommand.doctor.DoctorCommand;
import org.kvorum.cli.subcommand.doctor.RepairCommand;
import org.kvorum.cli.subcommand.endpoint.EndpointCommand;
import org.kvorum.cli.subcommand.history.DiffCommand;
import org.kvorum.cli.subcommand.history.HistoryCommand;
import org.kvorum.cli.subcommand.history.UndoCommand;
import org.kvorum.cli.subcommand.kv.CompactionCommand;
import org.kvorum.cli.subcommand.kv.DelCommand;
import org.kvorum.cli.subcommand.kv.GetCommand;
import org.kvorum.cli.subcommand.kv.PutCommand;
import org.kvorum.cli.subcommand.kv.TxnCommand;
import org.kvorum.cli.subcommand.lease.LeaseCommand;
import org.kvorum.cli.subcommand.maintenance.AlarmCommand;
import org.kvorum.cli.subcommand.maintenance.DefragCommand;
import org.kvorum.cli.subcommand.maintenance.DowngradeCommand;
import org.kvorum.cli.subcommand.maintenance.SnapshotCommand;
import org.kvorum.cli.subcommand.member.MemberCommand;
import org.kvorum.cli.subcommand.member.MoveLeaderCommand;
import org.kvorum.cli.subcommand.mirror.MakeMirrorCommand;
import org.kvorum.cli.subcommand.watch.WatchCommand;

/** The commands of kvorumctl and of the shell. */
public final class CtlCommands {
    private static final List<String> EXAMPLES = """
            kvorumctl put greeting hello                       # write a key
            kvorumctl get greeting                             # read it
            kvorumctl watch conf/ --prefix                     # print every change below conf/
            kvorumctl --endpoints localhost:2379 member list   # use another endpoint
            """.lines().toList();

    private CtlCommands() {}

    /** Returns them. */
    public static CommandTree tree() {
        var sections = List.of(
                CommandTree.Section.of("Keys", "put get del txn watch lease compaction"),
                CommandTree.Section.of("History and undo", "history diff undo"),
                CommandTree.Section.of("Locks and elections", "lock elect"),
                CommandTree.Section.of(
                        "Cluster", "doctor repair shell member endpoint move-leader snapshot defrag alarm downgrade"),
                CommandTree.Section.of("Authentication and RBAC", "user role auth"),
                CommandTree.Section.of("Tools", "make-mirror check completion options version help"));
        return new CommandTree(
                "Reads, writes and watches keys, and manages the cluster. Works with Kvorum and etcd.",
                EXAMPLES,
                sections,
                CtlCommands::make,
                Map.of("snapshot restore", "kvorumutl", "snapshot status", "kvorumutl"));
    }

    private static Subcommand make(String name) {
        return switch (name) {
            case "alarm" -> AlarmCommand.command();
            case "auth" -> AuthSubcommand.command();
            case "check" -> CheckCommand.command();
            case "compaction" -> CompactionCommand.command();
            case "defrag" -> DefragCommand.command();
            case "del" -> DelCommand.command();
            case "diff" -> DiffCommand.command();
            case "doctor" -> DoctorCommand.command();
            case "downgrade" -> DowngradeCommand.command();
            case "elect" -> ElectCommand.command();
            case "endpoint" -> EndpointCommand.command();
            case "get" -> GetCommand.command();
            case "history" -> HistoryCommand.command();
            case "lease" -> LeaseCommand.command();
            case "lock" -> LockCommand.command();
            case "make-mirror" -> MakeMirrorCommand.command();
            case "member" -> MemberCommand.command();
            case "move-leader" -> MoveLeaderCommand.command();
            case "options" -> OptionsCommand.command();
            case "put" -> PutCommand.command();
            case "repair" -> RepairCommand.command();
            case "role" -> RoleCommand.command();
            case "shell" -> ShellCommand.command();
            case "snapshot" -> SnapshotCommand.command();
            case "txn" -> TxnCommand.command();
            case "undo" -> UndoCommand.command();
            case "user" -> UserCommand.command();
            case "version" -> VersionCommand.command("ctl");
            case "watch" -> WatchCommand.command();
            default -> throw new IllegalArgumentException(name);
        };
    }
}
