// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.CompactResult;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.kv.KvOptions;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.lease.LessorOptions;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchOptions;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyValue;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.lease.HeapLessorFactory;
import org.kvorum.mvcc.MvccStoreFactory;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.storage.BufferedBackendFactory;
import org.kvorum.storage.memory.MemoryEngine;

/**
 * Revisions of any size and shape in the real store, for watchers of any kind and speed. Each watcher gets exactly its
 * events, in whole revisions, and no message in memory exceeds the limit.
 */
final class LargeRevisionsTest {
    private static final int MEMORY_BYTES = 64 << 10;
    private static final int FRAGMENT_BYTES = 40_000;
    private static final int[] SIZES = {0, 10, 1000, 6000};
    private static final SystemEnvironment ENVIRONMENT = new SystemEnvironment();

    @Test
    void everyWatcherGetsItsEventsWithinTheLimits() {
        int storedMessages = 0;
        for (int seed = 0; seed < 40; seed++) {
            try {
                storedMessages += new World(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(storedMessages).isGreaterThan(100);
    }

    /** The hub runs only after the large deletion, the puts and the compaction. */
    @Test
    void aCompactionThatOvertakesTheHubCancelsNoWatcher() {
        for (int seed = 0; seed < 6; seed++) {
            // Short keys, so that the puts stay in memory while a watcher is busy with the deletion.
            var world = new World(seed * SIZES.length);
            world.put(0, 2000, 0);
            var ofDeleted = world.new Client(Integer.MAX_VALUE);
            ofDeleted.watch(new KeyRange(world.key(0), world.key(1500)), 3, true, false);
            var ofOthers = world.new Client(Integer.MAX_VALUE);
            ofOthers.watch(new KeyRange(world.key(3000), world.key(3010)), 3, false, false);
            List.of(ofDeleted, ofOthers).forEach(World.Client::finish);
            world.delete(0, 2000);
            for (int i = 0; i <= seed % 3; i++) {
                world.put(3000 + i, 3001 + i, 10);
            }

            var compaction = (CompactResult.Accepted) world.store.compact(world.store.revision());
            world.store.publish();

            for (var client : List.of(ofDeleted, ofOthers)) {
                client.finish();
                assertThat(client.watches).as("seed %d", seed).noneMatch(watch -> watch.canceled);
                client.check();
            }
            world.loop.pass(Duration.ofSeconds(1));
            assertThat(compaction.removed()).as("seed %d", seed).isCompleted();
        }
    }

    /** The client reads nothing of the first large revision until the others are written and compacted. */
    @Test
    void aWatcherThatReceivesALargeRevisionSurvivesTheCompactionOfLaterOnes() {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            var world = new World(seed * SIZES.length);
            world.put(0, 6000, 0);
            var client = world.new Client(Integer.MAX_VALUE);
            client.watch(new KeyRange(world.key(0), world.key(7000)), 3, false, random.nextBoolean());
            client.watch(new KeyRange(world.key(2000), world.key(7000)), 3, false, false);
            client.finish();
            for (int round = 0; round <= 1 + seed % 2; round++) {
                world.delete(2000 * round, 2000 * (round + 1));
                for (int i = random.nextInt(3); i >= 0; i--) {
                    world.put(6500 + i, 6501 + i, 10);
                }
                world.loop.runAll();
            }

            var compaction = (CompactResult.Accepted) world.store.compact(world.store.revision());
            world.store.publish();
            client.finish();

            assertThat(client.watches).as("seed %d", seed).noneMatch(watch -> watch.canceled);
            client.check();
            world.loop.pass(Duration.ofSeconds(1));
            assertThat(compaction.removed()).as("seed %d", seed).isCompleted();
        }
    }

    @Test
    void aClientThatReadsNothingDelaysOnlyTheFirstCompaction() {
        var world = new World(0);
        world.put(0, 6000, 0);
        var client = world.new Client(Integer.MAX_VALUE);
        client.watch(new KeyRange(world.key(0), world.key(2000)), 3, false, false);
        client.finish();
        client.busy = true;
        world.delete(0, 2000);
        world.put(6000, 6001, 0);
        world.loop.runAll();
        world.compact(Duration.ofMinutes(1));
        for (int round = 1; round < 3; round++) {
            world.delete(2000 * round, 2000 * (round + 1));
            world.put(6000, 6001, 0);
            world.loop.runAll();

            var compaction = (CompactResult.Accepted) world.store.compact(world.store.revision());
            world.store.publish();
            world.loop.pass(Duration.ofSeconds(1));

            assertThat(compaction.removed()).as("round %d", round).isCompleted();
        }
    }

    @Test
    void aCompactionWaitsForAMessage() {
        var world = new World(0);
        var client = world.watchLargeDeletion(Integer.MAX_VALUE);
        world.compact(Duration.ofSeconds(10));
        client.finish();
        client.check();
    }

    @Test
    void nothingFollowsAMessageThatACompactionHasInterrupted() {
        var world = new World(0);
        var client = world.watchLargeDeletion(Integer.MAX_VALUE);
        world.compact(Duration.ofMinutes(1));
        assertThatThrownBy(client::finish).hasMessageContaining("compacted");
        world.put(0, 1, 0);
        world.loop.runAll();
        assertThat(client.unread).isEmpty();
    }

    @Test
    void aMessageThatIsTooLongEndsOnlyItsWatcher() {
        var world = new World(0);
        var client = world.watchLargeDeletion(MEMORY_BYTES);
        assertThat(client.unread.remove().cancelReason()).contains("revision 3 exceed the message limit");
        client.watches.get(0).canceled = true;
        client.watch(KeyRange.single(world.key(7)), 2, true, false);
        client.finish();
        client.check();
    }

    @Test
    void aTaskEncodesALimitedNumberOfBytes() {
        var world = new World(0);
        var clients = new ArrayList<World.Client>();
        for (int i = 0; i < 200; i++) {
            clients.add(world.new Client(Integer.MAX_VALUE));
        }
        world.put(0, 200, 100);
        world.loop.runAll();
        for (int i = 0; i < 200; i++) {
            clients.get(i).watch(new KeyRange(world.key(i), world.key(i + 20)), world.store.revision(), false, false);
        }
        for (int phase = 0; phase < 2; phase++) {
            for (world.sentBytes = 0; world.loop.runOne(); world.sentBytes = 0) {
                assertThat(world.sentBytes).isLessThan(2 * MEMORY_BYTES);
            }
            clients.forEach(World.Client::finish);
            clients.forEach(World.Client::check);
            world.put(0, 200, 30);
        }
    }

    @Test
    void aCanceledWatcherIsCountedUntilItsDeliveryEnds() {
        var world = new World(0);
        var client = world.watchLargeDeletion(Integer.MAX_VALUE);
        client.stream.cancel(0);
        world.loop.runAll();
        assertThat(client.heldBytes).isGreaterThan(320);
        client.finish();
        assertThat(client.heldBytes).isZero();
    }

    @Test
    void aProgressRequestWaitsForALargeRevision() {
        var world = new World(0);
        var client = world.watchLargeDeletion(Integer.MAX_VALUE);
        client.stream.requestProgress();
        world.loop.runAll();
        client.read();
        world.loop.runAll();
        assertThat(client.unread).singleElement().matches(last -> last.watchId() == -1 && last.revision() == 3);
    }

    @Test
    void aClosedHubHoldsNoRevision() {
        var world = new World(0);
        var client = world.watchLargeDeletion(Integer.MAX_VALUE);
        world.hub.close();
        assertThatThrownBy(client::read).hasMessageContaining("compacted");
    }

    @Test
    void sinksThatLoadWholeMessagesShareTheirLimit() {
        var world = new World(0);
        world.put(0, 100, 6000);
        world.delete(0, 100);
        var clients = new ArrayList<World.Client>();
        for (int i = 0; i < 5; i++) {
            clients.add(world.new Client(1 << 20));
            clients.get(i).watch(new KeyRange(world.key(0), world.key(100)), 3, true, false);
        }
        for (int i = 0; i < 5; i++) {
            var client = clients.get(i);
            world.loop.runAll();
            client.busy = true;
            client.finish();
            client.check();
            assertThat(clients).allMatch(other -> other.unread.size() <= 1);
            client.busy = false;
            if (i % 2 == 0) {
                client.stream.ready();
            } else {
                client.stream.close();
            }
        }
    }

    private static final class Watch {
        final WatchCreate request;
        final List<Bytes> received = new ArrayList<>();
        long completeRevision;
        boolean canceled;

        Watch(WatchCreate request) {
            this.request = request;
        }
    }

    private static final class World {
        final ManualLoop loop = new ManualLoop();
        final List<WatchMessage.Event> history = new ArrayList<>();
        final TreeMap<Bytes, Bytes> pairs = new TreeMap<>();
        final Random random;
        final KvStore store;
        final LoopWatchHub hub;
        final String keySuffix;
        long sentBytes;
        int storedMessages;

        World(int seed) {
            random = new Random(seed);
            keySuffix = "k".repeat(SIZES[seed % SIZES.length]);
            var engine = new MemoryEngine().open(new StoreOptions(Path.of("nowhere"), 1 << 20, false));
            var backend = new BufferedBackendFactory().open(engine, false, BackendOptions.DEFAULT, loop);
            var leases =
                    new HeapLessorFactory().open(backend, new LessorOptions(2, false), ENVIRONMENT.ticker(), random);
            var options = new KvOptions(
                    1000,
                    Duration.ofMillis(1),
                    Long.MAX_VALUE,
                    0,
                    MEMORY_BYTES,
                    MEMORY_BYTES,
                    KvOptions.DEFAULT.hints());
            store = new MvccStoreFactory().open(backend, leases, options, loop);
            store.addListener((revision, events) -> events.stream()
                    .filter(event -> !event.delete())
                    .forEach(event ->
                            history.add(new WatchMessage.Event(event, pairs.put(event.key(), event.keyValue())))));
            hub = LoopWatchHub.open(
                    store,
                    new WatchOptions(Duration.ofHours(1), FRAGMENT_BYTES, (caller, keys) -> ""),
                    random,
                    loop,
                    HubLimits.of(MEMORY_BYTES),
                    Metrics.none().counter("", "").with());
        }

        int run() {
            var clients = List.of(new Client(2 << 20), new Client(2 << 20), new Client(Integer.MAX_VALUE));
            for (int step = 0; step < 100; step++) {
                var client = clients.get(random.nextInt(clients.size()));
                int from = random.nextInt(40);
                int to = from + 1 + random.nextInt(random.nextBoolean() ? 3 : 60);
                switch (random.nextInt(12)) {
                    case 0, 1 -> put(from, to, SIZES[random.nextInt(SIZES.length)]);
                    case 2 -> delete(from, to);
                    case 3 ->
                        client.watch(
                                new KeyRange(key(from), key(to)),
                                random.nextLong(1, store.revision() + 2),
                                random.nextBoolean(),
                                random.nextBoolean());
                    case 4 -> client.stream.cancel(random.nextInt(20));
                    case 5 -> client.finish();
                    case 6, 7 -> client.read();
                    case 8 -> loop.runAll();
                    default -> loop.runOne();
                }
            }
            clients.forEach(Client::finish);
            clients.forEach(Client::check);
            for (long revision = 2; revision <= store.revision(); revision++) {
                assertThat(store.history(revision, store.revision(), 1000).events().stream()
                                .mapToLong(KvEvent::heapBytes)
                                .sum())
                        .isLessThanOrEqualTo(MEMORY_BYTES);
            }
            return storedMessages;
        }

        Client watchLargeDeletion(long messageBytesMax) {
            put(0, 100, 6000);
            var client = new Client(messageBytesMax);
            client.watch(new KeyRange(key(0), key(100)), 3, true, false);
            client.finish();
            delete(0, 100);
            loop.runAll();
            return client;
        }

        void compact(Duration wait) {
            store.compact(store.revision());
            store.publish();
            loop.pass(wait);
            store.publish();
        }

        Bytes key(int number) {
            return Bytes.utf8((1000 + number) + keySuffix);
        }

        void put(int from, int to, int bytes) {
            var puts = new ArrayList<RequestOp>();
            for (int i = from; i < to; i++) {
                var put = new PutRequest(key(i), Bytes.wrap(new byte[bytes]), 0, false, false, false);
                puts.add(random.nextInt(puts.size() + 1), new RequestOp.Put(put));
            }
            store.txn(new TxnRequest(List.of(), puts, List.of()), false);
            store.publish();
        }

        void delete(int from, int to) {
            // A listener does not get the events of a large deletion.
            var deleted = pairs.subMap(key(from), key(to));
            deleted.forEach((key, pair) ->
                    history.add(new WatchMessage.Event(KvEvent.delete(key, store.revision() + 1), pair)));
            deleted.clear();
            store.deleteRange(new DeleteRangeRequest(key(from), key(to), false), false);
            store.publish();
        }

        private final class Client implements WatchSink {
            final Queue<WatchMessage> unread = new ArrayDeque<>();
            final List<Watch> watches = new ArrayList<>();
            final WatchStream stream = hub.open(this);
            private final long messageBytesMax;
            private @Nullable WatchMessage last;
            long heldBytes;
            boolean busy;

            Client(long messageBytesMax) {
                this.messageBytesMax = messageBytesMax;
            }

            void watch(KeyRange range, long start, boolean prevKv, boolean fragment) {
                var request = new WatchCreate(
                        range, start, false, random.nextInt(5) == 0, false, prevKv, 0, fragment, Caller.process());
                watches.add(new Watch(request));
                stream.create(request);
            }

            @Override
            public long messageBytesMax() {
                return messageBytesMax;
            }

            @Override
            public boolean isReady(long bytes) {
                return !busy && unread.size() < 3;
            }

            @Override
            public boolean hold(long bytes) {
                heldBytes += bytes;
                return true;
            }

            @Override
            public void send(WatchMessage message) {
                assertThat(unread).allMatch(earlier -> earlier.storedEvents() == null);
                assertThat(message.encodedEvents().length()).isLessThanOrEqualTo(MEMORY_BYTES);
                if (last != null && last.fragment()) {
                    assertThat(message.watchId()).isEqualTo(last.watchId());
                    assertThat(message.canceled()).isFalse();
                }
                last = message;
                sentBytes += message.encodedEvents().length();
                unread.add(message);
            }

            void finish() {
                for (loop.runAll(); !unread.isEmpty(); loop.runAll()) {
                    read();
                }
            }

            void read() {
                var message = unread.poll();
                if (message == null) {
                    return;
                }
                var watch = watches.get((int) message.watchId());
                assertThat(watch.canceled).isFalse();
                watch.canceled = message.canceled();
                var fields = fields(message);
                assertThat(watch.request.fragment() ? fields.length() < FRAGMENT_BYTES : !message.fragment())
                        .isTrue();
                long revision = watch.completeRevision;
                for (var in = new WireReader(fields); in.next(); ) {
                    var event = in.bytes();
                    watch.received.add(event);
                    revision = KeyValue.decode(WireReader.findBytes(2, event)).modRevision();
                    assertThat(revision).isBetween(watch.completeRevision + 1, message.revision());
                }
                watch.completeRevision = message.fragment() ? watch.completeRevision : revision;
                stream.ready();
            }

            private Bytes fields(WatchMessage message) {
                var stored = message.storedEvents();
                if (stored == null) {
                    return message.encodedEvents();
                }
                storedMessages++;
                var all = ByteBuffer.allocate((int) stored.length());
                try {
                    while (all.position() < all.capacity()) {
                        int before = all.position();
                        stored.read(all.limit((int) Math.min(all.capacity(), before + stored.partBytesMax())));
                        assertThat(all.position()).isGreaterThan(before);
                    }
                } finally {
                    stored.release();
                }
                return Bytes.wrap(all.array());
            }

            void check() {
                for (var watch : watches) {
                    var request = watch.request;
                    var expected = history.stream()
                            .filter(each ->
                                    request.range().contains(each.event().key()))
                            .filter(each -> each.event().delete() || !request.noPut())
                            .filter(each ->
                                    request.startRevision() <= each.event().modRevision())
                            .filter(each -> !watch.canceled || each.event().modRevision() <= watch.completeRevision)
                            .map(each -> new WireWriter(64)
                                    .raw(each.event().encoded())
                                    .bytes(3, request.prevKv() && each.prevKv() != null ? each.prevKv() : Bytes.EMPTY)
                                    .toBytes())
                            .toList();
                    assertThat(watch.received).hasSameSizeAs(expected).isEqualTo(expected);
                }
            }
        }
    }
}
