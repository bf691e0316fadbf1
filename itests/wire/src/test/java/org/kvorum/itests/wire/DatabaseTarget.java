// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.bbolt.BboltEngine;
import org.kvorum.storage.bbolt.BboltFormat;

/**
 * Pages of the database. The input is a list of changes to a valid file without Kvorum's checksum, as etcd writes it.
 * The file is read as a snapshot and opened as a store. A store that opens must be readable, must take a write, and
 * must open again.
 */
final class DatabaseTarget implements FuzzTarget {
    private static final int PAGE = 4096;
    private static final int META_CHECKSUM = 72;
    private static final StoreOptions OPTIONS = new StoreOptions(Path.of("/snap"), 1 << 16, false);
    private static final Path FILE = OPTIONS.directory().resolve("db");
    private static final List<Bucket> BUCKETS = List.of(Bucket.KEY, Bucket.META, Bucket.LEASE);

    private final byte[] valid = valid();

    /** Returns a file with a tree of three levels, overflow pages, and a bucket inside of the root page. */
    private static byte[] valid() {
        var batch = new WriteBatch()
                .put(Bucket.META, Bytes.utf8("term"), Bytes.bigEndian(1))
                .put(Bucket.LEASE, Bytes.utf8("large"), Bytes.wrap(new byte[5000]));
        for (int i = 0; i < 14; i++) {
            batch.put(Bucket.KEY, key(2 * i), Bytes.utf8("v".repeat(i)));
        }
        try (var store = new BboltEngine().on(new MemoryDisk()).open(OPTIONS)) {
            store.write(batch);
            try (var view = store.view();
                    var snapshot = new BboltFormat().snapshot(view, BUCKETS)) {
                var file = ByteBuffer.allocate((int) snapshot.sizeBytes());
                while (file.hasRemaining()) {
                    var unused = snapshot.read(file);
                }
                return file.array();
            }
        }
    }

    private static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(1000).putInt(number).array());
    }

    @Override
    public void run(byte[] input) throws IOException {
        var disk = new MemoryDisk();
        disk.createDirectories(OPTIONS.directory());
        try (var file = disk.openForWriting(FILE)) {
            file.write(changed(new FuzzInput(input)), 0);
        }
        var engine = new BboltEngine().on(disk);
        Store store;
        try {
            var unused = new BboltFormat().read(disk, FILE, batch -> {});
            store = engine.open(OPTIONS);
        } catch (SnapshotException | CorruptStoreException | UnsupportedFormatException e) {
            return;
        }
        try (store) {
            readAll(store);
            var batch = new WriteBatch().delete(Bucket.KEY, key(0)).delete(Bucket.KEY, key(26));
            BUCKETS.forEach(bucket -> batch.put(bucket, key(7), Bytes.utf8("new")));
            store.write(batch);
        }
        try (var again = engine.open(OPTIONS)) {
            readAll(again);
        }
    }

    private static void readAll(Store store) {
        try (var view = store.view()) {
            for (var bucket : BUCKETS) {
                try (var cursor = view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
                    while (cursor.next()) {
                        if (!cursor.value().equals(view.get(bucket, cursor.key()))) {
                            throw new AssertionError("a search does not find what a cursor finds in " + bucket);
                        }
                    }
                }
            }
        }
    }

    private ByteBuffer changed(FuzzInput in) {
        var file = ByteBuffer.wrap(valid.clone()).order(ByteOrder.LITTLE_ENDIAN);
        while (in.hasMore()) {
            int page = in.u8() % (valid.length / PAGE);
            int kind = in.u8();
            // Most changes go to the header and the table at the start of a page.
            int at = page * PAGE + ((kind & 8) == 0 ? in.u8() : in.u16() % PAGE);
            file.put(at, in.take(Math.min(1 + kind % 8, valid.length - at)));
        }
        for (int meta = 0; meta <= PAGE; meta += PAGE) {
            long hash = 0xcbf29ce484222325L;
            for (int i = 16; i < META_CHECKSUM; i++) {
                hash = (hash ^ (file.get(meta + i) & 0xff)) * 0x100000001b3L;
            }
            file.putLong(meta + META_CHECKSUM, hash).put(meta + META_CHECKSUM + 8, new byte[16]);
        }
        return file;
    }

    @Override
    public long allowedBytes(byte[] input) {
        return 64L * valid.length + 64L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        return List.of(new byte[0], new byte[] {2, 0, 10, 1}, new byte[] {0, 0, 48, 3});
    }
}
