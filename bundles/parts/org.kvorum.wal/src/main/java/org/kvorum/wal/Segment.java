// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.wal.WalException;
import org.kvorum.api.wal.WalOptions;

/**
 * The segment that is being written.
 *
 * <p>Its length is set in advance, so that a sync need not write it. Its blocks are allocated in steps, by writing
 * zeros after the frames shortly before they are needed. Zeros for the whole segment at once would delay the first
 * start and the syncs of other processes.
 */
final class Segment implements Closeable {
    private static final int PIECE_BYTES_MIN = 4 << 10;
    private static final int PIECE_BYTES_MAX = 32 << 10;
    private static final int PIECES = 32;
    private static final int LARGE_WRITE_BYTES = 128 << 10;

    private final DiskFile file;
    private final long bytes;
    private final boolean fsync;
    private final ByteBuffer zeros;
    private final WalSeries series;
    private Path path;
    private volatile long position;
    private @Nullable Preparation beforeTruncate;
    /** The end of the allocated blocks. */
    private long reserved;

    @FunctionalInterface
    interface Preparation {
        void run(DiskFile file) throws IOException;
    }

    private Segment(DiskFile file, Path path, long bytes, long position, boolean fsync, WalSeries series) {
        this.series = series;
        this.file = file;
        this.path = path;
        this.bytes = bytes;
        this.position = position;
        this.reserved = position;
        this.fsync = fsync;
        this.zeros = ByteBuffer.allocateDirect((int) Math.min(PIECE_BYTES_MAX, bytes));
    }

    /** Creates an empty segment. */
    static Segment create(Disk disk, Path path, WalOptions options, WalSeries series) throws IOException {
        var segment = open(disk, path, options, 0, series, file -> {});
        try {
            segment.prepare();
            return segment;
        } catch (IOException e) {
            segment.file.close();
            throw e;
        }
    }

    /**
     * Opens a segment for writing from the position on, and changes nothing yet.
     *
     * @param beforeTruncate runs before {@link #prepare} truncates the content after the position
     */
    static Segment open(
            Disk disk, Path path, WalOptions options, long position, WalSeries series, Preparation beforeTruncate)
            throws IOException {
        var segment =
                new Segment(disk.openForWriting(path), path, options.segmentBytes(), position, options.fsync(), series);
        segment.beforeTruncate = beforeTruncate;
        return segment;
    }

    /**
     * At the first call, truncates the content after the position, durably after the next {@link #sync}. Call it before
     * the first write.
     */
    void prepare() throws IOException {
        if (beforeTruncate != null) {
            beforeTruncate.run(file);
            beforeTruncate = null;
            file.truncate(position);
            if (position < bytes) {
                file.write(ByteBuffer.allocate(1), bytes - 1);
            }
        }
    }

    boolean isPrepared() {
        return beforeTruncate == null;
    }

    /** Writes the frames and clears the encoder. After a failure, truncates what was written, if possible. */
    void write(FrameEncoder frames) throws IOException {
        if (frames.length() == 0) {
            return;
        }
        long end = position + frames.length();
        long start = series.now();
        try {
            reserve(end);
            file.write(frames.frames(), position);
        } catch (IOException e) {
            try {
                file.truncate(position);
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            throw failed("written", e);
        }
        series.written(end - position, start);
        position = end;
        frames.clear();
    }

    /**
     * Linux caches the bytes of one write as one folio, and counts all of it as written whenever an append changes it.
     * So the zeros are written in aligned pieces, of about the size of the appends.
     */
    private void reserve(long end) throws IOException {
        // A large write allocates its own blocks: zeros would double its bytes to save one update of the metadata.
        if (end > reserved && end < bytes && end - position < LARGE_WRITE_BYTES) {
            long piece = Math.max(PIECE_BYTES_MIN, Math.min(PIECE_BYTES_MAX, Long.highestOneBit(end - position)));
            reserved = end;
            for (int i = 0; i < PIECES && reserved < bytes; i++) {
                long next = Math.min(bytes, (reserved / piece + 1) * piece);
                file.write(zeros.clear().limit((int) (next - reserved)), reserved);
                reserved = next;
            }
        }
    }

    void sync() throws IOException {
        if (fsync) {
            try {
                file.sync();
            } catch (IOException e) {
                throw failed("synced", e);
            }
        }
    }

    /** Removes the unused rest of the segment. */
    void trim() throws IOException {
        file.truncate(position);
    }

    /** Returns the end of the written frames. Thread-safe. */
    long position() {
        return position;
    }

    boolean isFull() {
        return position >= bytes;
    }

    void renamed(Path to) {
        path = to;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private WalException failed(String what, IOException cause) {
        var failure = new WalException("WAL file " + path + " cannot be " + what + " at offset " + position + ": "
                + cause + "; acknowledged writes are safe: check the disk (is it full?), then restart the member");
        failure.initCause(cause);
        return failure;
    }
}
