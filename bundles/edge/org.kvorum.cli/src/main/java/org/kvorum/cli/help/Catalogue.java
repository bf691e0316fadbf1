// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.verb.auth.AuthVerb;
import org.kvorum.cli.verb.auth.RoleVerb;
import org.kvorum.cli.verb.auth.UserVerb;
import org.kvorum.cli.verb.check.CheckVerb;
import org.kvorum.cli.verb.concurrency.ElectVerb;
import org.kvorum.cli.verb.concurrency.LockVerb;
import org.kvorum.cli.verb.doctor.DoctorVerb;
import org.kvorum.cli.verb.endpoint.EndpointVerb;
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

/**
 * Creates the commands of the first level. Each is created on demand, so that a program that runs one command loads the
 * classes of one.
 */
public final class Catalogue {
    private static final List<String> NAMES = Stream.of(Group.values())
            .flatMap(group -> group.names().stream())
            .sorted()
            .toList();

    private Catalogue() {}

    /** Returns the names, sorted. */
    public static List<String> names() {
        return NAMES;
    }

    /** Returns the command of the name. */
    public static Optional<Command> named(String name) {
        return NAMES.contains(name) ? Optional.of(make(name)) : Optional.empty();
    }

    /** Returns the commands of a group. */
    public static List<Command> of(Group group) {
        return group.names().stream().map(Catalogue::make).toList();
    }

    private static Command make(String name) {
        return switch (name) {
            case "alarm" -> AlarmVerb.command();
            case "auth" -> AuthVerb.command();
            case "check" -> CheckVerb.command();
            case "compaction" -> CompactionVerb.command();
            case "completion" -> CompletionVerb.command();
            case "defrag" -> DefragVerb.command();
            case "del" -> DelVerb.command();
            case "doctor" -> DoctorVerb.command();
            case "downgrade" -> DowngradeVerb.command();
            case "elect" -> ElectVerb.command();
            case "endpoint" -> EndpointVerb.command();
            case "get" -> GetVerb.command();
            case "help" -> HelpVerb.command();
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
            case "user" -> UserVerb.command();
            case "version" -> VersionVerb.command();
            case "watch" -> WatchVerb.command();
            default -> throw new IllegalArgumentException(name);
        };
    }
}
