// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.Disk;
import org.kvorum.api.kv.KvOptions;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.KvStoreFactory;
import org.kvorum.api.member.EngineSwitchException;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchHubFactory;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.start.MemberParts;
import org.kvorum.spi.storage.StorageEngine;

/** Members that stop during an operation leave no open files and no running threads. */
@Tag("full")
final class StoppingTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void allPendingAnswersFailWhenTheMemberStops() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var member = cluster.foundWithout("b", "a");
            var questions = questions(member);
            var waiting = new ArrayList<CompletableFuture<?>>();
            questions.forEach(query -> waiting.add(query.get()));
            assertThat(waiting).noneMatch(CompletableFuture::isDone);

            cluster.stop("a");

            waiting.forEach(StoppingTest::assertStopped);
            questions.forEach(query -> assertStopped(query.get()));
            assertStopped(member.diagnostics().raft());
            assertStopped(member.offload(() -> 1));
            assertStopped(member.maintenance().snapshot(Caller.process()));
        }
    }

    /** It needs no other member for its responses, but after its end, another process may have changed the data. */
    @Test
    void aLoneLeaderThatHasStoppedAnswersNoMore() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var member = cluster.found("m").member("m");
            var grant = new LeaseGrantRequest(60, 7);
            LocalCluster.get(member.propose(grant, Caller.process()));

            cluster.stop("m");

            questions(member).forEach(query -> assertStopped(query.get()));
            assertStopped(member.leases().leaseIds(Caller.process()));
            var all = RangeRequest.of(Bytes.utf8("a"), Bytes.utf8("z"));
            assertStopped(member.keys().readPairs(all, Caller.process(), () -> {}));
        }
    }

    @Test
    void aFirstStartThatFailsBeforeItWritesTheLogIsRepeatedAtTheNextStart() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            beginOnAFullDisk(cluster, "m", "new");

            var member = cluster.restart("m");

            assertThat(member.cluster().members()).singleElement().matches(each -> each.id() == member.memberId());
            LocalCluster.put(member, "k", "v");
        }
    }

    @Test
    void aJoinThatFailsBeforeItWritesTheLogIsRepeatedAtTheNextStart() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            LocalCluster.get(cluster.found("a", "b")
                    .leader()
                    .cluster()
                    .addMember(List.of(cluster.url("c")), false, Caller.process()));
            beginOnAFullDisk(cluster, "c", "existing");

            var member = cluster.restart("c");

            assertThat(member.cluster().members()).hasSize(3);
            LocalCluster.put(member, "k", "v");
        }
    }

    private static void beginOnAFullDisk(LocalCluster cluster, String name, String state) throws IOException {
        var first = cluster.with(parts -> with(
                        parts,
                        parts.engine(),
                        new ChangedWals(parts.wals(), StoppingTest::fullDisk),
                        parts.stores(),
                        parts.watches()))
                .begin(name, state);
        assertThat(first.ended()).succeedsWithin(TIMEOUT);
        cluster.stop(name);
        cluster.with(UnaryOperator.identity());
    }

    private static Wal fullDisk(Wal wal) {
        return (Wal) Proxy.newProxyInstance(
                Wal.class.getClassLoader(), new Class<?>[] {Wal.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("append")) {
                        throw new IOException("no space left on device");
                    }
                    return method.invoke(wal, arguments);
                });
    }

    /** Returns requests that get no response without a leader. */
    private static List<Supplier<CompletableFuture<?>>> questions(KvorumMember member) {
        var put = new PutRequest(Bytes.utf8("k"), Bytes.EMPTY, 0, false, false, false);
        var key = new RangeRequest(Bytes.utf8("k"), Bytes.EMPTY, 0, 0, 0, 0, false, false, false, 0, 0, 0, 0);
        return List.of(
                () -> member.propose(put, Caller.process()),
                () -> member.keys().range(key, Caller.process()),
                member::linearizableRead,
                () -> member.leases().renewLease(7, Caller.process()),
                () -> member.leases().leaseTimeToLive(7, true, Caller.process()),
                () -> member.cluster().addMember(List.of("http://127.0.0.1:1"), false, Caller.process()),
                () -> member.cluster().promoteMember(7, Caller.process()));
    }

    /** The election timeout is too long for any other way to a new leader. */
    @Test
    void aLeaderHandsOverBeforeItStopsServingAndTheTermGrowsByOne() throws Exception {
        // Three initial members would wait for this timeout before their first election; one does not.
        try (var cluster =
                new LocalCluster(directory).with("election-timeout", "30000").found("a")) {
            var leader = cluster.leader();
            for (var name : List.of("b", "c")) {
                LocalCluster.get(leader.cluster().addMember(List.of(cluster.url(name)), true, Caller.process()));
                LocalCluster.promote(leader, cluster.join(name).memberId());
                // Until it has applied its promotion, it ignores a transfer.
                LocalCluster.get(cluster.member(name).linearizableRead());
            }
            long term = leader.term();

            cluster.node("a").stepDown().run();

            assertThat(leader.leader()).isNotIn(0L, leader.memberId());
            assertThat(leader.term()).isEqualTo(term + 1);
            LocalCluster.put(leader, "still", "served");
        }
    }

    @Test
    void aInitialMemberHasJoinedOnlyWhenItHasAMajority() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var first = cluster.foundWithout("b", "a");
            cluster.node("a").ready().get();
            assertThat(first.joined()).isNotDone();

            cluster.begin("b", "new");

            first.joined().get();
            assertThat(first.status().clusterVersion()).isNotEmpty();
        }
    }

    /**
     * With an election timeout of half a minute, a leader that waited for a stopping member would stop only after that.
     */
    @Test
    void theLeadershipIsNotHandedToAMemberThatStopsToo() throws Exception {
        try (var cluster =
                new LocalCluster(directory).with("election-timeout", "30000").found("a", "b", "c")) {
            var leader = cluster.leader().memberId();
            var names = Stream.of("a", "b", "c")
                    .sorted(Comparator.comparing(name -> cluster.member(name).memberId() != leader))
                    .toList();
            var begun = System.nanoTime();
            var stops = names.subList(0, 2).stream()
                    .map(name -> CompletableFuture.runAsync(
                            cluster.node(name).stop(), task -> new Thread(task, "stop").start()))
                    .toList();
            stops.forEach(CompletableFuture::join);
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(25));
        }
    }

    @Test
    void anEngineSwitchThatOnlyWaitsForReadersSucceeds() throws Exception {
        try (var cluster = new LocalCluster(directory).with("storage-engine", "xodus")) {
            var member = cluster.found("m").member("m");
            LocalCluster.put(member, "k", "v");
            var backup = LocalCluster.get(member.maintenance().snapshot(Caller.process()));
            var switched = member.maintenance().switchEngine("memory", Caller.process());
            LocalCluster.await(() -> member.maintenance().storage().engine().equals("memory")
                    && member.maintenance().storage().progress().isEmpty());
            assertThat(switched).isNotDone();

            cluster.stop("m");

            assertThat(switched).succeedsWithin(TIMEOUT);
            backup.close();
            assertThat(LocalCluster.keys(cluster.restart("m"))).isOne();
        }
    }

    @Test
    void aStoreThatIsBeingCreatedForASwitchIsClosed() throws Exception {
        var engine = new CountingEngine();
        try (var cluster =
                new LocalCluster(directory).with("storage-engine", "xodus").withEngines(engine)) {
            var member = cluster.found("m").member("m");
            LocalCluster.put(member, "k", "v");
            var applyLoop = applyLoop();
            var switching = member.maintenance().switchEngine("counting", Caller.process());
            engine.awaitAsked();

            var stopping = new Thread(() -> cluster.stop("m"));
            stopping.start();
            applyLoop.join();
            engine.allow();
            stopping.join();

            assertThat(switching)
                    .failsWithin(TIMEOUT)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(EngineSwitchException.class);
            assertThat(engine.storesOpen()).isZero();
            assertThat(LocalCluster.keys(cluster.restart("m"))).isOne();
        }
    }

    @Test
    void theDirectoryIsUnlockedEvenIfTheLogCannotBeClosed() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            cluster.with(parts -> with(
                            parts,
                            parts.engine(),
                            new ChangedWals(parts.wals(), UnclosableWal::new),
                            parts.stores(),
                            parts.watches()))
                    .found("m");

            cluster.stop("m");

            try (var lock = new SystemEnvironment().disk().lock(directory.resolve("m/member/kvorum/lock"))) {
                assertThat(lock).isNotNull();
            }
        }
    }

    @Test
    void allPartsStopEvenIfOneFailsToStop() throws Exception {
        var before = Thread.getAllStackTraces().keySet();
        WatchHub broken = (WatchHub) Proxy.newProxyInstance(
                WatchHub.class.getClassLoader(), new Class<?>[] {WatchHub.class}, (proxy, method, arguments) -> {
                    throw new IllegalStateException("broken");
                });
        try (var cluster = new LocalCluster(directory)) {
            cluster.with(parts -> with(
                            parts,
                            parts.engine(),
                            parts.wals(),
                            parts.stores(),
                            (store, options, environment, loop) -> broken))
                    .found("m");

            cluster.stop("m");

            try (var lock = new SystemEnvironment().disk().lock(directory.resolve("m/member/kvorum/lock"))) {
                assertThat(lock).isNotNull();
            }
        }
        awaitNoThreadsBut(before);
    }

    @Test
    void aStartThatFailsWithAnAssertionErrorLeavesNothingOpen() {
        var before = Thread.getAllStackTraces().keySet();
        var engine = new CountingEngine().allow();
        var logs = new AtomicInteger();
        try (var cluster = new LocalCluster(directory)) {
            KvStoreFactory broken = new KvStoreFactory() {
                @Override
                public KvStore open(Backend backend, KvStore.LeaseBook leases, KvOptions options, EventLoop loop) {
                    throw new AssertionError("broken");
                }

                @Override
                public void saveHint(Backend backend, Hints hints, long indexBytesMax) {
                    throw new UnsupportedOperationException();
                }

                @Override
                public long revision(Backend backend) {
                    throw new UnsupportedOperationException();
                }

                @Override
                public void bumpRevision(Backend backend, long amount) {
                    throw new UnsupportedOperationException();
                }
            };
            cluster.with(parts -> with(
                    parts, engine, new ChangedWals(parts.wals(), wal -> counted(wal, logs)), broken, parts.watches()));

            assertThatThrownBy(() -> cluster.found("m"))
                    .isInstanceOf(AssertionError.class)
                    .hasMessage("broken");
        }
        awaitNoThreadsBut(before);
        assertThat(engine.storesOpen()).isZero();
        assertThat(logs).hasValue(0);
        // The next start is a first start again.
        assertThat(directory.resolve("m")).doesNotExist();
    }

    private static MemberParts with(
            MemberParts parts, StorageEngine engine, WalFactory wals, KvStoreFactory stores, WatchHubFactory watches) {
        return parts.with(engine).with(wals).with(stores).with(watches);
    }

    private record ChangedWals(WalFactory wals, UnaryOperator<Wal> change) implements WalFactory {
        @Override
        public boolean exists(Disk disk, WalOptions options) throws IOException {
            return wals.exists(disk, options);
        }

        @Override
        public Wal create(Disk disk, WalOptions options, Bytes metadata, List<Entry> entries, HardState hardState)
                throws IOException {
            return change.apply(wals.create(disk, options, metadata, entries, hardState));
        }

        @Override
        public Optional<WalSnapshot> newestSnapshot(Disk disk, WalOptions options, long upTo) throws IOException {
            return wals.newestSnapshot(disk, options, upTo);
        }

        @Override
        public Optional<Snapshot> readSnapshot(Disk disk, WalOptions options, WalSnapshot record) throws IOException {
            return wals.readSnapshot(disk, options, record);
        }

        @Override
        public WalRecovery open(Disk disk, WalOptions options, WalSnapshot start) throws IOException {
            return wals.open(disk, options, start);
        }
    }

    /** A log that increments the counter while it is open. */
    private static Wal counted(Wal wal, AtomicInteger open) {
        open.incrementAndGet();
        return (Wal) Proxy.newProxyInstance(
                Wal.class.getClassLoader(), new Class<?>[] {Wal.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        open.set(0);
                    }
                    return method.invoke(wal, arguments);
                });
    }

    /** A log that fails when it is closed. */
    private record UnclosableWal(Wal wal) implements Wal {
        @Override
        public List<Entry> read(long index) throws IOException {
            return wal.read(index);
        }

        @Override
        public void retain(long index) {
            wal.retain(index);
        }

        @Override
        public ScrubPass scrub(Consumer<CorruptWalException> obsolete) throws IOException {
            return wal.scrub(obsolete);
        }

        @Override
        public void append(List<Entry> entries, @Nullable HardState hardState) throws IOException {
            wal.append(entries, hardState);
        }

        @Override
        public void sync() throws IOException {
            wal.sync();
        }

        @Override
        public void saveSnapshot(Snapshot snapshot) throws IOException {
            wal.saveSnapshot(snapshot);
        }

        @Override
        public void release(long index) throws IOException {
            wal.release(index);
        }

        @Override
        public int purge() throws IOException {
            return wal.purge();
        }

        @Override
        public boolean reclaim() throws IOException {
            return wal.reclaim();
        }

        @Override
        public void close() throws IOException {
            wal.close();
            throw new IOException("input/output error");
        }
    }

    private static void awaitNoThreadsBut(Set<Thread> before) {
        LocalCluster.await(() -> Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("kvorum-"))
                .allMatch(before::contains));
    }

    private static Thread applyLoop() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("kvorum-apply"))
                .findFirst()
                .orElseThrow();
    }

    private static void assertStopped(CompletableFuture<?> response) {
        assertThat(response)
                .failsWithin(TIMEOUT)
                .withThrowableOfType(ExecutionException.class)
                .havingCause()
                .matches(cause -> cause instanceof RequestException refused && refused.error() == ErrorCode.STOPPED);
    }
}
