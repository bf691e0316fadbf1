// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.member.RequestException;
import org.kvorum.concurrent.Futures;

/** Converts failures of the member to exceptions of the client API. */
final class ClientExceptions {
    private ClientExceptions() {}

    /** Converts the failure of a future. */
    static <T> CompletableFuture<T> convert(CompletableFuture<T> response) {
        return response.exceptionallyCompose(failure -> CompletableFuture.failedFuture(of(failure)));
    }

    static <T> CompletableFuture<T> refused(ErrorCode code) {
        return CompletableFuture.failedFuture(new KvorumException(code));
    }

    private static Throwable of(Throwable failure) {
        var cause = Futures.unwrap(failure);
        return cause instanceof RequestException refused
                ? new KvorumException(refused.error().status(), String.valueOf(refused.getMessage()))
                : cause;
    }
}
