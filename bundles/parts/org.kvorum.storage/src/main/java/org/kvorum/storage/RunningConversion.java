// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import org.kvorum.api.storage.Conversion;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.spi.storage.StoreView;

/** The progress of a {@link Conversion}. Protected by the engine lock. */
final class RunningConversion {
    /** Larger than the pieces of a migration: no commit runs between these, and each costs an fsync. */
    private static final int PIECE_RECORDS = 10_000;

    private static final int PIECE_BYTES = 4 << 20;

    private final Conversion conversion;
    private final DatabaseStore target;
    private final CopyPosition position = new CopyPosition(PIECE_RECORDS, PIECE_BYTES);

    /** @param target the target of the conversion, as the backend uses it */
    RunningConversion(Conversion conversion, DatabaseStore target) {
        this.conversion = conversion;
        this.target = target;
    }

    /** Copies the next records of the database, and returns whether the target has all of them. */
    boolean copyPiece(StoreView database) {
        target.write(position.next(database));
        return position.isAtEnd();
    }

    DatabaseStore target() {
        return target;
    }

    /** See {@link Conversion#finish}. */
    void finish() {
        conversion.finish();
    }
}
