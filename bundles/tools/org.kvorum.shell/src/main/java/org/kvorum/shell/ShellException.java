// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.Serial;

/** The failure of a command, with a message for the user. */
@SuppressWarnings("OverrideThrowableToString")
final class ShellException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final int code;
    private final boolean located;

    ShellException(String message) {
        this(message, 1);
    }

    ShellException(String message, int code) {
        this(message, code, false);
    }

    private ShellException(String message, int code, boolean located) {
        super(message, null, false, false);
        this.code = code;
        this.located = located;
    }

    /** Returns a failure with the place in a script file, unless it has that of an inner statement. */
    static ShellException at(String location, Exception failure) {
        if (failure instanceof ShellException own && own.located) {
            return own;
        }
        return new ShellException(
                location + ErrorFormatter.of(failure).substring(ErrorFormatter.ERROR.length()),
                failure instanceof ShellException own ? own.code : 1,
                !location.isEmpty());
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
