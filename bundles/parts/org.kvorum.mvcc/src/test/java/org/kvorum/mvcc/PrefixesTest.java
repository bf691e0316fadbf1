// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.bytes.Bytes;

final class PrefixesTest {
    private static final Percentage ROUGHLY = Percentage.withPercentage(10);

    private final Bench bench = new Bench();

    @ParameterizedTest
    @CsvSource({
        "/a/1 /a/2 /b/1, /a/=2 /b/=1",
        "/r/events/1 /r/events/2 /r/pods/1, /r/events/=2 /r/pods/=1",
        "/a/1/x /a/2/x /a/3/x /a/4/x /a/5/x /a/6/x, /a/=6",
        "/a/1 /a/2 /a/b/1, /a/=3",
        "/a/b/c/d/e/1, /a/b/c/=1",
        "user:1 user:2 job17 job18 job19, job=3 user:=2",
        "/a/1 /b/1 /c/1 /d/1 /d/2, /d/=2 /a/=1 /b/=1"
    })
    void keysAreGroupedWhereThatTellsMost(String keys, String prefixes) {
        var sample = Stream.of(keys.split(" "))
                .map(key -> new PrefixSize(Bytes.utf8(key), 1, 0))
                .toList();
        assertThat(Prefixes.largest(sample, 3))
                .map(size -> size.prefix().toStringUtf8() + "=" + size.bytes())
                .containsExactly(prefixes.split(" "));
    }

    @Test
    void oldRevisionsAndDeletedKeysCountUntilTheyAreCompacted() {
        for (int i = 0; i < 2000; i++) {
            bench.put("/live/" + i, "x".repeat(490));
            bench.put("/gone/" + i, "x".repeat(1000));
            bench.put("/hot/key", "x".repeat(2000));
        }
        bench.put("/hot/key", "small");
        bench.delete("/gone/", "/gone0");

        var sizes = bench.store.largestPrefixes(5);
        assertThat(sizes).map(size -> size.prefix().toStringUtf8()).containsExactly("/hot/", "/gone/", "/live/");
        assertThat(sizes.get(0).historyBytes()).isCloseTo(4_000_000, ROUGHLY);
        assertThat(sizes.get(1).historyBytes()).isCloseTo(2_000_000, ROUGHLY);
        assertThat(sizes.get(2).bytes()).isCloseTo(1_000_000, ROUGHLY);
        assertThat(sizes.get(2).historyBytes()).isZero();

        bench.compactFully(bench.store.revision());
        assertThat(bench.store.largestPrefixes(1).get(0).prefix()).isEqualTo(Bytes.utf8("/live/"));
    }

    @Test
    void anEmptyStoreHasNone() {
        assertThat(bench.store.largestPrefixes(5)).isEmpty();
    }
}
