// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.Serial;

/**
 * Corruption inside a page. The caller adds the file and the page, and throws a
 * {@link org.kvorum.api.snapshot.SnapshotException}.
 */
final class CorruptPageException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    /** The position in the page, in bytes. */
    final long offset;

    CorruptPageException(long offset, String message) {
        super(message);
        this.offset = offset;
    }
}
