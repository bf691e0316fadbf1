// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.WriteBatch;

/** The records of one {@link BufferedBackend#putGenerated}. Immutable. */
final class GeneratedRecords {
    private final List<WriteBatch.Write> writes;
    private final Bytes first;
    private final long bytes;

    GeneratedRecords(int count, IntFunction<WriteBatch.Write> records) {
        writes = new WriteBatch(count, records).writes();
        first = writes.get(0).key();
        bytes = writes.stream()
                .mapToLong(write -> SizeEstimate.recordBytes(
                        write.key().length(), valueOf(write).length()))
                .sum();
    }

    static Bytes valueOf(WriteBatch.Write write) {
        return Objects.requireNonNull(write.value());
    }

    List<WriteBatch.Write> writes() {
        return writes;
    }

    /** Returns the size as etcd counts it. */
    long bytes() {
        return bytes;
    }

    boolean reachesDownTo(Bytes key) {
        return first.compareTo(key) <= 0;
    }

    @Nullable
    Bytes get(Bytes key) {
        int index = lower(key);
        return index < writes.size() && writes.get(index).key().equals(key)
                ? writes.get(index).value()
                : null;
    }

    /** Returns the index of the first record that is not below the key. */
    private int lower(Bytes key) {
        int low = 0;
        int high = reachesDownTo(key) ? writes.size() : 0;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (writes.get(middle).key().compareTo(key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    Source source(Bytes from, Bytes to) {
        int end = to.isEmpty() ? writes.size() : lower(to);
        return new Source() {
            private int index = lower(from) - 1;

            @Override
            public boolean next() {
                return ++index < end;
            }

            @Override
            public Bytes key() {
                return writes.get(index).key();
            }

            @Override
            public Bytes value() {
                return valueOf(writes.get(index));
            }
        };
    }
}
