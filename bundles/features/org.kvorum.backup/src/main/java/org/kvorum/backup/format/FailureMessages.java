// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.kvorum.text.FileFailure;

/** Describes failures for operators. */
public final class FailureMessages {
    private FailureMessages() {}

    /** Returns the reason of a failure. A target may be a plugin, and throw anything. */
    public static String text(Throwable failure) {
        if (failure instanceof UncheckedIOException wrapped && wrapped.getCause() != null) {
            return FileFailure.text(wrapped.getCause());
        }
        return failure instanceof IOException known ? FileFailure.text(known) : failure.toString();
    }
}
