// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.DiskFile;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Castagnoli;

/**
 * Files of blocks with a chained checksum. All methods block. Not thread-safe.
 *
 * <p>Each block has a big-endian {@code int} length, a checksum, and its bytes. An empty block ends the file; without
 * it, the file is incomplete. The checksum is a CRC-32C of a seed and all blocks so far with their lengths, so zeros
 * are not a valid end, and a block is only valid in its place.
 */
public final class BlockFile {
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** Otherwise a WAL fsync, on the same disk, could have to wait for the whole file. */
    private static final int SYNC_BYTES = 8 << 20;

    private BlockFile() {}

    private static int firstChecksum(long seed) {
        return Castagnoli.update(0, Bytes.bigEndian(seed));
    }

    private static int nextChecksum(int before, Bytes block) {
        return Castagnoli.update(Castagnoli.update(before, Bytes.bigEndian(block.length())), block);
    }

    /** Appends blocks to an empty file, which the caller closes. */
    public static final class Writer {
        private final DiskFile file;
        private long position;
        private long synced;
        private int checksum;

        /** @param seed the number that a reader must know */
        public Writer(DiskFile file, long seed) {
            this.file = file;
            this.checksum = firstChecksum(seed);
        }

        /** Appends a block; nothing happens if it is empty. */
        public void add(Bytes block) throws IOException {
            if (!block.isEmpty()) {
                write(block);
            }
        }

        /** Ends and syncs the file, and returns the checksum of all of it. */
        public int finish() throws IOException {
            write(Bytes.EMPTY);
            file.sync();
            return checksum;
        }

        private void write(Bytes block) throws IOException {
            checksum = nextChecksum(checksum, block);
            var framed = ByteBuffer.allocate(HEADER_BYTES + block.length())
                    .putInt(block.length())
                    .putInt(checksum)
                    .put(block.asByteBuffer())
                    .flip();
            file.write(framed, position);
            position += HEADER_BYTES + block.length();
            if (SYNC_BYTES <= position - synced) {
                file.sync();
                synced = position;
            }
        }
    }

    /** A position in a file. It holds no file open. */
    public static final class Reader {
        private long position;
        private int checksum;

        /** @param seed that of the writer */
        public Reader(long seed) {
            this.checksum = firstChecksum(seed);
        }

        /** Returns the next block, which is empty at the end; {@code null} if it is corrupt or missing. */
        public @Nullable Bytes next(DiskFile file) throws IOException {
            var header = read(file, position, HEADER_BYTES);
            int length = header == null ? -1 : header.getInt();
            var block = length < 0 ? null : read(file, position + HEADER_BYTES, length);
            if (header == null || block == null) {
                return null;
            }
            var body = Bytes.copyOf(block);
            position += HEADER_BYTES + (long) length;
            checksum = nextChecksum(checksum, body);
            return checksum == header.getInt() ? body : null;
        }

        /** Returns the checksum of all blocks so far; at the end, that of {@link Writer#finish}. */
        public int checksum() {
            return checksum;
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
    }
}
