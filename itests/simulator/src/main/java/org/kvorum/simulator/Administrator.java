// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.KeyPermission;

/** Creates users and roles, enables authentication, and then changes permissions at random times. */
final class Administrator {
    private static final List<String> USERS = List.of("alice", "bob", "carol");
    private static final List<String> ROLES = List.of("reader", "writer", "some");
    private static final Duration PAUSE_MAX = Duration.ofSeconds(3);
    private static final Duration RETRY = Duration.ofMillis(300);

    private final World world;
    private final Dice dice;
    private final Queue<AuthCommand> first = new ArrayDeque<>();

    Administrator(World world) {
        this.world = world;
        this.dice = world.dice("administrator");
        first.add(new AuthCommand.UserAdd(AuthStore.ROOT, true, ""));
        first.add(new AuthCommand.UserGrantRole(AuthStore.ROOT, AuthStore.ROOT));
        ROLES.forEach(role -> first.add(new AuthCommand.RoleAdd(role)));
        var all = KeyRange.prefix(Bytes.utf8("k"));
        first.add(new AuthCommand.RoleGrantPermission("reader", new KeyPermission(KeyPermission.READ, all)));
        first.add(new AuthCommand.RoleGrantPermission("writer", new KeyPermission(KeyPermission.READ_WRITE, all)));
        for (var user : USERS) {
            first.add(new AuthCommand.UserAdd(user, true, ""));
            first.add(new AuthCommand.UserGrantRole(user, "writer"));
        }
        first.add(new AuthCommand.Enable());
    }

    /** Returns the user of a client. */
    static String userOf(int client) {
        return USERS.get(client % USERS.size());
    }

    void start() {
        var command = first.peek();
        if (command == null) {
            world.loop().schedule(dice.between(Duration.ZERO, PAUSE_MAX), () -> {
                send(change());
                start();
            });
            return;
        }
        var member = dice.oneOf(world.machines()).member();
        if (member.isEmpty()) {
            world.loop().schedule(RETRY, this::start);
            return;
        }
        var unused = Translation.propose(member.get(), command).whenComplete((done, failure) -> {
            // After a failure, the command may be executed or not. Executing it again does no harm.
            if (failure == null || isThere(failure)) {
                first.remove();
            }
            world.loop().schedule(failure == null ? Duration.ZERO : RETRY, this::start);
        });
    }

    private static boolean isThere(Throwable failure) {
        return failure instanceof RequestException refused
                && (refused.error() == ErrorCode.USER_EXISTS || refused.error() == ErrorCode.ROLE_EXISTS);
    }

    private void send(AuthCommand command) {
        dice.oneOf(world.machines()).member().ifPresent(member -> {
            world.trace().add(() -> "administrator " + command);
            var unused = Translation.propose(member, command);
        });
    }

    private AuthCommand change() {
        var user = dice.oneOf(USERS);
        var role = dice.oneOf(ROLES);
        return switch (dice.below(12)) {
            case 0, 1, 2 -> new AuthCommand.UserGrantRole(user, role);
            case 3, 4 -> new AuthCommand.UserRevokeRole(user, role);
            case 5, 6 -> new AuthCommand.RoleGrantPermission("some", new KeyPermission(dice.below(3), keys()));
            case 7 -> new AuthCommand.RoleRevokePermission("some", keys());
            case 8 -> new AuthCommand.UserDelete(user);
            case 9 -> new AuthCommand.UserAdd(user, true, "");
            case 10 -> new AuthCommand.Disable();
            default -> new AuthCommand.Enable();
        };
    }

    private KeyRange keys() {
        var key = Bytes.utf8("k" + dice.below(world.scenario().get(Scenario.HOT_KEYS)));
        return dice.chance(0.5) ? KeyRange.single(key) : new KeyRange(key, Bytes.utf8("k" + dice.below(9) + "x"));
    }
}
