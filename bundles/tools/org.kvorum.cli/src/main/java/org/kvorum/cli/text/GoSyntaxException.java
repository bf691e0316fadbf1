// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import java.io.Serial;

/** A text is invalid in the syntax of Go. The message is that of Go's libraries. */
public final class GoSyntaxException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    public GoSyntaxException(String text) {
        super(text);
    }

    /** Returns the text. */
    public String text() {
        return String.valueOf(getMessage());
    }
}
