// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.io.Serial;
import org.kvorum.spi.storage.CorruptStoreException;

/**
 * A record in the index is missing in the backend: a compaction has deleted it during the read, or the engine has lost
 * it.
 */
final class RecordGoneException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    RecordGoneException(KeyState row) {
        super("the record of revision " + row.mod() + "/" + row.sub() + " is missing", null, false, false);
    }

    /** Returns the exception for the case that no compaction has deleted the record. */
    CorruptStoreException lost() {
        return new CorruptStoreException(getMessage() + ": the engine has lost it", this);
    }
}
