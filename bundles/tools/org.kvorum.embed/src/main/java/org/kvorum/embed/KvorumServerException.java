// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import java.io.Serial;

/** A server cannot start, or has failed. The message is the same as in the server's log. */
public final class KvorumServerException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    KvorumServerException(String message) {
        super(message);
    }

    KvorumServerException(String message, Throwable cause) {
        super(message, cause);
    }

    static KvorumServerException of(Throwable cause) {
        if (cause instanceof KvorumServerException already) {
            return already;
        }
        if (cause instanceof LinkageError) {
            return new KvorumServerException(
                    "a library is missing, or its version is not the one that Kvorum requires: " + cause, cause);
        }
        var message = cause.getMessage();
        return new KvorumServerException(message == null ? cause.toString() : message, cause);
    }
}
