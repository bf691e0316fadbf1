// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.spi.ClientRuntime;

/** Starts the requests of an application while its client is open, and completes them on {@code futures}. */
record ApplicationCalls(ClientRuntime runtime, Executor futures) {
    <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> request) {
        return runtime.closed()
                .map(reason -> ClientExceptions.<T>refused(reason.code()))
                .orElseGet(() -> ClientFuture.of(ClientExceptions.convert(request.get()), futures));
    }
}
