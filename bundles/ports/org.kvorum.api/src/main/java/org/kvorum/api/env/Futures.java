// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Functions for futures and their failures. */
public final class Futures {
    private Futures() {}

    /** Returns the failure without the {@link CompletionException}s and {@link ExecutionException}s around it. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
