// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.bytes.Bytes;

/** The encoded pairs of index rows, read on demand. */
final class RowPairs extends AbstractList<Bytes> implements StoredPairs {
    /** The size of the pieces that are read together; a piece ends with the pair that reaches it. */
    private static final long PIECE_BYTES = 256L << 10;

    private final List<KeyState> rows;
    private final int[] lengths;
    private final PairReader reader;
    private final OpenReads.@Nullable Hold hold;

    /**
     * Creates the list.
     *
     * @param lengths the length of each pair
     * @param reader reads the pairs of some rows
     * @param hold prevents the deletion of the rows' records; {@code null} if another list does that
     */
    RowPairs(List<KeyState> rows, int[] lengths, PairReader reader, OpenReads.@Nullable Hold hold) {
        this.rows = rows;
        this.lengths = lengths;
        this.reader = reader;
        this.hold = hold;
    }

    @Override
    public int size() {
        return rows.size();
    }

    @Override
    public Bytes get(int index) {
        var pair = reader.readAll(rows.subList(index, index + 1))[0];
        requireLength(index, pair.length());
        return pair;
    }

    @Override
    public void copyTo(int from, int to, ByteBuffer target, int[] positions) {
        reader.read(rows.subList(from, to), (index, pair) -> {
            requireLength(from + index, pair.remaining());
            target.put(positions[index], pair, pair.position(), pair.remaining());
        });
        if (to == rows.size()) {
            release();
        }
    }

    private void requireLength(int index, int bytes) {
        if (bytes != lengths[index]) {
            throw new IllegalStateException("a record has " + bytes + " bytes, but the index says " + lengths[index]
                    + ": restore the member from a snapshot");
        }
    }

    @Override
    public int length(int index) {
        return lengths[index];
    }

    @Override
    public StoredPairs first(long bytesMax) {
        int count = 1;
        for (long bytes = lengths[0]; count < size() && bytes + lengths[count] <= bytesMax; count++) {
            bytes += lengths[count];
        }
        return count == size() ? this : new RowPairs(rows.subList(0, count), lengths, reader, null);
    }

    @Override
    public StoredPairs from(int index) {
        return new RowPairs(rows.subList(index, size()), Arrays.copyOfRange(lengths, index, size()), reader, hold);
    }

    @Override
    public void release() {
        if (hold != null) {
            hold.release();
        }
    }

    @Override
    public Iterator<Bytes> iterator() {
        return new Walk();
    }

    private final class Walk implements Iterator<Bytes> {
        private Bytes[] piece = {};
        private int inPiece;
        private int next;

        @Override
        public boolean hasNext() {
            return inPiece < piece.length || next < rows.size();
        }

        @Override
        public Bytes next() {
            if (inPiece == piece.length) {
                readPiece();
            }
            return piece[inPiece++];
        }

        private void readPiece() {
            if (next == rows.size()) {
                throw new NoSuchElementException();
            }
            int end = next;
            long bytes = 0;
            while (end < rows.size() && bytes < PIECE_BYTES) {
                bytes += lengths[end++];
            }
            piece = reader.readAll(rows.subList(next, end));
            inPiece = 0;
            next = end;
            if (end == rows.size()) {
                release();
            }
        }
    }
}
