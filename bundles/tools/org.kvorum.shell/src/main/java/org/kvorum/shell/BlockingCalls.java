// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocks until a member has responded. */
final class BlockingCalls {
    private static final long TIMEOUT_SECONDS = 10;

    private BlockingCalls() {}

    static <T> T of(CompletableFuture<T> response) {
        return of(response, TIMEOUT_SECONDS);
    }

    static <T> T of(CompletableFuture<T> response, long seconds) {
        try {
            return response.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            var cause = e.getCause() == null ? e : e.getCause();
            throw new ShellException(cause.getMessage() == null ? cause.toString() : cause.getMessage());
        } catch (TimeoutException e) {
            throw new ShellException("the member did not respond within " + seconds + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ShellException("interrupted");
        }
    }
}
