// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.io.Serial;

/**
 * A member cannot start or go on. The message is for its operator: it says what was expected, what was found, and what
 * to do.
 */
public final class StartException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    /** Creates an exception with a message for the operator. */
    public StartException(String message) {
        super(message);
    }

    /** Creates an exception with a message for the operator, and the failure behind it. */
    public StartException(String message, Throwable cause) {
        super(message, cause);
    }
}
