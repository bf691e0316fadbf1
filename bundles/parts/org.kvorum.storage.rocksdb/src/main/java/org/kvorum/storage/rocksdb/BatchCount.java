// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.kvorum.spi.storage.CorruptStoreException;
import org.rocksdb.RocksDBException;

/**
 * Finds out whether batches are lost. RocksDB treats a corrupt or missing end of its log or its manifest as an
 * incomplete write, and opens without it.
 *
 * <p>Each batch adds one to a record, so the record is the number of batches that the database has, also if some in the
 * middle are missing. When a batch is on disk, the number is written to a file as well. The file is not synced: after a
 * power failure it may be behind the record, but it is never ahead of an intact one. Used by the writer only.
 */
final class BatchCount implements AutoCloseable {
    static final String FILE = "kvorum-batches";

    /** In the default column family. The name of a bucket is ASCII, so no other key begins like this. */
    private static final byte[] KEY = {(byte) 0xff};

    /** The operand of the merge operator, which counts in little-endian order. */
    private static final byte[] ONE = {1, 0, 0, 0, 0, 0, 0, 0};

    /** The number and its complement. */
    private static final int FILE_BYTES = 2 * Long.BYTES;

    /** Not a channel, which an interrupt would close. */
    private final RandomAccessFile file;

    private long count;

    /**
     * Returns how many batches the store in the directory must have at least.
     *
     * @throws CorruptStoreException if the file is corrupt, or a database exists without it
     */
    static long expected(Path directory) throws IOException {
        var path = directory.resolve(FILE);
        if (Files.notExists(directory.resolve("CURRENT")) && (Files.notExists(path) || Files.size(path) == 0)) {
            // RocksDB syncs the directory when it creates the database.
            try (var created = new RandomAccessFile(path.toFile(), "rwd")) {
                created.write(encode(0));
            }
        }
        var content = ByteBuffer.wrap(Files.notExists(path) ? new byte[0] : Files.readAllBytes(path));
        if (content.limit() != FILE_BYTES || content.getLong(0) != ~content.getLong(Long.BYTES)) {
            throw new CorruptStoreException(path + " is missing or invalid");
        }
        return content.getLong(0);
    }

    /** @throws CorruptStoreException if the database has fewer batches than expected */
    BatchCount(Database database, long expected) throws RocksDBException, IOException {
        var record = database.rocks().get(KEY);
        count = record == null
                ? 0
                : ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN).getLong();
        if (count < expected) {
            throw new CorruptStoreException("the store " + database.directory() + " has " + count + " batches, but "
                    + expected + " were written");
        }
        file = new RandomAccessFile(database.directory().resolve(FILE).toFile(), "rw");
    }

    /** Makes the batch count itself. */
    static void addTo(org.rocksdb.WriteBatch batch) throws RocksDBException {
        batch.merge(KEY, ONE);
    }

    /** Records that one more batch is on disk. */
    void written() throws IOException {
        count++;
        file.seek(0);
        file.write(encode(count));
    }

    private static byte[] encode(long count) {
        return ByteBuffer.allocate(FILE_BYTES).putLong(count).putLong(~count).array();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
