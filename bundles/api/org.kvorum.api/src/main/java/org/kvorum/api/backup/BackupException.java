// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.io.IOException;
import java.io.Serial;

/**
 * A backup cannot be read, or does not have the requested state. The message says why, and names the latest recoverable
 * point in time if there is one.
 */
public final class BackupException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    /** Creates the exception. */
    public BackupException(String message) {
        super(message);
    }

    /** Creates the exception with its cause. */
    public BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
