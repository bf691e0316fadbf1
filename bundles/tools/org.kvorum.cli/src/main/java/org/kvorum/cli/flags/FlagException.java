// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import java.io.Serial;

/** A flag that is unknown, has no value or has an invalid one. */
public final class FlagException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    /** Creates an exception for the user. */
    public FlagException(String text) {
        super(text);
    }

    /** Returns the text. */
    public String text() {
        return String.valueOf(getMessage());
    }
}
