// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.util.zip.CRC32C;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.spi.storage.StorageException;

/** Reads the bytes of a database, followed by their CRC-32C. File loop only. */
final class DatabaseReader {
    static final int PIECE_BYTES = 256 << 10;

    /** The most pieces of one step of a seek, so that other tasks of the loop do not wait too long. */
    private static final int SEEK_PIECES = 64;

    private final SnapshotContent database;
    private final CRC32C checksum = new CRC32C();
    private long position;

    DatabaseReader(SnapshotContent database) {
        this.database = database;
    }

    /**
     * Returns the next bytes; the caller releases them.
     *
     * @param wanted if it goes beyond the database, the whole checksum follows instead
     */
    ByteBuf read(int wanted) throws IOException {
        int count = (int) Math.min(wanted, database.sizeBytes() - position);
        var piece = PooledByteBufAllocator.DEFAULT.directBuffer(wanted);
        try {
            var target = piece.nioBuffer(0, count);
            while (target.hasRemaining()) {
                if (database.read(target) < 0) {
                    throw new IOException("the database snapshot is truncated");
                }
            }
            checksum.update(piece.nioBuffer(0, count));
        } catch (StorageException e) {
            piece.release();
            // The backend has reported any corruption. Only the transfer ends.
            throw new IOException(e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            piece.release();
            throw e;
        }
        position += count;
        piece.writerIndex(count);
        return count < wanted ? piece.writeInt((int) checksum.getValue()) : piece;
    }

    /** Moves towards an offset in the database, by reading it again up to there. Returns whether it has arrived. */
    boolean seek(long offset) throws IOException {
        if (offset < position) {
            database.rewind();
            checksum.reset();
            position = 0;
        }
        for (int i = 0; i < SEEK_PIECES && position < offset; i++) {
            read((int) Math.min(PIECE_BYTES, offset - position)).release();
        }
        return position == offset;
    }
}
