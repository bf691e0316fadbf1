// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.WalException;

/**
 * The last records of a log that is opened, for which no later record shows that they were synced ({@link SyncWindow}).
 *
 * <p>Their fsync may have failed. Linux then keeps them in the page cache, marked as clean: the next process reads
 * them, and its fsync succeeds without writing them. It would append after a gap that shows when the cache is dropped.
 * Only another write makes them durable.
 *
 * @param start where they begin in the last segment
 * @param end where they end
 */
record UnconfirmedRecords(Path directory, SegmentName segment, LogReader.Place start, LogReader.Place end) {
    private static final int PIECE_BYTES = 256 << 10;

    /** Writes the same bytes again; they are durable after the next sync of the file. */
    void rewrite(Disk disk, DiskFile file) throws IOException {
        for (long at = start.offset(); at < end.offset(); at += PIECE_BYTES) {
            int length = (int) Math.min(PIECE_BYTES, end.offset() - at);
            var piece = read(file, at, length);
            // Most of these records are durable, and a wrong read must not replace them.
            if (!piece.equals(read(file, at, length))) {
                throw changed();
            }
            file.write(piece, at);
        }
        // The cache may have been dropped since the log was opened. From now on it cannot, without writing them.
        try (var reader = new LogReader(disk, directory, List.of(segment))) {
            reader.resume(start.offset(), start.crc(), end.offset());
            while (reader.next()) {
                // checks each record
            }
            if (!reader.place().equals(end)) {
                throw changed();
            }
        } catch (CorruptWalException | UnsupportedFormatException e) {
            // The next start decides whether the file is corrupt.
            throw changed();
        }
    }

    private ByteBuffer read(DiskFile file, long position, int length) throws IOException {
        var piece = ByteBuffer.allocate(length);
        while (piece.hasRemaining()) {
            if (file.read(piece, position + piece.position()) < 0) {
                throw changed();
            }
        }
        return piece.flip();
    }

    private WalException changed() {
        return new WalException("two reads of WAL file " + directory.resolve(segment.toString()) + " after offset "
                + start.offset() + " have returned different content: check the disk, then restart the member");
    }
}
