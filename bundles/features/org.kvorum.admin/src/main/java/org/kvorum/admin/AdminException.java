// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin;

import java.io.Serial;

/** An operation of this library cannot complete. The message is for an operator, and begins in lower case. */
public final class AdminException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final boolean canceled;

    /** Creates an exception that says what failed. */
    public AdminException(String message) {
        this(message, false);
    }

    private AdminException(String message, boolean canceled) {
        super(message);
        this.canceled = canceled;
    }

    /** Returns the exception for an operation that was stopped or interrupted. */
    public static AdminException canceled() {
        return new AdminException(GoStatus.CANCELED, true);
    }

    /** Returns whether the operation was stopped or interrupted. */
    public boolean isCanceled() {
        return canceled;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
