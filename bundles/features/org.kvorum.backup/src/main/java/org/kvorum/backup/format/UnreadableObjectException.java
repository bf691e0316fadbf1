// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.IOException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * One object cannot be used, so a restore tries others. That is no evidence of corruption: a corrupt encryption header
 * looks the same as a wrong key.
 */
public class UnreadableObjectException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    private final String object;

    UnreadableObjectException(String object, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.object = object;
    }

    /** Returns the whole name of the object. */
    public String object() {
        return object;
    }
}
