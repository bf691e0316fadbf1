// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.Serial;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** An object is missing, or is not what its name says. Reading it again does not help. */
public final class CorruptObjectException extends UnreadableObjectException {
    @Serial
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param finding continues the sentence "the object X …"
     */
    public CorruptObjectException(String object, String finding, @Nullable Throwable cause) {
        super(object, "the object " + object + " " + finding, cause);
    }

    /**
     * Returns whether a snapshot was read and is corrupt. A missing one may be on a file system that is not mounted.
     */
    public boolean isCorruptSnapshot() {
        return object().contains(SnapshotName.ENDING) && !(getCause() instanceof NoSuchFileException);
    }
}
