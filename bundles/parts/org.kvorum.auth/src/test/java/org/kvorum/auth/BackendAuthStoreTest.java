// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.AuthOptions;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.KeyPermission;
import org.kvorum.env.sim.InlineEventLoop;
import org.kvorum.env.sim.Simulation;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.storage.BufferedBackendFactory;
import org.kvorum.storage.memory.MemoryEngine;

final class BackendAuthStoreTest {
    private static final Bytes OPEN = Bytes.of((byte) 0);

    private final Simulation simulation = new Simulation(7);
    private final Backend backend = new BufferedBackendFactory()
            .open(
                    new MemoryEngine().open(new StoreOptions(Path.of("nowhere"), 1 << 20, false)),
                    false,
                    BackendOptions.DEFAULT,
                    new InlineEventLoop());
    private AuthStore store = open("simple");
    private long index;

    private AuthStore open(String tokens) {
        return open(tokens, backend);
    }

    private AuthStore open(String tokens, Backend from) {
        return new BackendAuthStoreFactory()
                .with(() -> List.of(new SimpleTokenProvider()))
                .open(from, new AuthOptions(tokens, Duration.ofMinutes(5), 4), simulation.newEnvironment("auth"));
    }

    private @Nullable ErrorCode apply(AuthCommand command) {
        return store.apply(command, ++index);
    }

    private void addUser(String name, String... roles) {
        assertThat(apply(new AuthCommand.UserAdd(name, false, store.hash(name + "'s"))))
                .isNull();
        for (var role : roles) {
            assertThat(apply(new AuthCommand.UserGrantRole(name, role))).isNull();
        }
    }

    private void grant(String role, int type, String key, Bytes end) {
        var permission = new KeyPermission(type, new KeyRange(Bytes.utf8(key), end));
        assertThat(apply(new AuthCommand.RoleGrantPermission(role, permission))).isNull();
    }

    /** Adds a user who may read [a, m), write [k, z) and do both with "x", and enables authentication. */
    private Caller alice() {
        apply(new AuthCommand.RoleAdd("mixed"));
        grant("mixed", KeyPermission.READ, "a", Bytes.utf8("m"));
        grant("mixed", KeyPermission.WRITE, "k", Bytes.utf8("z"));
        grant("mixed", KeyPermission.READ_WRITE, "x", Bytes.EMPTY);
        addUser("alice", "mixed");
        addUser("root", "root");
        assertThat(apply(new AuthCommand.Enable())).isNull();
        return Caller.user("alice", store.revision(), "");
    }

    private static KeyRange range(String key, String end) {
        return new KeyRange(Bytes.utf8(key), Bytes.utf8(end));
    }

    @Test
    void permitsWhatTheRolesOfAUserPermit() {
        var alice = alice();
        assertThat(store.checkRead(alice, range("a", ""))).isNull();
        assertThat(store.checkRead(alice, range("a", "m"))).isNull();
        assertThat(store.checkRead(alice, range("x", ""))).isNull();
        assertThat(store.checkRead(alice, range("a", "m1"))).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(store.checkRead(alice, new KeyRange(Bytes.utf8("x"), OPEN))).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(store.checkWrite(alice, range("a", ""))).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(store.checkWrite(alice, range("k", "z"))).isNull();
        assertThat(store.checkRoot(alice)).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(store.checkUser(alice)).isNull();
    }

    @Test
    void aPermissionOfAnUnknownTypePermitsNothing() {
        apply(new AuthCommand.RoleAdd("mixed"));
        grant("mixed", 7, "zz", Bytes.EMPTY);
        alice();
        var alice = Caller.user("alice", store.revision(), "");

        assertThat(store.checkRead(alice, range("zz", ""))).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(store.checkWrite(alice, range("zz", ""))).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void refusesEverybodyElse() {
        var key = range("a", "");
        assertThat(store.checkRead(Caller.unknown(), key)).as("while disabled").isNull();
        var alice = alice();
        var root = Caller.user("root", store.revision(), "");
        assertThat(store.checkRead(Caller.unknown(), key)).isEqualTo(ErrorCode.USER_EMPTY);
        assertThat(store.checkUser(Caller.unknown())).isEqualTo(ErrorCode.USER_EMPTY);
        assertThat(store.checkRead(Caller.rejected(), key)).isEqualTo(ErrorCode.INVALID_AUTH_TOKEN);
        assertThat(store.checkRoot(Caller.rejected())).isEqualTo(ErrorCode.INVALID_AUTH_TOKEN);
        assertThat(store.checkRead(Caller.user("eve", store.revision(), ""), key))
                .isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(store.checkRoot(Caller.user("eve", 1, ""))).isEqualTo(ErrorCode.USER_NOT_FOUND);
        assertThat(store.checkWrite(root, new KeyRange(OPEN, OPEN))).isNull();
        assertThat(store.checkRoot(Caller.process())).isNull();
        addUser("bob");
        assertThat(store.checkRead(alice, key)).isEqualTo(ErrorCode.AUTH_OLD_REVISION);
        assertThat(store.checkRead(alice.lasting(), key)).isNull();
    }

    /** A member that was far behind reads its users again while it serves clients. */
    @Test
    void permitsTheSameWhileItReadsTheUsersAgain() {
        var alice = alice();
        var reads = new ArrayList<Runnable>();
        store = open("simple", (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (it, method, arguments) -> {
                    reads.forEach(Runnable::run);
                    return method.invoke(backend, arguments);
                }));
        var refusals = new ArrayList<Optional<ErrorCode>>();
        reads.add(() -> refusals.add(Optional.ofNullable(store.checkRead(alice, range("a", "")))));

        store.restore();

        assertThat(refusals).containsExactly(Optional.empty());
        assertThat(store.checkRead(alice, range("a", ""))).isNull();
    }

    @Test
    void aSnapshotEndsOnlyTheLoginsWhosePasswordItChanges() {
        List.of("root", "alice", "bob").forEach(this::addUser);
        assertThat(apply(new AuthCommand.UserGrantRole("root", "root"))).isNull();
        assertThat(apply(new AuthCommand.Enable())).isNull();
        long before = store.revision();
        var change = new AuthCommand.UserChangePassword("bob", store.hash("new"));
        assertThat(open("simple").apply(change, ++index)).isNull();

        store.restore();

        assertThat(store.checkLogin(Caller.user("alice", before, "token"))).isNull();
        assertThat(store.checkLogin(Caller.user("bob", before, "token"))).isEqualTo(ErrorCode.AUTH_OLD_REVISION);
    }

    @Test
    void aLogoutHoldsAlthoughTheLoginIsAppliedLater() {
        addUser("root");
        assertThat(apply(new AuthCommand.UserGrantRole("root", "root"))).isNull();
        assertThat(apply(new AuthCommand.Enable())).isNull();
        var token = store.issue("root", "seed", index + 1);

        assertThat(store.logOut(token)).isTrue();
        assertThat(apply(new AuthCommand.Authenticate("root", "seed"))).isNull();

        assertThat(userOf(token)).isEmpty();
    }

    @Test
    void refusesNamesThatTheDatabaseCannotHold() {
        var longest = "ü".repeat(16_384);
        assertThat(apply(new AuthCommand.UserAdd(longest, true, ""))).isNull();
        assertThat(apply(new AuthCommand.RoleAdd(longest))).isNull();
        assertThat(apply(new AuthCommand.UserAdd(longest + "u", true, ""))).isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
        assertThat(apply(new AuthCommand.RoleAdd(longest + "u"))).isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
    }

    @Test
    void followsTheRulesOfEtcd() {
        assertThat(apply(new AuthCommand.Enable())).isEqualTo(ErrorCode.ROOT_USER_NOT_FOUND);
        addUser("root");
        assertThat(apply(new AuthCommand.Enable())).isEqualTo(ErrorCode.ROOT_ROLE_NOT_GRANTED);
        assertThat(apply(new AuthCommand.UserAdd("", true, ""))).isEqualTo(ErrorCode.USER_EMPTY);
        assertThat(apply(new AuthCommand.UserAdd("root", true, ""))).isEqualTo(ErrorCode.USER_EXISTS);
        assertThat(apply(new AuthCommand.UserAdd("x", false, "*"))).isEqualTo(ErrorCode.NO_PASSWORD_USER);
        assertThat(apply(new AuthCommand.UserDelete("x"))).isEqualTo(ErrorCode.USER_NOT_FOUND);
        assertThat(apply(new AuthCommand.UserGrantRole("root", "x"))).isEqualTo(ErrorCode.ROLE_NOT_FOUND);
        assertThat(apply(new AuthCommand.UserRevokeRole("root", "x"))).isEqualTo(ErrorCode.ROLE_NOT_GRANTED);
        assertThat(apply(new AuthCommand.RoleAdd(""))).isEqualTo(ErrorCode.ROLE_EMPTY);
        assertThat(apply(new AuthCommand.RoleDelete("x"))).isEqualTo(ErrorCode.ROLE_NOT_FOUND);
        assertThat(apply(new AuthCommand.RoleGrantPermission("x", null))).isEqualTo(ErrorCode.PERMISSION_NOT_GIVEN);
        assertThat(apply(new AuthCommand.RoleGrantPermission("x", new KeyPermission(0, range("b", "a")))))
                .isEqualTo(ErrorCode.INVALID_AUTH_MANAGEMENT);
        assertThat(store.revision())
                .as("nothing has changed since the first user")
                .isEqualTo(2);

        assertThat(apply(new AuthCommand.UserGrantRole("root", "root"))).isNull();
        assertThat(apply(new AuthCommand.UserGrantRole("root", "root"))).isNull();
        assertThat(store.revision()).as("the second grant changes nothing").isEqualTo(3);
        assertThat(apply(new AuthCommand.Enable())).isNull();
        assertThat(store.revision()).isEqualTo(3);
        assertThat(apply(new AuthCommand.UserDelete("root"))).isEqualTo(ErrorCode.INVALID_AUTH_MANAGEMENT);
        assertThat(apply(new AuthCommand.UserRevokeRole("root", "root"))).isEqualTo(ErrorCode.INVALID_AUTH_MANAGEMENT);
        assertThat(apply(new AuthCommand.RoleDelete("root"))).isEqualTo(ErrorCode.INVALID_AUTH_MANAGEMENT);
        assertThat(apply(new AuthCommand.Disable())).isNull();
        assertThat(apply(new AuthCommand.Disable())).isNull();
        assertThat(store.revision()).isEqualTo(4);
    }

    @Test
    void takesADeletedRoleFromAllUsers() {
        alice();
        assertThat(store.rolesOf("alice")).contains(List.of("mixed"));
        assertThat(apply(new AuthCommand.RoleDelete("mixed"))).isNull();
        assertThat(store.rolesOf("alice")).contains(List.of());
        assertThat(store.permissionsOf("mixed")).isEmpty();
        assertThat(store.checkRead(Caller.user("alice", store.revision(), ""), range("a", "")))
                .isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void revokesOnlyThePermissionForExactlyTheseKeys() {
        alice();
        assertThat(apply(new AuthCommand.RoleRevokePermission("mixed", range("a", "l"))))
                .isEqualTo(ErrorCode.PERMISSION_NOT_GRANTED);
        assertThat(apply(new AuthCommand.RoleRevokePermission("mixed", range("a", "m"))))
                .isNull();
        var alice = Caller.user("alice", store.revision(), "");
        assertThat(store.checkRead(alice, range("a", ""))).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(store.permissionsOf("mixed").orElseThrow()).hasSize(2);
    }

    @Test
    void hasTheSameUsersAfterARestart() {
        var alice = alice();
        var before = store.revision();
        store = open("simple");
        assertThat(store.isEnabled()).isTrue();
        assertThat(store.revision()).isEqualTo(before);
        assertThat(store.users()).containsExactly("alice", "root");
        assertThat(store.roles()).containsExactly("mixed");
        assertThat(store.checkRead(alice, range("a", "m"))).isNull();
        assertThat(store.checkPassword("alice", "alice's")).isNull();
    }

    @Test
    void checksPasswords() {
        assertThat(store.checkPassword("alice", "alice's")).isEqualTo(ErrorCode.AUTH_NOT_ENABLED);
        alice();
        apply(new AuthCommand.UserAdd("machine", true, ""));
        assertThat(store.checkPassword("alice", "alice's")).isNull();
        assertThat(store.checkPassword("alice", "other")).isEqualTo(ErrorCode.AUTH_FAILED);
        assertThat(store.checkPassword("bob", "bob's")).isEqualTo(ErrorCode.AUTH_FAILED);
        assertThat(store.checkPassword("machine", "")).isEqualTo(ErrorCode.AUTH_FAILED);
        apply(new AuthCommand.UserChangePassword("alice", store.hash("new")));
        assertThat(store.checkPassword("alice", "alice's")).isEqualTo(ErrorCode.AUTH_FAILED);
        assertThat(store.checkPassword("alice", "new")).isNull();
    }

    private String logIn(String name) {
        var seed = store.newSeed();
        assertThat(apply(new AuthCommand.Authenticate(name, seed))).isNull();
        return store.issue(name, seed, index);
    }

    private Optional<String> userOf(String token) {
        var caller = store.identify(token, "");
        return caller.kind() == Caller.Kind.USER ? Optional.of(caller.username()) : Optional.empty();
    }

    @Test
    void identifiesUsersByTheirTokens() {
        alice();
        var token = logIn("alice");
        assertThat(token).matches("[A-Za-z]{16}\\." + (index - 1));
        assertThat(userOf(token)).contains("alice");
        assertThat(store.knows(token)).isTrue();
        assertThat(store.knows(token + "1")).isFalse();
        assertThat(store.identify(token + "1", "bob").kind()).isEqualTo(Caller.Kind.REJECTED);
        assertThat(store.identify("", "bob")).isEqualTo(Caller.user("bob", store.revision(), ""));
        assertThat(store.identify("", "").kind()).isEqualTo(Caller.Kind.UNKNOWN);
    }

    @Test
    void aFloodOfLoginsEndsOnlyIdleTokensOfTheSameUser() {
        alice();
        addUser("eve");
        var others = Stream.generate(() -> logIn("alice")).limit(1000).toList();
        var used = logIn("eve");
        var flood = new ArrayList<String>();
        for (int i = 0; i < 70_000; i++) {
            flood.add(logIn("eve"));
            if (i % 1000 == 0) {
                simulation.runFor(Duration.ofMillis(1));
                assertThat(userOf(used)).contains("eve");
            }
            assertThat(store.knows(flood.get(i))).isTrue();
        }

        assertThat(flood.stream().filter(store::knows).count()).isBetween(40_000L, 50_000L);
        assertThat(others).allMatch(token -> userOf(token).isPresent());
        assertThat(userOf(logIn("root"))).contains("root");
    }

    @Test
    void theTokensOfAUserShareItsName() {
        alice();
        var first = logIn(Bytes.utf8("alice").toStringUtf8());
        var second = logIn(Bytes.utf8("alice").toStringUtf8());

        assertThat(userOf(first).orElseThrow()).isSameAs(userOf(second).orElseThrow());
    }

    @Test
    void endsLoginsWithTheirUsersAndPasswords() {
        alice();
        var alice = logIn("alice");
        var root = logIn("root");
        apply(new AuthCommand.UserChangePassword("alice", store.hash("new")));
        assertThat(userOf(alice)).isEmpty();
        assertThat(userOf(root)).contains("root");
        var again = logIn("alice");
        apply(new AuthCommand.UserDelete("alice"));
        assertThat(userOf(again)).isEmpty();
        apply(new AuthCommand.Disable());
        apply(new AuthCommand.Enable());
        assertThat(userOf(root)).isEmpty();
    }

    @Test
    void endsLoginsThatAreNotUsed() {
        alice();
        var used = logIn("alice");
        var unused = logIn("alice");
        for (int i = 0; i < 3; i++) {
            simulation.runFor(Duration.ofSeconds(200));
            assertThat(userOf(used)).contains("alice");
        }
        assertThat(userOf(unused)).isEmpty();
    }

    @Test
    void refusesLoginsWithoutTheSelectedKindOfToken() {
        alice();
        store = open("other,a=b");
        assertThat(store.checkPassword("alice", "alice's")).isEqualTo(ErrorCode.TOKENS_MISSING);
        assertThat(store.identify("x", "").kind()).isEqualTo(Caller.Kind.REJECTED);
    }

    @Test
    void aSnapshotEndsTheLoginsThatItsEntriesWouldHaveEnded() {
        alice();
        var hash = store.hash("new");
        List<List<AuthCommand>> missed = List.of(
                List.of(new AuthCommand.UserChangePassword("alice", hash)),
                List.of(new AuthCommand.UserDelete("alice"), new AuthCommand.UserAdd("alice", false, hash)),
                List.of(new AuthCommand.Disable(), new AuthCommand.Enable()));
        for (var commands : missed) {
            var token = logIn("alice");
            store.restore();
            assertThat(userOf(token)).as("without a change").contains("alice");

            var leader = open("simple");
            commands.forEach(
                    command -> assertThat(leader.apply(command, ++index)).isNull());
            store.restore();
            assertThat(userOf(token)).as("after %s", commands).isEmpty();
        }
    }
}
