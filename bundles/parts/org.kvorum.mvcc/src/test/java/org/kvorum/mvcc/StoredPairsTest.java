// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.mvcc.Bench.bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.kvorum.api.kv.CompactResult;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyValue;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.spi.storage.Bucket;

/** Large responses are read from the store while they are sent. */
final class StoredPairsTest {
    private static final int BY_KEY = 0;
    private static final int BY_VALUE = 4;
    private static final int DESCENDING = 2;
    private static final long LEASE = 7;

    private final Bench bench = new Bench(new BenchBackend(), 10, LEASE);

    @Test
    void pairsHaveTheAnnouncedLengths() {
        fill(new Random(1));
        long before = bench.store.revision() - 20;

        for (var request : List.of(
                request(0, BY_KEY, 0, false),
                request(before, BY_KEY, DESCENDING, false),
                request(0, BY_VALUE, DESCENDING, false),
                request(before, BY_VALUE, 0, false))) {
            var pairs = (StoredPairs) bench.rows(request).kvs();
            var read = new ArrayList<Bytes>();
            pairs.iterator().forEachRemaining(read::add);
            assertThat(read).hasSameSizeAs(pairs);
            for (int i = 0; i < read.size(); i++) {
                assertThat(read.get(i).length()).isEqualTo(pairs.length(i));
                assertThat(pairs.get(i)).isEqualTo(read.get(i));
            }
        }
    }

    @Test
    void pairsAreCopiedToTheirPositions() {
        fill(new Random(7));
        // most records are only in the store
        var pairs = (StoredPairs)
                bench.reopened(LEASE).rows(request(0, BY_KEY, 0, false)).kvs();
        var expected = List.copyOf(pairs);
        int middle = pairs.size() / 3;

        for (var part : List.of(List.of(0, middle), List.of(middle, pairs.size()))) {
            int from = part.get(0);
            int to = part.get(1);
            var positions = new int[to - from];
            int end = 5;
            for (int i = 0; i < positions.length; i++) {
                positions[i] = end;
                end += pairs.length(from + i) + 1;
            }
            var target = new byte[end];

            pairs.copyTo(from, to, ByteBuffer.wrap(target), positions);

            for (int i = 0; i < positions.length; i++) {
                var copy = Bytes.wrap(target, positions[i], pairs.length(from + i));
                assertThat(copy).isEqualTo(expected.get(from + i));
            }
        }
    }

    @Test
    void lengthsAreKnownAfterANewStart() {
        fill(new Random(2));
        var before = List.copyOf(bench.rows(request(0, BY_KEY, 0, false)).kvs());

        var pairs = (StoredPairs)
                bench.reopened(LEASE).rows(request(0, BY_KEY, 0, false)).kvs();

        assertThat(before).isEqualTo(pairs);
        for (int i = 0; i < before.size(); i++) {
            assertThat(pairs.length(i)).isEqualTo(before.get(i).length());
        }
    }

    @Test
    void valuesThatBeginAlikeAreSortedByTheirEnds() {
        var same = "x".repeat(50_000);
        bench.put("a", same + "3");
        bench.put("b", same + "1");
        bench.put("c", same + "2");
        bench.put("d", "x");

        var sorted = bench.rows(request(0, BY_VALUE, 0, false)).kvs();

        assertThat(sorted)
                .extracting(pair -> KeyValue.decode(pair).key().toString())
                .containsExactly("d", "b", "c", "a");
    }

    @Test
    void manyKeysWithoutValuesAreStoredPairsToo() {
        for (int i = 0; i < 3000; i++) {
            bench.store.put(new PutRequest(
                    bytes("key-%08d".formatted(i)), bytes("v"), i % 3 == 0 ? LEASE : 0, false, false, false));
        }
        bench.store.publish();

        var pairs = (StoredPairs) bench.rows(request(0, BY_KEY, 0, true)).kvs();

        int at = 0;
        for (var pair : pairs) {
            assertThat(pair.length()).isEqualTo(pairs.length(at));
            assertThat(KeyValue.decode(pair).lease()).isEqualTo(at % 3 == 0 ? LEASE : 0);
            at++;
        }
    }

    @Test
    void aDeletionReturnsWhatItDeleted() {
        fill(new Random(3));
        var before = List.copyOf(bench.rows(request(0, BY_KEY, 0, false)).kvs());

        var deleted = (WriteResult.Deleted)
                bench.store.deleteRange(new DeleteRangeRequest(bytes("k"), bytes("l"), true), true);
        bench.store.publish();

        assertThat(deleted.prevKvs()).isInstanceOf(StoredPairs.class).isEqualTo(before);
    }

    @Test
    void aTransactionReadsWhatItHadWrittenByThen() {
        var big = "x".repeat(70_000);
        bench.put("k1", big);
        bench.put("k2", "old");
        bench.put("k2", "before");

        var result = (WriteResult.Txn) bench.store.txn(
                Bench.txnOf(
                        List.of(),
                        List.of(
                                Bench.op(Bench.putOf("k3", "written")),
                                Bench.op(Bench.rangeOf("k", "l")),
                                Bench.op(Bench.putOf("k2", "later")),
                                Bench.op(Bench.putOf("k3a", "later"))),
                        List.of()),
                true);
        bench.store.publish();

        var read = ((RangeResult.Rows) result.responses().get(1)).kvs();
        assertThat(read).isInstanceOf(StoredPairs.class);
        assertThat(Bench.text(read)).isEqualTo("k1=" + big + " k2=before k3=written");
    }

    @Test
    void aCompactionWaitsForAnswersThatAreBeingRead() {
        fill(new Random(4));
        var pairs = bench.rows(request(0, BY_KEY, 0, false)).kvs();
        var walk = pairs.iterator();
        var read = new ArrayList<Bytes>(List.of(walk.next()));
        bench.delete("k", "l");
        var compacted = (CompactResult.Accepted) bench.compact(bench.store.revision());

        for (int i = 0; i < 20; i++) {
            bench.loop.runOne();
        }
        assertThat(compacted.removed()).isNotDone();
        walk.forEachRemaining(read::add);

        assertThat(read).hasSameSizeAs(pairs);
        bench.loop.runAll();
        assertThat(compacted.removed()).isCompleted();
    }

    @Test
    void aCompactionWaitsForWhatATransactionReadsAndThenDeletes() {
        fill(new Random(8));
        // the cache of a new store is empty
        var reopened = bench.reopened(LEASE);
        var before = List.copyOf(reopened.rows(request(0, BY_KEY, 0, false)).kvs());
        var result = (WriteResult.Txn) reopened.txn(
                List.of(),
                List.of(
                        Bench.op(Bench.putOf("a", "begins the revision")),
                        Bench.op(Bench.rangeOf("k", "l")),
                        Bench.op(Bench.deleteOf("k", "l"))),
                List.of());
        var compacted = (CompactResult.Accepted) reopened.compact(result.revision());

        for (int i = 0; i < 20; i++) {
            reopened.loop.runOne();
        }

        assertThat(compacted.removed()).isNotDone();
        assertThat(((RangeResult.Rows) result.responses().get(1)).kvs()).isEqualTo(before);
    }

    @Test
    void aDeletionWithoutAResponseDoesNotDelayCompaction() {
        fill(new Random(6));
        bench.store.deleteRange(new DeleteRangeRequest(bytes("k"), bytes("l"), true), false);
        bench.store.publish();

        var compacted = (CompactResult.Accepted) bench.compact(bench.store.revision());
        for (int i = 0; i < 20; i++) {
            bench.loop.runOne();
        }

        assertThat(compacted.removed()).isCompleted();
    }

    @Test
    void aCompactionWaitsOnlyForALimitedTime() {
        fill(new Random(5));
        // the cache of a new store is empty
        var reopened = bench.reopened(LEASE);
        var pairs = reopened.rows(request(0, BY_KEY, 0, false)).kvs();
        reopened.delete("k", "l");

        reopened.compactFully(reopened.store.revision());

        assertThatThrownBy(() -> pairs.iterator().next()).isInstanceOf(CompactedException.class);
    }

    @Test
    void aResponseIsCompactedAndNotCorruptWhileASnapshotIsInstalled() {
        fill(new Random(9));
        var follower = new Bench(bench.backend.crashedBehind(), 10, LEASE);
        var pairs = follower.rows(request(0, BY_KEY, 0, false)).kvs();
        bench.delete("k", "l");
        bench.compactFully(bench.store.revision());
        var read = new CompletableFuture<Bytes>();

        try (var snapshot = bench.backend.view()) {
            follower.store.replaceBy(follower.store.prepare(snapshot), () -> {
                follower.backend.records().keySet().forEach(key -> follower.backend.delete(Bucket.KEY, key));
                // gives the read time to run between the new backend and the new revisions
                read.completeAsync(() -> pairs.iterator().next())
                        .handle((pair, failure) -> true)
                        .completeOnTimeout(false, 300, TimeUnit.MILLISECONDS)
                        .join();
            });
        }

        assertThatThrownBy(read::join).hasCauseInstanceOf(CompactedException.class);
    }

    /** Writes some keys several times, about a megabyte in total. */
    private void fill(Random random) {
        for (int i = 0; i < 100; i++) {
            var value = new byte[random.nextInt(20_000)];
            random.nextBytes(value);
            bench.store.put(new PutRequest(
                    bytes("k" + random.nextInt(60)),
                    Bytes.wrap(value),
                    random.nextBoolean() ? LEASE : 0,
                    false,
                    false,
                    false));
        }
        bench.store.publish();
    }

    private static RangeRequest request(long revision, int target, int order, boolean keysOnly) {
        return new RangeRequest(bytes("a"), bytes("z"), 0, revision, order, target, false, keysOnly, false, 0, 0, 0, 0);
    }
}
