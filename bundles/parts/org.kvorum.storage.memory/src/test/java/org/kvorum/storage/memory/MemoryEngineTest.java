// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.contract.StorageEngineContract;

@Tag("full")
final class MemoryEngineTest extends StorageEngineContract {
    @Override
    protected StorageEngine engine() {
        return new MemoryEngine();
    }

    /** A large deletion is written before the earlier revisions of its batch, for example. */
    @Test
    void findsRecordsThatWereWrittenBelowTheFirstOne() {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            var keys = new TreeSet<Bytes>();
            try (var store = engine().open(new StoreOptions(Path.of("nowhere"), 1 << 20, false))) {
                for (long run = 5; 0 < run; run--) {
                    var batch = new WriteBatch();
                    int count = 1 + random.nextInt(3000);
                    boolean ascending = random.nextBoolean();
                    for (int i = 0; i < count; i++) {
                        var key = Bytes.bigEndian(run * 10_000 + (ascending ? i : -i));
                        batch.put(Bucket.KEY, key, key);
                        keys.add(key);
                    }
                    store.write(batch);
                }
                try (var view = store.view();
                        var cursor = view.cursor(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
                    for (var key : keys) {
                        assertThat(view.get(Bucket.KEY, key))
                                .as("seed %d", seed)
                                .isEqualTo(key);
                        assertThat(cursor.next()).isTrue();
                        assertThat(cursor.key()).as("seed %d", seed).isEqualTo(key);
                    }
                }
            }
        }
    }
}
