// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.DeleteResult;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.PutResult;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.recipe.Candidacy;
import org.kvorum.client.recipe.CompareAndSet;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.concurrent.Futures;
import org.kvorum.itests.support.Await;

/** What every {@link Client} does. All tests share one server, and each has its own prefix. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ClientContract {
    static final Duration TTL = Duration.ofMinutes(5);

    Server server;
    Client client;
    KvClient kv;
    Heard heard;

    /** The prefix of the running test. */
    String p;

    /** Returns whether the server is real etcd. */
    abstract boolean isEtcd();

    /** Returns another client of the server. */
    abstract Client connect();

    @BeforeAll
    void startServer(@TempDir Path directory) {
        server = new Server(isEtcd(), directory, "http://127.0.0.1:PORT");
    }

    @AfterAll
    void stopServer() {
        server.close();
    }

    @BeforeEach
    void open(TestInfo test) {
        p = test.getTestMethod().orElseThrow().getName() + "/";
        client = connect();
        kv = client.keyValue();
        heard = new Heard();
    }

    @AfterEach
    void close() {
        client.close();
    }

    static KvorumException failure(CompletableFuture<?> future) {
        return (KvorumException) Futures.unwrap(Objects.requireNonNull(catchThrowable(future::join), "no failure"));
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        Await.every(20).until(condition::getAsBoolean);
    }

    long count(String prefix) {
        return kv.get(Get.prefix(prefix).countOnly()).join().count();
    }

    @Test
    void writesReadsAndDeletes() {
        long first = kv.put(p + "b", "1").join().revision();
        var second = kv.put(Put.of(p + "b", "2").withPrevious()).join();
        kv.put(p + "a", "").join();

        assertThat(second.previous().map(KvEntry::text)).contains("1");
        assertThat(kv.get(p + "b").join())
                .contains(new KvEntry(Bytes.utf8(p + "b"), Bytes.utf8("2"), first, second.revision(), 2, 0));
        assertThat(kv.get(Get.key(p + "b").at(first).local()).join().entries())
                .extracting(KvEntry::text)
                .containsExactly("1");
        var oldest = kv.get(Get.prefix(p)
                        .sorted(Get.SortBy.CREATE_REVISION, Get.Order.ASCENDING)
                        .limit(1)
                        .keysOnly())
                .join();
        assertThat(oldest.entries())
                .extracting(entry -> entry.keyText() + entry.text())
                .containsExactly(p + "b");
        assertThat(oldest.more()).isTrue();
        assertThat(oldest.count()).isEqualTo(2);
        assertThat(kv.get(Get.prefix(p).createdUpTo(first)).join().entries()).hasSize(1);
        var deleted = kv.delete(Delete.prefix(p).withPrevious()).join();
        assertThat(deleted.deleted()).isEqualTo(2);
        assertThat(deleted.previous()).extracting(KvEntry::text).containsExactly("", "2");
        assertThat(kv.get(p + "b").join()).isEmpty();
    }

    @Test
    void runsNestedTransactions() {
        var txn = Txn.when(TxnCondition.absent(p + "k"))
                .then(
                        Put.of(p + "k", "v"),
                        Txn.when(TxnCondition.valueIs(p + "none", "")).otherwise(Get.key(p + "k")))
                .otherwise(Delete.key(p + "k"));

        var done = kv.txn(txn).join();
        assertThat(done.succeeded()).isTrue();
        assertThat(done.results().get(0)).isEqualTo(new PutResult(done.revision(), Optional.empty()));
        assertThat(((TxnResult) done.results().get(1)).entries(0))
                .extracting(KvEntry::text)
                .containsExactly("v");
        var again = kv.txn(txn).join();
        assertThat(again.results()).containsExactly(new DeleteResult(again.revision(), 1, List.of()));
    }

    @Test
    void namesTheReasonOfARefusal() {
        long revision = kv.put(p + "k", "1").join().revision();
        kv.compact(kv.put(p + "k", "2").join().revision(), true).join();

        var refusals = Map.<ErrorCode, CompletableFuture<?>>of(
                ErrorCode.EMPTY_KEY, kv.put("", "v"),
                ErrorCode.LEASE_NOT_FOUND, kv.put(Put.of(p, "v").lease(42)),
                ErrorCode.COMPACTED, kv.get(Get.key(p).at(revision)),
                ErrorCode.FUTURE_REVISION, kv.get(Get.key(p).at(revision + 1000)),
                ErrorCode.DUPLICATE_KEY, kv.txn(Txn.when().then(Put.of(p, "1"), Put.of(p, "2"))),
                ErrorCode.REQUEST_TOO_LARGE, kv.put(Bytes.utf8(p), Bytes.wrap(new byte[1_600_000])));
        refusals.forEach((code, request) -> {
            assertThat(failure(request).code()).isEqualTo(code);
            assertThat(failure(request).isIndeterminate() || failure(request).isRetryable())
                    .isFalse();
        });
    }

    @Test
    void carriesLargeValuesAndManyRequestsAtOnce() {
        var value = new byte[1_200_000];
        new Random(1).nextBytes(value);
        var puts = IntStream.range(0, 2000)
                .mapToObj(i -> kv.put(Bytes.utf8(p + i), Bytes.wrap(value, 0, i % 100 == 0 ? value.length : i)))
                .toList();
        puts.forEach(CompletableFuture::join);

        var entries = kv.get(Get.prefix(p)).join().entries();
        assertThat(entries).hasSize(2000);
        assertThat(entries.get(0).value()).isEqualTo(Bytes.wrap(value));
        kv.delete(Delete.prefix(p)).join();
    }

    @Test
    void aWatchSeesTheNextWriteAndWholeRevisions() throws Exception {
        client.watch().watch(WatchRequest.prefix(p).withPrevious(), heard);
        long first = kv.put(p + "a", "1").join().revision();
        kv.txn(Txn.when().then(Put.of(p + "b", "2"), Delete.key(p + "a"))).join();
        heard.expect("a=1", "b=2, a deleted was 1");

        var deletes = new Heard();
        client.watch()
                .watch(
                        WatchRequest.key(p + "a")
                                .and(KeyRange.single(Bytes.utf8(p + "c")))
                                .deletesOnly()
                                .from(first),
                        deletes);
        deletes.expect("a deleted");
    }

    @Test
    void aWatchReportsACompactionAndContinues() throws Exception {
        long first = kv.put(p + "k", "1").join().revision();
        kv.put(p + "k", "2").join();
        kv.compact(kv.put(p + "k", "3").join().revision(), true).join();

        client.watch().watch(WatchRequest.key(p + "k").from(first), heard);
        heard.expect("compacted 2", "k=3");
    }

    @Test
    void aWatchNeverEndsSilently() throws Exception {
        var refused = client.watch().watch(WatchRequest.of(new KeyRange(Bytes.utf8("b"), Bytes.utf8("a"))), heard);
        heard.expect("ended: mvcc: watcher range is empty");
        assertThat(failure(refused.created()).isRetryable()).isFalse();

        client.watch().watch(WatchRequest.key(p), heard).created().join();
        client.close();
        assertThat(heard.next()).startsWith("ended: ");
    }

    @Test
    void aBlockedListenerDelaysNobodyAndMissesNothing() throws Exception {
        var go = new CompletableFuture<Void>();
        var seen = new AtomicInteger();
        client.watch().watch(WatchRequest.prefix(p), (revision, events) -> {
            go.join();
            seen.addAndGet(events.size());
        });
        client.watch().watch(WatchRequest.key(p + "last"), heard);
        for (int i = 0; i < 60; i++) {
            kv.put(Bytes.utf8(p + "large"), Bytes.wrap(new byte[100_000])).join();
        }
        kv.put(p + "last", "1").join();

        heard.expect("last=1");
        go.complete(null);
        await(() -> seen.get() == 61);
    }

    @Test
    void leasesCarryKeys() {
        var leases = client.leases();
        long id = leases.grant(TTL).join().id();
        kv.put(Put.of(p + "k", "v").lease(id)).join();

        assertThat(leases.renew(id).join()).isEqualTo(TTL);
        assertThat(leases.all().join()).contains(id);
        var state = leases.state(id, true).join();
        assertThat(state.granted()).isEqualTo(TTL);
        assertThat(state.keys()).containsExactly(Bytes.utf8(p + "k"));
        leases.revoke(id).join();
        assertThat(count(p)).isZero();
        assertThat(List.of(leases.renew(id), leases.revoke(id), leases.state(id, false)))
                .allMatch(request -> failure(request).code() == ErrorCode.LEASE_NOT_FOUND);
    }

    @Test
    void aHeldLeaseOutlivesItsTimeAndReportsItsLoss() throws Exception {
        var held = client.leases().hold(Duration.ofSeconds(6)).join();
        kv.put(Put.of(p + "clock", "")
                        .lease(client.leases()
                                .grant(Duration.ofSeconds(7))
                                .join()
                                .id()))
                .join();
        await(() -> count(p) == 0);

        assertThat(held.lost()).isNotDone();
        client.leases().revoke(held.id()).join();
        held.lost().get();
    }

    @Test
    void aLockHasOneHolderAndAGrowingToken() throws Exception {
        var first = client.locks().lock(LockRequest.of(p + "l").ttl(TTL)).join();
        try (var other = connect()) {
            assertThat(other.locks()
                            .tryLock(LockRequest.of(p + "l").ttl(TTL), Duration.ZERO)
                            .join())
                    .isEmpty();
            var impatient = other.locks().lock(LockRequest.of(p + "l").ttl(TTL));
            await(() -> count(p) == 2);
            var waiting = other.locks().lock(LockRequest.of(p + "l").ttl(TTL));
            await(() -> count(p) == 3);
            impatient.cancel(false);
            await(() -> count(p) == 2);
            assertThat(kv.txn(Txn.when(first.condition())).join().succeeded()).isTrue();
            assertThat(waiting).isNotDone();

            kv.delete(Delete.of(KeyRange.single(first.key()))).join();
            first.lost().get();
            assertThat(waiting.get().revision()).isGreaterThan(first.revision());
            assertThat(kv.txn(Txn.when(first.condition())).join().succeeded()).isFalse();
            waiting.get().release().join();
            assertThat(count(p)).isZero();
        }
    }

    @Test
    void anElectionIsObserved() throws Exception {
        var election = new Election(client, p + "e");
        var leaders = new LinkedBlockingQueue<String>();
        var first = election.campaign("one", TTL).join();
        election.observe(leader -> leaders.add(leader.map(KvEntry::text).orElse("nobody")))
                .join();
        var second = election.campaign("two", TTL);
        await(() -> count(p) == 2);

        assertThat(election.leader().join().map(KvEntry::text)).contains("one");
        assertThat(election.proclaim(first, "still one").join()).isTrue();
        first.release().join();
        assertThat(election.proclaim(first, "late").join()).isFalse();
        second.get().close();
        for (var expected : List.of("one", "still one", "two", "nobody")) {
            assertThat(leaders.take()).isEqualTo(expected);
        }
    }

    @Test
    void servicesAreFoundAndComeBackAfterADeletion() throws Exception {
        var changes = new LinkedBlockingQueue<List<String>>();
        kv.put(p + "web/go", "{\"Metadata\":{\"Addr\":\"no}\"},\"Addr\":\"a\\u0026b:1\"}")
                .join();
        var web = ServiceDiscovery.open(client, p + "web", changes::add).join();
        assertThat(web.addresses()).containsExactly("a&b:1").isEqualTo(changes.take());

        var own = ServiceDiscovery.register(client, p + "web", "host:80", TTL).join();
        assertThat(changes.take()).containsExactly("a&b:1", "host:80");
        kv.delete(Delete.prefix(p)).join();
        assertThat(changes.take()).isEmpty();
        assertThat(changes.take()).containsExactly("host:80");
        own.release().join();
        assertThat(count(p)).isZero();
        assertThat(changes.take()).isEmpty();
    }

    @Test
    void aCacheReadsAllPagesAndFollows() throws Exception {
        IntStream.range(0, 2100).mapToObj(i -> kv.put(p + i, "old")).toList().forEach(CompletableFuture::join);
        var cache = PrefixCache.open(client, p, heard).join();
        assertThat(cache.entries()).hasSize(2100);
        heard.next();

        long revision = kv.put(p + "7", "new").join().revision();
        heard.expect("7=new was old");
        assertThat(cache.get(p + "7").map(KvEntry::text)).contains("new");
        assertThat(cache.revision()).isEqualTo(revision);
        client.close();
        assertThat(heard.next()).startsWith("ended: ");
        assertThatThrownBy(cache::entries)
                .isInstanceOf(KvorumException.class)
                .hasMessage(cache.ended().get().getMessage());
    }

    @Test
    void aLambdaListenerEndsAtACompaction() throws Exception {
        long first = kv.put(p + "k", "1").join().revision();
        kv.compact(kv.put(p + "k", "2").join().revision(), true).join();
        var seen = new AtomicInteger();
        var watching = client.watch()
                .watch(WatchRequest.key(p + "k").from(first), (revision, events) -> seen.incrementAndGet());
        assertThat(watching.ended().get().code()).isEqualTo(ErrorCode.COMPACTED);
        assertThat(seen).hasValue(0);
    }

    @Test
    void aWatchBeginsWithTheFirstWriteThatChangesSomething() throws Exception {
        for (int i = 0; i < 30; i++) {
            kv.put(p + "k", "before").join();
            var own = new Heard();
            try (var watching = client.watch().watch(WatchRequest.prefix(p), own)) {
                var nothing = kv.delete(p + "none");
                kv.put(p + "k", "after").join();
                own.expect("k=after");
                assertThat(nothing.join()).isFalse();
                assertThat(watching.ended()).isNotDone();
            }
        }
    }

    @Test
    void tryLockWaitsForALimitedTime() throws Exception {
        var sync = client.sync();
        var request = LockRequest.of(p + "l").ttl(TTL);
        var first = sync.lock(request);
        assertThat(first.isHeld()).isTrue();
        assertThat(sync.tryLock(request, Duration.ofMillis(50))).isEmpty();
        await(() -> count(p) == 1);
        var patient = client.locks().tryLock(request, Duration.ofHours(1));
        await(() -> count(p) == 2);
        first.close();
        assertThat(first.isHeld()).isFalse();
        patient.get().orElseThrow().release().join();
    }

    @Test
    void aLostLockOnASharedLeaseLeavesTheLeaseOpen() throws Exception {
        try (var lease = client.sync().hold(TTL)) {
            var lock = client.sync().lock(LockRequest.of(p + "l").lease(lease));
            kv.delete(Delete.prefix(p)).join();
            lock.lost().get();
            assertThat(lease.isHeld()).isTrue();
            assertThat(client.sync().lock(LockRequest.of(p + "l").lease(lease)).revision())
                    .isGreaterThan(lock.revision());
        }
    }

    @Test
    void theBlockingFormThrowsWithTheCallersStack() {
        assertThatThrownBy(() -> client.sync().put("", "v"))
                .isInstanceOfSatisfying(
                        KvorumException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.EMPTY_KEY))
                .hasStackTraceContaining("theBlockingFormThrowsWithTheCallersStack");
    }

    @Test
    void aScanReadsPagesAtOneRevision() {
        IntStream.range(10, 35).forEach(i -> kv.put(p + i, "old").join());
        var entries = client.sync()
                .scan(Get.prefix(p), 10)
                .peek(entry -> kv.put(p + "34", "new").join())
                .toList();
        assertThat(entries).hasSize(25).allMatch(entry -> entry.text().equals("old"));
        assertThat(client.sync().scan(Get.prefix(p).limit(12), 5)).hasSize(12);
        assertThat(client.sync().scan(Get.prefix(p + "none"), 5)).isEmpty();
    }

    @Test
    void aNamespaceHidesItsPrefixAndAllOtherKeys() throws Exception {
        kv.put(p + "inner0", "outside").join();
        var inner = client.namespace(p).namespace("inner/");
        var events = new LinkedBlockingQueue<String>();
        inner.watch()
                .watch(
                        WatchRequest.prefix(""),
                        (revision, changes) -> events.add(changes.get(0).keyText()));
        var lease = inner.sync().hold(TTL);
        kv.put(Put.of(p + "other", "outside").lease(lease.id())).join();
        var done = inner.sync()
                .txn(Txn.when(TxnCondition.absent("k")).then(Put.of("k", "v").lease(lease.id()), Get.prefix("")));
        assertThat(done.entries(1)).extracting(KvEntry::keyText).containsExactly("k");
        assertThat(events.take()).isEqualTo("k");
        assertThat(inner.leases().state(lease.id(), true).join().keys()).containsExactly(Bytes.utf8("k"));
        assertThat(failure(inner.keyValue().put("", "v")).code()).isEqualTo(ErrorCode.EMPTY_KEY);

        try (var lock = inner.sync().lock(LockRequest.of("l").ttl(TTL))) {
            assertThat(count(p + "inner/l/")).isOne();
            assertThat(inner.sync().txn(Txn.when(lock.condition())).succeeded()).isTrue();
        }
        inner.sync().delete(Delete.prefix(""));
        inner.close();
        assertThat(count(p)).isEqualTo(2);
    }

    @Test
    void aCandidateCampaignsAgainAndIsDeposedBeforeItsSuccessorIsElected() throws Exception {
        var calls = new LinkedBlockingQueue<String>();
        Function<String, Candidacy> campaign =
                name -> new Election(client, p + "e").campaign(name, TTL, new Candidacy.Listener() {
                    @Override
                    public void elected(HeldLock leadership) {
                        calls.add(name + " elected");
                    }

                    @Override
                    public void deposed() {
                        LockSupport.parkNanos(200_000_000);
                        calls.add(name + " deposed");
                    }
                });
        var first = campaign.apply("a");
        assertThat(calls.take()).isEqualTo("a elected");
        kv.delete(Delete.prefix(p)).join();
        assertThat(List.of(calls.take(), calls.take())).containsExactly("a deposed", "a elected");

        var second = campaign.apply("b");
        await(() -> count(p) == 2);
        first.close();
        assertThat(List.of(calls.take(), calls.take())).containsExactly("a deposed", "b elected");
        assertThat(second.isLeader()).isTrue();
        client.close();
        assertThat(calls.take()).isEqualTo("b deposed");
        assertThat(second.ended().get().code()).isIn(ErrorCode.CLIENT_CLOSED, ErrorCode.STOPPED);
    }

    @Test
    void discoverySkipsWhatGoSkips() {
        var skipped = List.of(
                "host:1",
                "\"host:1\"",
                "[]",
                "",
                "{\"Addr\":1}",
                "{\"Addr\":\"x\"} x",
                "{\"Addr\":\"x\",}",
                "{'Addr':'x'}",
                "{\"Addr\":\"x\",\"Op\":\"add\"}",
                "{\"Addr\":\"x\",\"Op\":256}",
                "{\"Addr\":\"x\",\"Metadata\":01}",
                "{\"Addr\":\"x\",\"Metadata\":[}",
                "{\"Addr\":\"x\n\"}",
                "{\"Addr\":\"\\x\"}",
                "{\"Addr\":\"x\"");
        skipped.forEach(value -> kv.put(p + "s/bad" + value, value).join());
        kv.put(p + "s/a", " {\"addr\" : \"a:1\", \"other\": [1.5e3, {}, true]}\n")
                .join();
        kv.put(p + "s/b", "{\"Addr\":\"no\",\"ADDR\":\"b\\t\",\"Addr\":null,\"Op\":1,\"Metadata\": {\"zone\": 7} }")
                .join();

        try (var found = ServiceDiscovery.open(client, p + "s").join()) {
            assertThat(found.instances())
                    .containsExactly(
                            new ServiceDiscovery.Instance(p + "s/a", "a:1", "null"),
                            new ServiceDiscovery.Instance(p + "s/b", "b\t", "{\"zone\": 7}"));
        }
    }

    @Test
    void compareAndSetLosesNoChange() {
        IntStream.range(0, 30)
                .mapToObj(i -> CompareAndSet.update(
                        kv, p + "n", old -> "" + (old.map(Integer::parseInt).orElse(0) + 1)))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(kv.get(p + "n").join().map(KvEntry::text)).contains("30");
    }
}
