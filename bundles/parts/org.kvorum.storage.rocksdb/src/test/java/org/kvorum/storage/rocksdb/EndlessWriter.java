// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.nio.file.Path;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;

/** A process that writes numbered batches until it is killed, and prints the number of each durable batch. */
final class EndlessWriter {
    static final Bucket LATEST = new Bucket("latest");
    static final int KEYS = 200;

    private EndlessWriter() {}

    public static void main(String[] args) {
        var options = new StoreOptions(Path.of(args[0]), 32 << 20, true);
        var store = new RocksEngine().open(options);
        for (int round = Integer.parseInt(args[1]); ; round++) {
            store.write(batch(round));
            if (round % 10 == 9) {
                store.reclaim();
            }
            System.out.println(round);
        }
    }

    /** A batch writes its number to all keys, and deletes half of the keys of the batch before the previous one. */
    static WriteBatch batch(int round) {
        var batch = new WriteBatch();
        for (int i = 0; i < KEYS; i++) {
            batch.put(Bucket.KEY, key(round, i), Bytes.wrap(new byte[300]));
            batch.put(LATEST, Bytes.bigEndian(i), Bytes.bigEndian(round));
            if (i % 2 == 0) {
                batch.delete(Bucket.KEY, key(round - 2, i));
            }
        }
        return batch;
    }

    static Bytes key(int round, int i) {
        return Bytes.bigEndian((long) round * KEYS + i);
    }
}
