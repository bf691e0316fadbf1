// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.IOException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** An object is missing, or is not what its name says. Reading it again does not help. */
public final class CorruptObjectException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    private final String object;

    /**
     * Creates the exception.
     *
     * @param finding continues the sentence "the object X …"
     */
    public CorruptObjectException(String object, String finding, @Nullable Throwable cause) {
        super("the object " + object + " " + finding, cause);
        this.object = object;
    }

    public boolean isSnapshot() {
        return object.contains(SnapshotName.ENDING);
    }

    /** Returns the whole name of the object. */
    public String object() {
        return object;
    }
}
