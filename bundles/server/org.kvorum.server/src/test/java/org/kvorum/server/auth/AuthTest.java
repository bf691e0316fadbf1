// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.server.LocalCluster.await;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.put;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.Compare;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyPermission;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.itests.support.Await;
import org.kvorum.server.LocalCluster;

/** Users, permissions and logins in a cluster of real members. Alice may read and write [a, b). */
final class AuthTest {
    private static final Bytes OPEN = Bytes.of((byte) 0);

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    @BeforeEach
    void open() {
        cluster = new LocalCluster(directory);
    }

    @AfterEach
    void end() {
        cluster.close();
    }

    private void begin(String... members) throws Exception {
        cluster.found(members);
        var leader = cluster.leader();
        put(leader, "a1", "x");
        put(leader, "b1", "x");
        change(leader, new AuthCommand.RoleAdd("a"));
        var keys = new KeyRange(Bytes.utf8("a"), Bytes.utf8("b"));
        change(leader, new AuthCommand.RoleGrantPermission("a", new KeyPermission(KeyPermission.READ_WRITE, keys)));
        addUser(leader, "alice", "a");
        addUser(leader, "root", AuthStore.ROOT);
        change(leader, new AuthCommand.Enable());
    }

    private static void addUser(KvorumMember member, String name, String role) throws Exception {
        get(member.users()
                .proposeWithPassword(name, hash -> new AuthCommand.UserAdd(name, false, hash), Caller.process()));
        change(member, new AuthCommand.UserGrantRole(name, role));
    }

    private static void change(KvorumMember member, AuthCommand command) throws Exception {
        get(propose(member, command, Caller.process()));
    }

    private static CompletableFuture<?> propose(KvorumMember member, Command command, Caller caller) {
        return member.propose(command, caller);
    }

    private static Caller logIn(KvorumMember member, String name) throws Exception {
        return member.users().auth().identify(get(member.users().authenticate(name, name, Caller.process())), "");
    }

    private static void assertRefused(ErrorCode error, CompletableFuture<?> response) {
        assertThatThrownBy(response::get)
                .hasCauseInstanceOf(RequestException.class)
                .cause()
                .isInstanceOfSatisfying(
                        RequestException.class,
                        refusal -> assertThat(refusal.error()).isEqualTo(error));
    }

    private static PutRequest write(String key, long lease, boolean previous) {
        return new PutRequest(Bytes.utf8(key), Bytes.utf8("y"), lease, previous, false, false);
    }

    private static RangeRequest read(String key, String end) {
        return RangeRequest.of(Bytes.utf8(key), Bytes.utf8(end));
    }

    @Test
    void aUserReachesOnlyItsKeys() throws Exception {
        begin("m");
        var member = cluster.member("m");
        var alice = logIn(member, "alice");
        get(propose(member, write("a2", 0, true), alice));
        get(member.keys().range(read("a", "b"), alice));

        assertRefused(ErrorCode.PERMISSION_DENIED, propose(member, write("b1", 0, false), alice));
        assertRefused(ErrorCode.PERMISSION_DENIED, member.keys().range(read("b1", ""), alice));
        assertRefused(ErrorCode.PERMISSION_DENIED, member.keys().range(RangeRequest.of(Bytes.utf8("a"), OPEN), alice));
        assertRefused(
                ErrorCode.PERMISSION_DENIED,
                propose(member, new DeleteRangeRequest(Bytes.utf8("a"), OPEN, false), alice));
        assertRefused(ErrorCode.PERMISSION_DENIED, propose(member, new AuthCommand.UserDelete("alice"), alice));
        assertRefused(ErrorCode.USER_EMPTY, propose(member, write("a1", 0, false), Caller.unknown()));
        assertRefused(ErrorCode.USER_EMPTY, member.keys().range(read("a1", ""), Caller.unknown()));
        assertRefused(ErrorCode.INVALID_AUTH_TOKEN, propose(member, write("a1", 0, false), Caller.rejected()));
        assertThat(LocalCluster.keys(member)).isEqualTo(3);
    }

    /** An etcd in the same cluster would end when it applies them. */
    @Test
    void namesThatTheDatabaseCannotHoldAreNotProposed() throws Exception {
        cluster.found("m");
        var member = cluster.member("m");
        var name = "x".repeat(32_769);
        assertRefused(
                ErrorCode.REQUEST_TOO_LARGE,
                propose(member, new AuthCommand.UserAdd(name, true, ""), Caller.process()));
        assertRefused(ErrorCode.REQUEST_TOO_LARGE, propose(member, new AuthCommand.RoleAdd(name), Caller.process()));
        assertThat(get(member.diagnostics().raftLog(1, 1000, Caller.process())))
                .allMatch(entry -> entry.data().length() < name.length());
    }

    @Test
    void aTransactionNeedsThePermissionsOfBothBranchesAndOfItsConditions() throws Exception {
        begin("m");
        var member = cluster.member("m");
        var alice = logIn(member, "alice");
        var allowed = new RequestOp.Put(write("a1", 0, false));
        var forbidden = new RequestOp.Range(read("b1", ""));
        var condition = Compare.number(Bytes.utf8("b1"), Compare.VERSION, Compare.EQUAL, 0);

        get(txn(member, new TxnRequest(List.of(), List.of(allowed), List.of()), alice));
        for (var refused : List.of(
                new TxnRequest(List.of(), List.of(allowed), List.of(forbidden)),
                new TxnRequest(List.of(condition), List.of(allowed), List.of()),
                new TxnRequest(
                        List.of(),
                        List.of(new RequestOp.Txn(new TxnRequest(List.of(), List.of(forbidden), List.of()))),
                        List.of()),
                new TxnRequest(List.of(), List.of(forbidden), List.of()))) {
            assertRefused(ErrorCode.PERMISSION_DENIED, txn(member, refused, alice));
        }
    }

    private static CompletableFuture<?> txn(KvorumMember member, TxnRequest request, Caller caller) {
        return member.keys().txn(request, caller);
    }

    @Test
    void aLeaseBelongsToThoseWhoMayWriteItsKeys() throws Exception {
        begin("m");
        var member = cluster.member("m");
        var alice = logIn(member, "alice");
        for (long lease : List.of(1L, 2L)) {
            get(propose(member, new LeaseGrantRequest(600, lease), alice));
        }
        get(propose(member, write("a1", 1, false), alice));
        get(propose(member, write("b1", 2, false), Caller.process()));

        assertThat(get(member.leases().renewLease(1, alice))).isEqualTo(600);
        assertThat(get(member.leases().leaseTimeToLive(1, true, alice)).keys()).hasSize(1);
        assertRefused(ErrorCode.PERMISSION_DENIED, member.leases().renewLease(2, alice));
        assertRefused(ErrorCode.PERMISSION_DENIED, member.leases().leaseTimeToLive(2, true, alice));
        assertRefused(ErrorCode.PERMISSION_DENIED, member.leases().leaseIds(alice));
        assertRefused(ErrorCode.PERMISSION_DENIED, propose(member, write("a1", 2, false), alice));
        assertRefused(ErrorCode.PERMISSION_DENIED, propose(member, new LeaseRevokeRequest(2), alice));
        assertRefused(ErrorCode.USER_EMPTY, member.leases().renewLease(1, Caller.unknown()));
        get(propose(member, new LeaseRevokeRequest(1), alice));
        assertThat(get(member.leases().leaseIds(logIn(member, "root")))).containsExactly(2L);
    }

    @Test
    @Tag("full")
    void aLeaseExpiresWhileAuthenticationIsEnabled() throws Exception {
        begin("m");
        var member = cluster.member("m");
        // On a busy machine, the lease can expire before the put.
        Await.every(1).ignoring(AuthTest::isLeaseNotFound).until(() -> {
            get(propose(member, new LeaseGrantRequest(2, 5), Caller.process()));
            get(propose(member, write("a9", 5, false), Caller.process()));
            return true;
        });
        LocalCluster.awaitKeys(member, 2);
        await(() -> member.leases().lessor().leases().isEmpty());
    }

    private static boolean isLeaseNotFound(Throwable failure) {
        return failure.getCause() instanceof RequestException refusal && refusal.error() == ErrorCode.LEASE_NOT_FOUND;
    }

    @Test
    void aWatchEndsWithThePermission() throws Exception {
        begin("m");
        var member = cluster.member("m");
        var messages = new CopyOnWriteArrayList<WatchMessage>();
        var stream = member.keys().watches().open(new WatchSink() {
            @Override
            public boolean isReady(long bytes) {
                return true;
            }

            @Override
            public void send(WatchMessage message) {
                messages.add(message);
            }
        });
        var alice = logIn(member, "alice");
        stream.create(WatchCreate.of(new KeyRange(Bytes.utf8("a"), OPEN), 0, alice));
        stream.create(WatchCreate.of(KeyRange.prefix(Bytes.utf8("a")), 0, alice));
        await(() -> messages.size() == 2);
        assertThat(messages.get(0).canceled()).isTrue();
        assertThat(messages.get(0).cancelReason())
                .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
        assertThat(messages.get(1).canceled()).isFalse();

        change(member, new AuthCommand.UserAdd("bob", true, ""));
        put(member, "a1", "seen");
        await(() -> messages.size() == 3);
        assertThat(messages.get(2).events()).hasSize(1);

        for (int i = 0; i < 20; i++) {
            // Do not wait: the next change is often applied in the same batch.
            var unused = propose(member, write("a1", 0, false), Caller.process());
        }
        var deleted = propose(member, new AuthCommand.UserDelete("alice"), Caller.process());
        for (int i = 0; i < 20; i++) {
            var unused = propose(member, write("a1", 0, false), Caller.process());
        }
        get(deleted);
        put(member, "a1", "hidden");
        await(() -> messages.get(messages.size() - 1).canceled());
        long seen =
                messages.stream().mapToLong(message -> message.events().size()).sum();
        assertThat(seen).isBetween(1L, 21L);
        stream.close();
    }

    @Test
    void aWatchEndsWithItsLoginAndNoOther() throws Exception {
        begin("m");
        var member = cluster.member("m");
        var leaving = logIn(member, "alice");
        var certificate = Caller.user("alice", member.users().auth().revision(), "");
        var news = new CopyOnWriteArrayList<String>();
        var streams = new ArrayList<WatchStream>();
        for (var caller : List.of(leaving, logIn(member, "alice"), logIn(member, "root"), certificate)) {
            int number = streams.size();
            var stream = member.keys().watches().open(new WatchSink() {
                @Override
                public boolean isReady(long bytes) {
                    return true;
                }

                @Override
                public void send(WatchMessage message) {
                    news.add(number + " events: " + message.events().size());
                }

                @Override
                public void failed(RpcException reason) {
                    news.add(number + " " + reason.code());
                }
            });
            streams.add(stream);
            stream.create(WatchCreate.of(KeyRange.prefix(Bytes.utf8("a")), 0, caller));
        }
        await(() -> news.size() == 4);

        assertThat(member.users().logOut(leaving.token())).isTrue();
        assertThat(member.users().auth().identify(leaving.token(), "")).isEqualTo(Caller.rejected());
        await(() -> news.size() == 6);
        change(member, new AuthCommand.UserChangePassword("alice", ""));
        put(member, "a1", "later");
        await(() -> news.size() == 10);

        // The messages without events tell the clients where to resume.
        assertThat(news.subList(4, 10))
                .containsExactlyInAnyOrder(
                        "0 events: 0", "0 UNAVAILABLE", "1 events: 0", "1 UNAVAILABLE", "2 events: 1", "3 events: 1");
        streams.forEach(WatchStream::close);
    }

    @Test
    @Tag("full")
    void allMembersKnowUsersAndTokens() throws Exception {
        begin("a", "b", "c");
        var leader = cluster.leader();
        var follower = cluster.follower();
        var token = get(follower.users().authenticate("alice", "alice", Caller.process()));
        get(leader.linearizableRead());
        var alice = leader.users().auth().identify(token, "");
        assertThat(alice.username()).isEqualTo("alice");
        get(propose(follower, write("a5", 0, false), alice));
        assertRefused(ErrorCode.PERMISSION_DENIED, propose(follower, write("b5", 0, false), alice));
        assertRefused(ErrorCode.AUTH_FAILED, follower.users().authenticate("alice", "bob", Caller.process()));
        await(() -> cluster.members().stream()
                        .map(member -> member.users().auth().revision())
                        .distinct()
                        .count()
                == 1);

        get(leader.users()
                .proposeWithPassword(
                        "new", hash -> new AuthCommand.UserChangePassword("alice", hash), Caller.process()));
        get(follower.linearizableRead());
        assertThat(follower.users().auth().identify(token, "").kind()).isEqualTo(Caller.Kind.REJECTED);
        assertRefused(ErrorCode.INVALID_AUTH_TOKEN, propose(follower, write("a5", 0, false), alice));
        get(follower.users().authenticate("alice", "new", Caller.process()));
    }

    @Test
    void aMemberHasTheSameUsersAfterARestart() throws Exception {
        begin("a", "b", "c");
        var stopped = cluster.follower();
        var name = List.of("a", "b", "c").stream()
                .filter(each -> cluster.member(each).memberId() == stopped.memberId())
                .findFirst()
                .orElseThrow();
        cluster.stop(name);
        change(cluster.leader(), new AuthCommand.UserDelete("alice"));
        var again = cluster.restart(name);
        await(() -> again.users().auth().users().equals(List.of("root")));
        assertThat(again.users().auth().isEnabled()).isTrue();
    }

    /** Starts a member, and blocks the thread of its logins until the result is completed. */
    private CompletableFuture<Void> beginWithBlockedLogins() throws Exception {
        cluster.with("bcrypt-cost", "4");
        begin("m");
        var blocked = new CompletableFuture<Void>();
        var release = new CompletableFuture<Void>();
        var test = Thread.currentThread();
        while (!blocked.isDone()) {
            // The action runs on this thread instead if the login has failed already.
            var ended = login("nobody", Caller.process()).whenComplete((token, failure) -> {
                if (!Thread.currentThread().equals(test)) {
                    blocked.complete(null);
                    release.join();
                }
            });
            await(() -> ended.isDone() || blocked.isDone());
        }
        return release;
    }

    private CompletableFuture<String> login(String name, Caller caller) {
        return cluster.member("m").users().authenticate(name, name, caller);
    }

    @Test
    void thousandsOfLoginsWait() throws Exception {
        var release = beginWithBlockedLogins();
        var logins = Stream.generate(() -> login("alice", Caller.process()))
                .limit(400)
                .toList();
        var flood = Stream.generate(() -> login("nobody", Caller.process()))
                .limit(4000)
                .toList();
        try {
            await(() -> flood.stream().filter(CompletableFuture::isDone).count() >= 4400 - 4096);
        } finally {
            release.complete(null);
        }

        for (var login : logins) {
            assertThat(get(login)).isNotEmpty();
        }
        assertThat(flood.stream()
                        .map(login -> login.exceptionally(Throwable::getMessage).join()))
                .filteredOn(error -> error.contains("too many requests"))
                .hasSize(4400 - 4096);
    }

    /** The connections count the memory of such a login for a limited time only. */
    @Test
    void aLoginLeavesTheQueueWhenItsClientHasLeft() throws Exception {
        var release = beginWithBlockedLogins();
        var call = new ClientCall(ApiMethod.AUTHENTICATE.path(), false, "", () -> "");
        var first = login("nobody", Caller.process());
        var abandoned = login("nobody", Caller.process().in(call));
        var droppedEarlier = first.handle((token, failure) -> abandoned.isDone());
        call.cancel();
        try {
            get(cluster.member("m").linearizableRead());
        } finally {
            release.complete(null);
        }

        assertRefused(ErrorCode.REQUEST_CANCELED, abandoned);
        assertThat(get(droppedEarlier)).isTrue();
    }

    @Test
    void refusesInvalidPasswordsAndTokensOptions() throws Exception {
        begin("m");
        var member = cluster.member("m");
        assertRefused(
                ErrorCode.PASSWORD_TOO_LONG,
                member.users()
                        .proposeWithPassword(
                                "0".repeat(73),
                                hash -> new AuthCommand.UserAdd("long", false, hash),
                                Caller.process()));
        assertRefused(ErrorCode.AUTH_FAILED, member.users().authenticate("nobody", "", Caller.process()));
    }
}
