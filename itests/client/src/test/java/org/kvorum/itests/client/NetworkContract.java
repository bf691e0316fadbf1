// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.AuthAdmin;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.net.Balancer;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.Dialer;
import org.kvorum.client.recipe.CompareAndSet;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.Registration;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.itests.support.Internals;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.itests.support.Relay;
import org.kvorum.tls.TestCertificates;
import org.kvorum.tls.TlsFiles;

/** What the client does over a network that fails, with users and with TLS. */
abstract class NetworkContract extends ClientContract {
    private static final Duration SHORT = Duration.ofSeconds(1);

    @Override
    Client connect() {
        return patient(server.url()).connect();
    }

    private static KvorumClient.Builder patient(String... endpoints) {
        return KvorumClient.builder().endpoints(endpoints).timeout(Duration.ofMinutes(2));
    }

    /** Returns why a client cannot connect. A busy machine may need several attempts to find that out. */
    private static String problem(KvorumClient.Builder builder) {
        try (var unlucky = builder.timeout(Duration.ofMillis(300)).connect()) {
            while (true) {
                var error = failure(unlucky.keyValue().put("k", "v"));
                assertThat(error.code()).isEqualTo(ErrorCode.UNREACHABLE);
                assertThat(error.isIndeterminate()).isFalse();
                if (!error.getMessage().contains("no response yet")) {
                    return error.getMessage();
                }
            }
        }
    }

    @Test
    void aWriteWithALostAnswerIsUnknownAndNotRepeated() throws Exception {
        try (var relay = new Relay(server.url());
                var far = patient(relay.url()).connect()) {
            far.keyValue().get(p).join();
            relay.loseAnswers();
            var write = far.keyValue().put(p + "k", "v");
            var read = far.keyValue().txn(Txn.when().then(Get.key(p + "k")));
            await(() -> count(p) == 1);
            relay.cut();
            var later = failure(write);
            var unsent = far.keyValue().put(p + "later", "v");
            relay.heal();

            assertThat(later.code()).isEqualTo(ErrorCode.CONNECTION_LOST);
            assertThat(later.isIndeterminate()).isTrue();
            read.get();
            unsent.get();
            assertThat(kv.get(Get.prefix(p)).join().entries())
                    .extracting(KvEntry::version)
                    .containsExactly(1L, 1L);
        }
    }

    @Test
    void aLockWithALostAnswerIsStillTaken() throws Exception {
        try (var relay = new Relay(server.url());
                var far = patient(relay.url()).connect()) {
            var lease = far.leases().hold(TTL).join();
            relay.loseAnswers();
            var lock = far.locks().lock(LockRequest.of(p + "l").lease(lease));
            await(() -> count(p) == 1);
            relay.cut();
            relay.heal();
            lock.get().release().join();
            assertThat(count(p)).isZero();
        }
    }

    @Test
    @Tag("full")
    void leavesAMemberThatIsSilent() throws Exception {
        try (var one = new Relay(server.url());
                var two = new Relay(server.url())) {
            two.cut();
            try (var far = patient(one.url(), two.url(), "127.0.0.1:1").connect()) {
                var lease = far.leases().hold(Duration.ofSeconds(12)).join();
                far.watch().watch(WatchRequest.prefix(p), heard).created().join();
                two.heal();
                one.loseAnswers();
                kv.put(p + "k", "v").join();

                // only a ping finds out that the watch is dead, and that takes longer than the lease lives
                heard.expect("k=v");
                assertThat(lease.lost()).isNotDone();
            }
        }
    }

    @Test
    void watchesAndCachesContinueAfterABreak() throws Exception {
        try (var relay = new Relay(server.url());
                var far = patient(relay.url()).connect()) {
            var changes = new Heard();
            PrefixCache.open(far, p, changes).join();
            far.watch().watch(WatchRequest.prefix(p), heard).created().join();
            relay.cut();
            kv.put(p + "a", "1").join();
            relay.heal();
            heard.expect("a=1");
            changes.expect("a=1");

            relay.cut();
            kv.delete(p + "a").join();
            kv.compact(kv.put(p + "b", "2").join().revision(), true).join();
            relay.heal();
            heard.expect("compacted 1", "b=2");
            changes.expect("a deleted was 1, b=2");
        }
    }

    @Test
    void aLeaseIsReportedLostAndARegistrationComesBack() throws Exception {
        try (var relay = new Relay(server.url());
                var far = patient(relay.url()).connect()) {
            var lock = far.locks()
                    .lock(LockRequest.of(p + "l").ttl(Duration.ofSeconds(4)))
                    .join();
            Registration.open(far, p + "me", "here", Duration.ofSeconds(4)).join();
            relay.cut();

            lock.lost().get();
            await(() -> count(p) == 0);
            relay.heal();
            await(() -> kv.get(p + "me").join().isPresent());
        }
    }

    @Test
    void aWatchEndsAtAnotherCluster(@TempDir Path directory) throws Exception {
        try (var other = new Server(isEtcd(), directory, "http://127.0.0.1:PORT");
                var relay = new Relay(server.url());
                var far = patient(relay.url()).connect()) {
            far.watch().watch(WatchRequest.prefix(p), heard).created().join();
            relay.leadTo(other.url());
            relay.cut();
            relay.heal();
            assertThat(heard.next()).contains("another cluster");
        }
    }

    @Test
    void hasMoreWatchesThanAConnectionMayHaveStreams(@TempDir Path directory) throws Exception {
        try (var narrow = new Server(isEtcd(), directory, "http://127.0.0.1:PORT", "max-concurrent-streams", 4);
                var far = patient(narrow.url()).connect()) {
            for (int i = 0; i < 10; i++) {
                far.watch().watch(WatchRequest.prefix(p), heard);
            }
            far.keyValue().put(p + "k", "v").join();
            heard.expect(Collections.nCopies(10, "k=v").toArray(String[]::new));
        }
    }

    @Test
    void aWatchEndsIfTheClusterHasGoneBack(@TempDir Path directory) throws Exception {
        try (var restored = new Server(isEtcd(), directory, "http://127.0.0.1:PORT");
                var far = patient(restored.url()).connect()) {
            far.keyValue().put(p + "k", "v").join();
            far.watch().watch(WatchRequest.prefix(p), heard).created().join();
            restored.loseData();
            assertThat(heard.next()).contains("decreased from 2 to 1");
        }
    }

    @Test
    void aWriteThatWasGivenUpIsNotSentLater() throws Exception {
        try (var relay = new Relay(server.url());
                var far = patient(relay.url()).connect()) {
            relay.cut();
            far.keyValue().put(p + "cancelled", "v").cancel(false);
            // As orTimeout does, but on this thread: a waiting thread can wake up before the call is canceled.
            far.keyValue().put(p + "late", "v").completeExceptionally(new TimeoutException());
            var wanted = far.keyValue().put(p + "wanted", "v");
            relay.heal();
            wanted.get();
            assertThat(count(p)).isEqualTo(1);
            assertThat(failure(far.keyValue().put(Bytes.utf8(p), Bytes.wrap(new byte[5 << 20])))
                            .code())
                    .isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
        }
    }

    @Test
    void learnsTheEndpointsFromTheCluster() throws Exception {
        try (var relay = new Relay(server.url());
                var far = patient(relay.url())
                        .syncEndpoints(Duration.ofMillis(50))
                        .timeout(SHORT)
                        .connect()) {
            await(() -> {
                relay.heal();
                LockSupport.parkNanos(300_000_000);
                relay.cut();
                return far.keyValue()
                        .get(p)
                        .handle((found, failure) -> failure == null)
                        .join();
            });
        }
    }

    @Test
    void closingReleasesALockThatWasJustClosed() {
        try (var other = connect();
                var lock = other.locks().lock(LockRequest.of(p + "l").ttl(TTL)).join()) {
            assertThat(lock.lost()).isNotDone();
        }
        assertThat(client.locks().lock(LockRequest.of(p + "l").ttl(TTL)).join().lost())
                .isNotDone();
        client.close();
        assertThat(failure(kv.put(p, "v")).code()).isEqualTo(ErrorCode.CLIENT_CLOSED);
        assertThat(failure(kv.put(p, "v")).isIndeterminate()).isFalse();
    }

    @Test
    void logsInAgainAfterARestart(@TempDir Path directory) throws Exception {
        try (var guarded = new Server(isEtcd(), directory, "http://127.0.0.1:PORT");
                var root = patient(guarded.url()).user("root", "secret").connect();
                var guesser = patient(guarded.url()).user("root", "guess").connect()) {
            root.keyValue().put(p + "k", "open").join();
            enableAuthentication(guarded);
            root.watch().watch(WatchRequest.prefix(p), heard);
            root.keyValue().put(p + "k", "1").join();
            heard.expect("k=1");
            assertThat(failure(guesser.keyValue().get(p)).code()).isEqualTo(ErrorCode.AUTH_FAILED);

            guarded.restart();
            root.keyValue().get(p).join();
            root.keyValue().put(p + "k", "2").join();
            heard.expect("k=2");

            // Enough watches for all streams, which then have an old token.
            var quiet = IntStream.range(0, 300)
                    .mapToObj(i -> root.watch().watch(WatchRequest.key(p + "quiet"), (revision, events) -> {}))
                    .toList();
            quiet.forEach(watching -> watching.created().join());
            root.keyValue().put("other", "").join();
            root.keyValue()
                    .compact(root.keyValue().put("other", "").join().revision(), true)
                    .join();

            // That ends all tokens.
            call(
                    guarded,
                    "secret",
                    ApiMethod.USER_CHANGE_PASSWORD,
                    new WireWriter(16).string(1, "root").string(2, "secret"));
            var later = new Heard();
            root.watch().watch(WatchRequest.prefix(p), later);
            root.keyValue().put(p + "k", "3").join();
            later.expect("k=3");
            assertThat(quiet).noneMatch(watching -> watching.ended().isDone());
        }
    }

    /** The oracle is the same watch of a user who may read all keys. */
    @Test
    void aWatchNeedsPermissionForTheKeysBetweenItsRanges(@TempDir Path directory) throws Exception {
        try (var guarded = new Server(isEtcd(), directory, "http://127.0.0.1:PORT");
                var root = patient(guarded.url()).user("root", "secret").connect();
                var user = patient(guarded.url()).user("user", "secret").connect()) {
            root.auth().addUser("user", "secret").join();
            root.auth().addRole("reader").join();
            root.auth().grantRole("user", "reader").join();
            for (var name : List.of("a", "c")) {
                root.auth()
                        .grantPermission("reader", AuthAdmin.Permission.prefix(AuthAdmin.Access.READ, p + name))
                        .join();
            }
            enableAuthentication(guarded);
            var request = WatchRequest.prefix(p + "a")
                    .and(KeyRange.prefix(Bytes.utf8(p + "c")))
                    .and(KeyRange.single(Bytes.utf8(p + "a1")));
            var denied = user.watch().watch(request, new Heard());
            assertThat(failure(denied.created()).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
            assertThat(failure(denied.created())).hasMessageContaining("use one watch for each range");
            root.auth()
                    .grantPermission("reader", AuthAdmin.Permission.prefix(AuthAdmin.Access.READ, p))
                    .join();

            var live = new Heard();
            root.watch().watch(request, heard).created().join();
            user.watch().watch(request, live).created().join();
            var random = new Random(1);
            for (int i = 0; i < 60; i++) {
                var value = "v" + i;
                var puts = Stream.of("a1", "a2", "b", "c1")
                        .filter(key -> random.nextInt(3) == 0)
                        .map(key -> Put.of(p + key, value));
                root.keyValue().txn(Txn.when().then(puts.toArray(Put[]::new))).join();
                if (i == 30) {
                    guarded.restart();
                    root.keyValue().get(p).join();
                }
            }
            long last = root.keyValue().put(p + "a", "end").join().revision();
            var replayed = new Heard();
            user.watch().watch(request.from(1), replayed);
            for (var next = ""; !next.equals("a=end"); ) {
                next = heard.next();
                live.expect(next);
                replayed.expect(next);
            }
            root.keyValue().compact(last, true).join();
            var late = new Heard();
            user.watch().watch(request.from(last - 2), late);
            late.expect("compacted 2", "a=end");
        }
    }

    private static void enableAuthentication(Server server) throws IOException {
        call(
                server,
                "",
                ApiMethod.USER_ADD,
                new WireWriter(16).string(1, "root").string(2, "secret"));
        call(
                server,
                "",
                ApiMethod.USER_GRANT_ROLE,
                new WireWriter(16).string(1, "root").string(2, "root"));
        call(server, "", ApiMethod.AUTH_ENABLE, new WireWriter(0));
    }

    /** As the calls of the proxy. */
    @Test
    void aCallWithoutRetriesMovesToAnotherConnection() throws Exception {
        try (var relay = new Relay(server.url());
                var scheduler = Scheduler.system();
                var balancer = new Balancer(
                        List.of(relay.url()), new Dialer(plain(), scheduler), Balancer.Policy.ROUND_ROBIN)) {
            relay.limitStreams(1);
            balancer.failFast();
            var rpc = new RpcClient(balancer, new Credentials("", "", ""), scheduler);
            var once = CallOptions.within(Duration.ZERO).once();
            var put = new WireWriter(16).string(1, p).toBytes();
            rpc.call(ApiMethod.PUT, put, once).get();

            var unfinished = rpc.open(ApiMethod.PUT, Map.of(), new Ignored());
            rpc.open(ApiMethod.WATCH, Map.of(), new Ignored());
            var queued = rpc.call(ApiMethod.PUT, put, once);
            unfinished.cancelled();

            queued.get();
            assertThat(client.keyValue().get(p).join().orElseThrow().version()).isEqualTo(2);
        }
    }

    private static final class Ignored implements ResponseStream {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Bytes response) {}

        @Override
        public void complete() {}

        @Override
        public void fail(RpcException error) {}
    }

    private static ConnectionOptions plain() throws IOException {
        return new ConnectionOptions(
                ConnectionOptions.tls(TlsFiles.NONE, "", false),
                false,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ZERO,
                false,
                1 << 20);
    }

    private static void call(Server server, String password, ApiMethod method, WireWriter request) throws IOException {
        var options = plain();
        try (var scheduler = Scheduler.system();
                var balancer = new Balancer(
                        List.of(server.url()), new Dialer(options, scheduler), Balancer.Policy.PICK_FIRST)) {
            new RpcClient(balancer, new Credentials(password.isEmpty() ? "" : "root", password, ""), scheduler)
                    .call(method, request.toBytes(), CallOptions.within(Duration.ZERO))
                    .join();
            assertThat(new Dialer(options, scheduler)
                            .page(server.url(), "/version", Duration.ZERO)
                            .body())
                    .contains("etcdserver");
        }
    }

    @Test
    void aTimedGetDoesNotSkipTheStageThatReleases() throws Exception {
        var working = new CompletableFuture<Void>();
        var work = new CompletableFuture<Void>();
        var chain = client.locks()
                .lock(LockRequest.of(p + "l").ttl(TTL))
                .thenCompose(lock -> {
                    working.complete(null);
                    return work.thenApply(done -> lock);
                })
                .thenAccept(HeldLock::close);
        working.get();
        assertThatThrownBy(() -> chain.get(1, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        work.complete(null);
        chain.get();
        await(() -> count(p) == 0);
    }

    @Test
    void aTimedGetAbandonsALockThatAChainHasRequested() throws Exception {
        var request = LockRequest.of(p + "l").ttl(TTL);
        try (var holder = client.sync().lock(request)) {
            var chain = kv.get(p).thenCompose(read -> client.locks().lock(request));
            await(() -> count(p) == 2);
            assertThatThrownBy(() -> chain.get(1, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            await(() -> count(p) == 1);
            assertThat(holder.isHeld()).isTrue();
        }
    }

    @Test
    void moreStagesThanThreadsCanWaitForChains() {
        var go = new CompletableFuture<Void>();
        var stages = IntStream.range(0, 100)
                .mapToObj(i -> kv.get(p)
                        .thenApplyAsync(
                                read -> {
                                    go.join();
                                    return CompareAndSet.update(kv, p + i, old -> "new")
                                            .join();
                                },
                                ClientRuntime.of(client).scheduler()))
                .toArray(CompletableFuture<?>[]::new);
        go.complete(null);
        CompletableFuture.allOf(stages).join();
    }

    @Test
    void aCacheReadsSmallerPagesIfLargeOnesFail() throws Exception {
        IntStream.range(0, 150).mapToObj(i -> kv.put(p + i, "v")).toList().forEach(CompletableFuture::join);
        var options = new ConnectionOptions(
                ConnectionOptions.tls(TlsFiles.NONE, "", false),
                false,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ZERO,
                false,
                4000);
        try (var limited = Internals.call(
                KvorumClient.class, patient(server.url()), "connect", new Dialer(options, Scheduler.system()))) {
            assertThat(PrefixCache.open(limited, p).get().entries()).hasSize(150);
        }
    }

    @Test
    @Needs(Program.ETCD)
    void logsInAgainAfterARestore(@TempDir Path directory) throws Exception {
        try (var guarded = new Server(isEtcd(), directory, "http://127.0.0.1:PORT");
                var relay = new Relay(guarded.url());
                var early = patient(guarded.url()).user("root", "secret").connect();
                var root = patient(relay.url()).user("root", "secret").connect()) {
            enableAuthentication(guarded);
            var snapshot = directory.resolve("snapshot.db");
            try (var out = Files.newOutputStream(snapshot)) {
                early.maintenance().snapshot(guarded.url(), out).join();
            }
            // The token gets a Raft index that the restored cluster does not reach.
            IntStream.range(0, 100)
                    .mapToObj(i -> early.keyValue().put(p, "v"))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(root.keyValue().get(p).join()).isPresent();

            try (var restored = Server.restored(isEtcd(), directory.resolve("restored"), snapshot)) {
                relay.leadTo(restored.url());
                relay.cut();
                relay.heal();
                assertThat(root.keyValue().get(p).get()).isEmpty();
            }
        }
    }

    @Test
    void saysWhyItCannotConnect() {
        assertThat(problem(patient("127.0.0.1:1"))).contains("dial tcp 127.0.0.1:1: connect: connection refused");
        assertThat(problem(patient(server.url().replace("http", "https"))))
                .containsAnyOf("must begin with http://", "check the scheme");
        assertThatThrownBy(() -> KvorumClient.connect("localhost")).hasMessageContaining("expected HOST:PORT");
        assertThatThrownBy(() ->
                        patient("localhost:1").trustedCa(Path.of("missing.pem")).connect())
                .hasMessageContaining("missing.pem");
    }

    @Test
    void usesTlsAndReloadsItsFiles(@TempDir Path directory) throws Exception {
        var authority = TestCertificates.authority(directory, "ca");
        var untrusted = TestCertificates.authority(directory, "other").issue("untrusted");
        var own = authority.issue("server", "127.0.0.1");
        var user = authority.issue("user");
        try (var secure = new Server(
                isEtcd(),
                directory,
                "https://127.0.0.1:PORT",
                "cert-file",
                own.certificateFile(),
                "key-file",
                own.keyFile(),
                "trusted-ca-file",
                authority.file(),
                "client-cert-auth",
                true)) {
            Supplier<KvorumClient.Builder> trusting =
                    () -> patient(secure.url()).trustedCa(authority.file());
            assertThat(problem(patient(secure.url().replace("https", "http")))).contains("must begin with https://");
            assertThat(problem(patient(secure.url()))).contains("valid certification path", "CA certificate");
            assertThat(problem(trusting.get().serverName("wrong"))).contains("valid for 127.0.0.1, not wrong");
            assertThat(problem(trusting.get())).contains("client certificate");

            try (var rotated = trusting.get()
                    .certificate(untrusted.certificateFile(), untrusted.keyFile())
                    .connect()) {
                var write = rotated.keyValue().put(Bytes.utf8("k"), Bytes.wrap(new byte[1_000_000]));
                Files.write(untrusted.certificateFile(), Files.readAllBytes(user.certificateFile()));
                Files.write(untrusted.keyFile(), Files.readAllBytes(user.keyFile()));
                write.get();
                assertThat(rotated.keyValue()
                                .get("k")
                                .join()
                                .orElseThrow()
                                .value()
                                .length())
                        .isEqualTo(1_000_000);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"unix", "unixs"})
    void usesUnixSockets(String scheme, @TempDir Path directory) {
        var authority = TestCertificates.authority(directory, "ca");
        var own = authority.issue("server", "localhost");
        var url = scheme + "://" + directory.resolve("s");
        try (var local = new Server(
                        isEtcd(), directory, url, "cert-file", own.certificateFile(), "key-file", own.keyFile());
                var near = patient(local.url()).trustedCa(authority.file()).connect()) {
            assertThat(near.keyValue().put("k", "v").join().revision()).isEqualTo(2);
        }
    }

    @Test
    @Needs(Program.ETCD)
    void sharesLocksAndElectionsWithEtcdctl() throws Exception {
        var lock = client.locks().lock(LockRequest.of(p + "l").ttl(TTL)).join();
        var election = new Election(client, p + "e");
        var locker = etcdctl("lock", p + "l");
        var candidate = etcdctl("elect", p + "e", "go");
        try {
            await(() -> count(p) == 3);
            assertThat(locker.getInputStream().available()).isZero();
            lock.release().join();
            assertThat(locker.inputReader().readLine()).startsWith(p + "l/");
            assertThat(client.locks()
                            .tryLock(LockRequest.of(p + "l").ttl(TTL), Duration.ZERO)
                            .join())
                    .isEmpty();

            var campaign = election.campaign("java", TTL);
            assertThat(election.leader().join().map(KvEntry::text)).contains("go");
            assertThat(candidate.inputReader().readLine()).startsWith(p + "e/");
            assertThat(campaign).isNotDone();
            candidate.toHandle().destroy();
            campaign.get();
            assertThat(election.leader().join().map(KvEntry::text)).contains("java");
        } finally {
            locker.destroyForcibly();
            candidate.destroyForcibly();
        }
    }

    private Process etcdctl(String... words) throws IOException {
        var line = new ArrayList<>(List.of(Program.ETCD.path("etcdctl").toString(), "--endpoints=" + server.url()));
        line.addAll(List.of(words));
        return new ProcessBuilder(line)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
