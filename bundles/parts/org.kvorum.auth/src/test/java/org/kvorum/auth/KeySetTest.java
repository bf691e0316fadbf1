// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/** Compares the merged intervals with a check of every key. */
final class KeySetTest {
    private static final List<Bytes> LETTERS =
            List.of(Bytes.of((byte) 0), Bytes.utf8("a"), Bytes.utf8("b"), Bytes.utf8("c"), Bytes.utf8("d"));

    /**
     * All keys of one to three letters: between two ends of up to two letters there is always one of them, if there is
     * any key at all.
     */
    private static final List<Bytes> KEYS = keys(3);

    private static List<Bytes> keys(int lengthMax) {
        var all = new ArrayList<Bytes>();
        var last = List.of(Bytes.EMPTY);
        for (int length = 1; length <= lengthMax; length++) {
            last = last.stream()
                    .flatMap(start -> LETTERS.stream().map(start::concat))
                    .toList();
            all.addAll(last);
        }
        return all;
    }

    @Test
    void coversAnIntervalIfEveryKeyInItIsGranted() {
        var random = new Random(5);
        var ends = keys(2);
        int covered = 0;
        for (int round = 0; round < 20_000; round++) {
            var granted = IntStream.range(0, random.nextInt(6))
                    .mapToObj(i -> random(random, ends))
                    .filter(range -> !range.isEmpty())
                    .toList();
            var asked = random(random, ends);
            boolean expected = KEYS.stream()
                    .filter(asked.isEmpty() ? asked.key()::equals : asked::contains)
                    .allMatch(key -> granted.stream().anyMatch(range -> range.contains(key)));
            // For an inverted range, etcd may miss the permission: see InvertedRangeTest.
            boolean mayMiss = asked.isEmpty()
                    && granted.stream()
                            .anyMatch(range -> asked.rangeEnd().compareTo(range.key()) <= 0
                                    && range.key().compareTo(asked.key()) < 0
                                    && !range.contains(asked.key()));
            if (!expected || !mayMiss) {
                assertThat(KeySet.of(granted).covers(asked))
                        .as("%s in %s", asked, granted)
                        .isEqualTo(expected);
            }
            var merged = KeySet.of(granted).ranges();
            assertThat(merged.stream().anyMatch(range -> range.contains(asked.key())))
                    .isEqualTo(granted.stream().anyMatch(range -> range.contains(asked.key())));
            covered += expected ? 1 : 0;
        }
        assertThat(covered).isBetween(1_000, 15_000);
    }

    private static KeyRange random(Random random, List<Bytes> ends) {
        var key = ends.get(random.nextInt(ends.size()));
        return switch (random.nextInt(4)) {
            case 0 -> KeyRange.single(key);
            case 1 -> new KeyRange(key, Bytes.of((byte) 0));
            default -> new KeyRange(key, ends.get(1 + random.nextInt(ends.size() - 1)));
        };
    }
}
