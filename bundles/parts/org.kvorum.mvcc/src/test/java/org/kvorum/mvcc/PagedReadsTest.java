// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyValue;
import org.kvorum.command.RangeRequest;

/** Reads in pages, of generated keys and values. */
final class PagedReadsTest {
    private static Bytes key(int number) {
        return Bytes.utf8(Integer.toString(100_000 + number));
    }

    private static int number(Bytes key) {
        return Integer.parseInt(key.toStringUtf8()) - 100_000;
    }

    @Test
    void concurrentReadersCountEachKeyAtMostTwice() {
        var random = new Random(1);
        var counts = new RangeCounts();
        int keys = 50_000;
        var positions = new int[30];
        var steps = new long[1];
        for (int page = 0; page < 20_000; page++) {
            int reader = random.nextInt(positions.length);
            int revision = 1 + reader % 3;
            int end = keys - reader % 2;
            long count = counts.count(revision, new KeyRange(key(positions[reader]), key(end)), range -> {
                long found = (long) number(range.rangeEnd()) - number(range.key());
                steps[0] += found;
                return found * revision;
            });
            assertThat(count).isEqualTo((long) (end - positions[reader]) * revision);
            positions[reader] += random.nextInt(100);
        }
        assertThat(steps[0]).isLessThanOrEqualTo(2L * keys * positions.length);
    }

    @Test
    void pagesThatEndAtAnySizeAreExactDuringWrites() {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            var bench = new Bench(new BenchBackend(), 10, 0, new long[0]);
            var left = fill(bench, random);
            long revision = bench.store.revision();
            for (var from = key(0); !left.isEmpty(); ) {
                bench.put(key(random.nextInt(300)).toStringUtf8(), "later");
                bench.delete(key(random.nextInt(300)).toStringUtf8(), "");
                var rows = read(bench, from, 1 + random.nextInt(30), revision, 0, 0);
                assertThat(rows.count()).isEqualTo(left.size());
                int bytesMax = random.nextInt(1000);
                var page = new ArrayList<Bytes>(((StoredPairs) rows.kvs()).first(bytesMax));
                assertThat(page.stream().mapToInt(Bytes::length).sum())
                        .isLessThanOrEqualTo(Math.max(bytesMax, page.get(0).length()));
                var rest = ((StoredPairs) rows.kvs()).from(page.size());
                assertThat(rest.size()).isEqualTo(rows.kvs().size() - page.size());
                for (int i = 0; i < rest.size(); i++) {
                    assertThat(rest.length(i))
                            .isEqualTo(rows.kvs().get(page.size() + i).length());
                }
                for (var encoded : page) {
                    var pair = KeyValue.decode(encoded);
                    assertThat(pair.key()).isEqualTo(left.firstKey());
                    assertThat(pair.value()).isEqualTo(left.remove(pair.key()));
                    from = pair.key().concat(Bytes.of((byte) 0));
                }
            }
        }
    }

    @Test
    void valuesWithTheSameBeginningAreSorted() {
        for (int seed = 0; seed < 20; seed++) {
            var bench = new Bench();
            var pairs = fill(bench, new Random(seed));
            var ascending = Comparator.<Bytes, Bytes>comparing(key -> pairs.getOrDefault(key, Bytes.EMPTY));
            assertThat(read(bench, key(0), 100, 0, 1 + seed % 2, 4).kvs().stream()
                            .map(RecordCodec::key)
                            .toList())
                    .isEqualTo(pairs.keySet().stream()
                            .sorted(seed % 2 == 0 ? ascending : ascending.reversed())
                            .limit(100)
                            .toList());
        }
    }

    private static NavigableMap<Bytes, Bytes> fill(Bench bench, Random random) {
        var pairs = new TreeMap<Bytes, Bytes>();
        for (int i = 0; i < 300; i++) {
            var key = key(random.nextInt(300));
            var value = "\0".repeat(random.nextInt(50)) + "v".repeat(random.nextInt(3) * random.nextInt(100));
            bench.put(key.toStringUtf8(), value);
            pairs.put(key, Bytes.utf8(value));
        }
        return pairs;
    }

    private static RangeResult.Rows read(Bench bench, Bytes from, int limit, long revision, int order, int target) {
        return (RangeResult.Rows) bench.store.range(
                new RangeRequest(from, key(300), limit, revision, order, target, false, false, false, 0, 0, 0, 0));
    }
}
