// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** The sizes and the order of the keys and values of a data set. All keys begin with {@link Data#PREFIX}. */
enum Shape {
    /** Limited by the number of keys that the heap can hold, so it is smaller than the heap. */
    TINY,
    MEDIUM,
    LARGE,
    TINY_THEN_LARGE,
    LARGE_THEN_TINY,
    /** Sizes alternate, and the order of the writes is not that of the keys. */
    SHUFFLED,
    LONG_KEYS,
    HOT_KEY,
    MOSTLY_DELETED,
    /** Each key has its own lease. */
    LEASES;

    /** A put, or a deletion if the value has no bytes. */
    record Write(String key, int valueBytes) {}

    /** Returns the writes of about as many bytes as {@code count} values of {@code large} bytes have. */
    List<Write> writes(int count, int large) {
        var writes = new ArrayList<Write>();
        switch (this) {
            case TINY -> add(writes, 100 * count, i -> 1);
            case MEDIUM -> add(writes, 64 * count, i -> large / 64);
            case LARGE -> add(writes, count, i -> large);
            case TINY_THEN_LARGE -> add(writes, 9 * count, i -> i < 8 * count ? 1 : large);
            case LARGE_THEN_TINY -> add(writes, 9 * count, i -> i < count ? large : 1);
            case SHUFFLED -> {
                add(writes, 32 * count, i -> Math.max(1, large >> (i % 64 < 20 ? i % 64 : 20)));
                Collections.shuffle(writes, new Random(1));
            }
            case LONG_KEYS -> {
                add(writes, 2 * count, i -> large / 2);
                writes.replaceAll(write -> new Write(write.key() + "x".repeat(3000), write.valueBytes()));
            }
            case HOT_KEY -> writes.addAll(Collections.nCopies(4 * count, new Write(key(0), large / 4)));
            case MOSTLY_DELETED -> {
                add(writes, 16 * count, i -> large / 16);
                IntStream.range(0, 16 * count).filter(i -> i % 8 != 0).forEach(i -> writes.add(new Write(key(i), 0)));
            }
            case LEASES -> add(writes, 16 * count, i -> large / 16);
        }
        return writes;
    }

    private static void add(List<Write> writes, int count, IntUnaryOperator valueBytes) {
        IntStream.range(0, count).forEach(i -> writes.add(new Write(key(i), valueBytes.applyAsInt(i))));
    }

    private static String key(int number) {
        return Data.PREFIX + (1_000_000 + number);
    }
}
