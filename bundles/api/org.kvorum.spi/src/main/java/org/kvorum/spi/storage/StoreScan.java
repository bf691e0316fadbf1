// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import java.util.function.UnaryOperator;
import org.kvorum.bytes.Bytes;

/**
 * Iterates over records in key order, and only lends their keys and values. So an engine can read all records into the
 * same memory. Valid while its view is open; for one thread at a time.
 */
public final class StoreScan implements AutoCloseable {
    private final StoreCursor cursor;
    private long position;

    /** Creates a scan that owns the cursor. Unlike other cursors, this one may overwrite a record when it moves. */
    public StoreScan(StoreCursor cursor) {
        this.cursor = cursor;
    }

    /** Moves to the next record; {@code false} at the end. Ends the loan of the current record. */
    public boolean next() {
        position++;
        return cursor.next();
    }

    /** Returns the key of the current record. */
    public BorrowedBytes key() {
        return new BorrowedBytes(cursor.key());
    }

    /** Returns the value of the current record. */
    public BorrowedBytes value() {
        return new BorrowedBytes(cursor.value());
    }

    /** Returns a scan that replaces this one, for a view that wraps another. The decorator must keep no record. */
    public StoreScan decorate(UnaryOperator<StoreCursor> decorator) {
        return new StoreScan(decorator.apply(cursor));
    }

    @Override
    public void close() {
        position++;
        cursor.close();
    }

    /** A key or a value in the memory of the engine, until the scan moves or is closed. */
    public final class BorrowedBytes {
        private final Bytes bytes;
        private final long lentAt = position;

        private BorrowedBytes(Bytes bytes) {
            this.bytes = bytes;
        }

        /** Returns the length in bytes. */
        public int length() {
            return bytes.length();
        }

        /**
         * Returns a copy, which may be kept.
         *
         * @throws IllegalStateException if the scan has moved
         */
        public Bytes copy() {
            return Bytes.wrap(unsafeView().toByteArray());
        }

        /**
         * Returns the memory itself, for decoding. The content of the result changes when the scan moves, so keep
         * neither it nor a slice of it.
         *
         * @throws IllegalStateException if the scan has moved
         */
        public Bytes unsafeView() {
            if (lentAt != position) {
                throw new IllegalStateException("the scan has moved; copy a key or a value before that");
            }
            return bytes;
        }
    }
}
