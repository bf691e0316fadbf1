// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import java.io.Serial;

/** A store cannot be opened, read or written. The message gives the problem, the location and what to do. */
public sealed class StorageException extends RuntimeException permits CorruptStoreException {
    @Serial
    private static final long serialVersionUID = 1;

    /** Creates the exception with its cause. */
    public StorageException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Creates the exception. */
    public StorageException(String message) {
        super(message);
    }
}
