// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import static org.kvorum.bytes.WireReader.BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.storage.Bucket;
import org.kvorum.api.storage.DamagedStoreException;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.api.storage.Store;
import org.kvorum.api.storage.StoreView;
import org.kvorum.api.storage.WriteBatch;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.Castagnoli;
import org.kvorum.bytes.WireFormatException;
import org.kvorum.bytes.WireReader;
import org.kvorum.bytes.WireWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshot files for in-memory engines. Each file contains all buckets of a store.
 *
 * <p>A file is a sequence of blocks. Each has a big-endian {@code int} length, a checksum, and the block itself:
 * records of bucket, key and value. An empty block ends the file; without it, the file is incomplete. The checksum is a
 * CRC-32C of the log index and all blocks so far with their lengths, so zeros are no end, and a block is only valid in
 * its place.
 */
public record BackendImage(Disk disk, Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(BackendImage.class);
    private static final String SUFFIX = ".image";
    private static final int BLOCK_BYTES = 1 << 20;
    private static final int BLOCK_HEADER_BYTES = 2 * Integer.BYTES;

    /**
     * Syncs after this many bytes. Otherwise a sync of the log, on the same disk, could have to wait for the whole
     * image.
     */
    private static final int SYNC_BYTES = 8 << 20;

    private static final int RECORD = 1;

    /** Writes the image for the log index. After a crash, the image is either complete or does not exist. */
    void save(long index, StoreView view) throws IOException {
        disk.createDirectories(directory);
        var temporary = directory.resolve("tmp" + SUFFIX);
        disk.delete(temporary);
        try (var file = disk.openForWriting(temporary)) {
            var blocks = new BlockWriter(file, index);
            for (var bucket : Bucket.all()) {
                try (var cursor = view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
                    while (cursor.next()) {
                        blocks.add(bucket, cursor.key(), cursor.value());
                    }
                }
            }
            blocks.finish();
            file.sync();
        }
        disk.rename(temporary, path(index));
        disk.syncDirectory(directory);
    }

    /** Fills an empty store from the image for the log index. Returns whether there is a complete image. */
    boolean load(long index, Store store) throws IOException {
        var path = path(index);
        if (!disk.exists(path)) {
            return false;
        }
        if (readBlocks(index, batch -> {}) && readBlocks(index, store::write)) {
            return true;
        }
        LOG.atWarn().addKeyValue("path", path.toString()).log("the image is damaged, and is not used");
        return false;
    }

    private static int firstChecksum(long index) {
        return Castagnoli.update(0, Bytes.bigEndian(index));
    }

    private static int nextChecksum(int before, Bytes block) {
        return Castagnoli.update(Castagnoli.update(before, Bytes.bigEndian(block.length())), block);
    }

    /** Deletes all images. */
    public void purge() throws IOException {
        purge(Long.MAX_VALUE, 0);
    }

    /**
     * Deletes the images up to the log index, except the newest {@code keep} of them. Later images stay, because the
     * log has no snapshot record for them yet.
     */
    public void purge(long upTo, int keep) throws IOException {
        List<String> images = disk.list(directory).stream()
                .filter(BackendImage::isImage)
                .filter(image -> image.compareTo(name(upTo)) <= 0)
                .toList();
        for (var old : images.subList(0, Math.max(0, images.size() - keep))) {
            disk.delete(directory.resolve(old));
        }
    }

    private static boolean isImage(String name) {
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
            var blocks = new BlockReader(index);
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

    /** Begins a pass over the newest image. Use it on the loop that saves and deletes images. */
    public ScrubPass scrub() throws IOException {
        var images = disk.list(directory).stream().filter(BackendImage::isImage).toList();
        return new ImageScrub(
                images.isEmpty() ? -1 : HexFormat.fromHexDigitsToLong(images.get(images.size() - 1), 0, 16));
    }

    private final class ImageScrub implements ScrubPass {
        private final long index;
        private final BlockReader blocks;
        private long sizeBytes;
        private boolean done;

        /** @param index negative if there is no image */
        ImageScrub(long index) {
            this.index = index;
            this.blocks = new BlockReader(index);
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
                // Read all again, because the image may have been saved anew since the last step.
                if (block == null && !readBlocks(index, batch -> {})) {
                    throw new DamagedStoreException("a checksum of the image " + path(index) + " does not match");
                }
                done = block == null || block.isEmpty();
                return block == null ? sizeBytes : block.length();
            } catch (NoSuchFileException replaced) {
                done = true;
                return 0;
            }
        }
    }

    private static final class BlockReader {
        private long position;
        private int crc;

        BlockReader(long index) {
            this.crc = firstChecksum(index);
        }

        /** Returns the next block, which is empty at the end; {@code null} if it is damaged. */
        @Nullable
        Bytes next(DiskFile file) throws IOException {
            var header = read(file, position, BLOCK_HEADER_BYTES);
            int length = header == null ? -1 : header.getInt();
            var block = length < 0 ? null : read(file, position + BLOCK_HEADER_BYTES, length);
            if (header == null || block == null) {
                return null;
            }
            var body = Bytes.copyOf(block);
            position += BLOCK_HEADER_BYTES + (long) length;
            crc = nextChecksum(crc, body);
            return crc == header.getInt() ? body : null;
        }
    }

    private static @Nullable ByteBuffer read(DiskFile file, long position, int length) throws IOException {
        if (file.size() - position < length) {
            return null;
        }
        var buffer = ByteBuffer.allocate(length);
        while (buffer.hasRemaining()) {
            if (file.read(buffer, position + buffer.position()) < 0) {
                return null;
            }
        }
        return buffer.flip();
    }

    private static WriteBatch decode(Bytes block) {
        var batch = new WriteBatch();
        var in = new WireReader(block);
        while (in.next()) {
            var bucket = Bytes.EMPTY;
            var key = Bytes.EMPTY;
            var value = Bytes.EMPTY;
            var record = new WireReader(in.bytes());
            while (record.next()) {
                switch (record.tag()) {
                    case BYTES + 1 -> bucket = record.bytes();
                    case BYTES + 2 -> key = record.bytes();
                    case BYTES + 3 -> value = record.bytes();
                    default -> record.skip();
                }
            }
            batch.put(new Bucket(bucket.toStringUtf8()), key, value);
        }
        return batch;
    }

    private static final class BlockWriter {
        private final DiskFile file;
        private WireWriter block = new WireWriter(BLOCK_BYTES);
        private long position;
        private long synced;
        private int crc;

        BlockWriter(DiskFile file, long index) {
            this.crc = firstChecksum(index);
            this.file = file;
        }

        void add(Bucket bucket, Bytes key, Bytes value) throws IOException {
            block.message(RECORD, record -> record.bytes(1, Bytes.utf8(bucket.name()))
                    .bytes(2, key)
                    .bytes(3, value));
            if (BLOCK_BYTES <= block.length()) {
                flush();
            }
        }

        void finish() throws IOException {
            if (0 < block.length()) {
                flush();
            }
            write(Bytes.EMPTY);
        }

        private void flush() throws IOException {
            write(block.toBytes());
            block = new WireWriter(BLOCK_BYTES);
        }

        private void write(Bytes body) throws IOException {
            crc = nextChecksum(crc, body);
            var framed = ByteBuffer.allocate(BLOCK_HEADER_BYTES + body.length())
                    .putInt(body.length())
                    .putInt(crc)
                    .put(body.asByteBuffer())
                    .flip();
            file.write(framed, position);
            position += BLOCK_HEADER_BYTES + body.length();
            if (SYNC_BYTES <= position - synced) {
                file.sync();
                synced = position;
            }
        }
    }
}
