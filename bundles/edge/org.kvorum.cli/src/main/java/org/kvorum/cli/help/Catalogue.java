// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.verb.auth.AuthVerb;
import org.kvorum.cli.verb.auth.RoleVerb;
import org.kvorum.cli.verb.auth.UserVerb;
import org.kvorum.cli.verb.check.CheckVerb;
import org.kvorum.cli.verb.concurrency.ElectVerb;
import org.kvorum.cli.verb.concurrency.LockVerb;
import org.kvorum.cli.verb.doctor.DoctorVerb;
import org.kvorum.cli.verb.endpoint.EndpointVerb;
import org.kvorum.cli.verb.history.DiffVerb;
import org.kvorum.cli.verb.history.HistoryVerb;
import org.kvorum.cli.verb.history.UndoVerb;
import org.kvorum.cli.verb.kv.CompactionVerb;
import org.kvorum.cli.verb.kv.DelVerb;
import org.kvorum.cli.verb.kv.GetVerb;
import org.kvorum.cli.verb.kv.PutVerb;
import org.kvorum.cli.verb.kv.TxnVerb;
import org.kvorum.cli.verb.lease.LeaseVerb;
import org.kvorum.cli.verb.maintenance.AlarmVerb;
import org.kvorum.cli.verb.maintenance.DefragVerb;
import org.kvorum.cli.verb.maintenance.DowngradeVerb;
import org.kvorum.cli.verb.maintenance.SnapshotVerb;
import org.kvorum.cli.verb.member.MemberVerb;
import org.kvorum.cli.verb.member.MoveLeaderVerb;
import org.kvorum.cli.verb.mirror.MakeMirrorVerb;
import org.kvorum.cli.verb.watch.WatchVerb;

/** The commands of kvorumctl and of the shell. */
public final class Catalogue {
    private static final List<String> EXAMPLES = """
            kvorumctl put greeting hello                       # write a key
            kvorumctl get greeting                             # read it
            kvorumctl watch conf/ --prefix                     # print every change below conf/
            kvorumctl --endpoints localhost:2379 member list   # ask another server
            """.lines().toList();

    private Catalogue() {}

    /** Returns them. */
    public static Program program() {
        var sections = new ArrayList<Program.Section>();
        for (var group : Group.values()) {
            sections.add(new Program.Section(group.title(), group.names()));
        }
        return new Program(
                "Reads, writes and watches keys, and manages the cluster. Works with Kvorum and etcd.",
                EXAMPLES,
                sections,
                Catalogue::make,
                Map.of("snapshot restore", "kvorumutl", "snapshot status", "kvorumutl"));
    }

    private static Command make(String name) {
        return switch (name) {
            case "alarm" -> AlarmVerb.command();
            case "auth" -> AuthVerb.command();
            case "check" -> CheckVerb.command();
            case "compaction" -> CompactionVerb.command();
            case "defrag" -> DefragVerb.command();
            case "del" -> DelVerb.command();
            case "diff" -> DiffVerb.command();
            case "doctor" -> DoctorVerb.command();
            case "downgrade" -> DowngradeVerb.command();
            case "elect" -> ElectVerb.command();
            case "endpoint" -> EndpointVerb.command();
            case "get" -> GetVerb.command();
            case "history" -> HistoryVerb.command();
            case "lease" -> LeaseVerb.command();
            case "lock" -> LockVerb.command();
            case "make-mirror" -> MakeMirrorVerb.command();
            case "member" -> MemberVerb.command();
            case "move-leader" -> MoveLeaderVerb.command();
            case "options" -> OptionsVerb.command();
            case "put" -> PutVerb.command();
            case "role" -> RoleVerb.command();
            case "snapshot" -> SnapshotVerb.command();
            case "txn" -> TxnVerb.command();
            case "undo" -> UndoVerb.command();
            case "user" -> UserVerb.command();
            case "version" -> VersionVerb.command();
            case "watch" -> WatchVerb.command();
            default -> throw new IllegalArgumentException(name);
        };
    }
}
