// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import java.io.Serial;
import org.kvorum.api.assembly.PartMissingException;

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
        if (cause instanceof PartMissingException) {
            return new KvorumServerException(
                    cause.getMessage()
                            + ". If the application is one shaded jar, merge the files in META-INF/services: ServicesResourceTransformer in Maven, mergeServiceFiles() in Gradle",
                    cause);
        }
        var message = cause.getMessage();
        return new KvorumServerException(message == null ? cause.toString() : message, cause);
    }
}
