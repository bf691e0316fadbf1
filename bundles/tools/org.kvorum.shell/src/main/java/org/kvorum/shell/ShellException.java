// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.Serial;

/** The failure of a command, with a message for the user. */
@SuppressWarnings("OverrideThrowableToString")
final class ShellException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final int code;

    ShellException(String message) {
        this(message, 1);
    }

    ShellException(String message, int code) {
        super(message, null, false, false);
        this.code = code;
    }

    /** Returns the exit code. */
    int code() {
        return code;
    }

    /** Returns only the message, because some shells print this text. */
    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
