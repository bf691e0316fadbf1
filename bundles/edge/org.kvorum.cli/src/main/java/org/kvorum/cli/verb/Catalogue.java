// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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
