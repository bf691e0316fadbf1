// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import static org.kvorum.bytes.wire.WireReader.findBytes;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.kvorum.api.env.Disk;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.support.BlockFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backend snapshots: files that persist the data of in-memory engines. Each file contains all buckets of a store.
 *
 * <p>It is a {@link BlockFile} whose seed is the log index. A block has records of bucket, key and value.
 */
public record BackendSnapshot(Disk disk, Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(BackendSnapshot.class);
    private static final String SUFFIX = ".snapshot";
    private static final int BLOCK_BYTES = 1 << 20;
    private static final int RECORD = 1;

    /** Writes the snapshot for the log index. After a crash, the snapshot is either complete or does not exist. */
    void save(long index, StoreView view) throws IOException {
        disk.createDirectories(directory);
        var temporary = directory.resolve("tmp" + SUFFIX);
        disk.delete(temporary);
        try (var file = disk.openForWriting(temporary)) {
            var blocks = new BlockFile.Writer(file, index);
            var block = new WireWriter(BLOCK_BYTES);
            for (var bucket : Bucket.all()) {
                try (var cursor = view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
                    while (cursor.next()) {
                        block.message(
                                RECORD,
                                record -> record.bytes(1, Bytes.utf8(bucket.name()))
                                        .bytes(2, cursor.key())
                                        .bytes(3, cursor.value()));
                        if (BLOCK_BYTES <= block.length()) {
                            blocks.add(block.toBytes());
                            block.clear();
                        }
                    }
                }
            }
            blocks.add(block.toBytes());
            blocks.finish();
        }
        disk.rename(temporary, path(index));
        disk.syncDirectory(directory);
    }

    /**
     * Fills an empty store from the snapshot for the log index. Returns whether there is a complete snapshot; if not,
     * discard the store.
     */
    boolean load(long index, Store store) throws IOException {
        var path = path(index);
        if (!disk.exists(path)) {
            return false;
        }
        // It is corrupt only if a second read fails too.
        for (int read = 0; read < 2; read++) {
            if (readBlocks(index, store::write)) {
                return true;
            }
        }
        LOG.atWarn().addKeyValue("path", path.toString()).log("the snapshot is corrupt, and is not used");
        return false;
    }

    /** Deletes all snapshots. */
    public void purge() throws IOException {
        purge(Long.MAX_VALUE, 0);
    }

    /**
     * Deletes the snapshots up to the log index, except the newest {@code keep} of them. Later snapshots stay, because
     * the log has no snapshot record for them yet.
     */
    public void purge(long upTo, int keep) throws IOException {
        List<String> snapshots = disk.list(directory).stream()
                .filter(BackendSnapshot::isSnapshot)
                .filter(snapshot -> snapshot.compareTo(name(upTo)) <= 0)
                .toList();
        for (var old : snapshots.subList(0, Math.max(0, snapshots.size() - keep))) {
            disk.delete(directory.resolve(old));
        }
    }

    private static boolean isSnapshot(String name) {
        return name.matches("[0-9a-f]{16}\\" + SUFFIX);
    }

    private Path path(long index) {
        return directory.resolve(name(index));
    }

    private static String name(long index) {
        return String.format(Locale.ROOT, "%016x", index) + SUFFIX;
    }

    private interface BatchSink {
        void accept(WriteBatch batch);
    }

    private boolean readBlocks(long index, BatchSink sink) throws IOException {
        try (var file = disk.openForReading(path(index))) {
            var blocks = new BlockFile.Reader(index);
            for (var block = blocks.next(file); block != null; block = blocks.next(file)) {
                if (block.isEmpty()) {
                    return true;
                }
                sink.accept(decode(block));
            }
            return false;
        } catch (WireFormatException e) {
            return false;
        }
    }

    /** Begins a pass over the newest snapshot. Use it on the loop that saves and deletes snapshots. */
    public ScrubPass scrub() throws IOException {
        var snapshots = disk.list(directory).stream()
                .filter(BackendSnapshot::isSnapshot)
                .toList();
        return new SnapshotScrub(snapshots.isEmpty() ? -1 : HexFormat.fromHexDigitsToLong(snapshots.getLast(), 0, 16));
    }

    private final class SnapshotScrub implements ScrubPass {
        private final long index;
        private final BlockFile.Reader blocks;
        private long sizeBytes;
        private boolean done;

        /** @param index negative if there is no snapshot */
        SnapshotScrub(long index) {
            this.index = index;
            this.blocks = new BlockFile.Reader(index);
            this.done = index < 0;
        }

        @Override
        public long sizeBytes() {
            return sizeBytes;
        }

        @Override
        public boolean isDone() {
            return done;
        }

        @Override
        public long step(long bytesMax) throws IOException {
            try (var file = disk.openForReading(path(index))) {
                sizeBytes = file.size();
                var block = blocks.next(file);
                // Read all again, because the snapshot may have been saved again since the last step.
                if (block == null && !readBlocks(index, batch -> {})) {
                    throw new CorruptStoreException("checksum mismatch in the snapshot " + path(index));
                }
                done = block == null || block.isEmpty();
                return block == null ? sizeBytes : block.length();
            } catch (NoSuchFileException replaced) {
                done = true;
                return 0;
            }
        }
    }

    private static WriteBatch decode(Bytes block) {
        var batch = new WriteBatch();
        var in = new WireReader(block);
        while (in.next()) {
            var record = in.bytes();
            batch.put(new Bucket(findBytes(1, record).toStringUtf8()), findBytes(2, record), findBytes(3, record));
        }
        return batch;
    }
}
