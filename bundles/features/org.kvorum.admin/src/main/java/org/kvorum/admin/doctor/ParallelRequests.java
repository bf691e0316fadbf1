// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.doctor;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.concurrent.Futures;

/** Starts requests that run at the same time. Each ends within a timeout. Thread-safe. */
final class ParallelRequests implements AutoCloseable {
    private final Doctor.Members members;
    private final Duration timeout;
    private final InstantSource clock;

    /** Logins, look-ups of names and pages block. */
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        var thread = new Thread(task, "doctor");
        thread.setDaemon(true);
        return thread;
    });

    ParallelRequests(Doctor.Members members, Duration timeout, InstantSource clock) {
        this.members = members;
        this.timeout = timeout;
        this.clock = clock;
    }

    /** Returns the time by a clock that does not jump. */
    Instant now() {
        return clock.instant();
    }

    /** Returns whether the endpoint is the member in whose shell the command runs. */
    boolean isLocal(String endpoint) {
        return members.isLocal(endpoint);
    }

    Optional<String> waitReason(String endpoint) {
        return members.waitReason(endpoint);
    }

    <T> CompletableFuture<T> ask(String endpoint, ApiMethod method, Bytes request, Function<Bytes, T> decoder) {
        return bounded(start(
                () -> decoder.apply(members.call(endpoint, method, request).get())));
    }

    CompletableFuture<HttpGetResponse> page(String endpoint, String path) {
        return bounded(start(() -> members.page(endpoint, path)));
    }

    /** Runs a task on its own thread, without a time limit. */
    <T> CompletableFuture<T> start(Callable<T> task) {
        var result = new CompletableFuture<T>();
        threads.execute(() -> Futures.complete(result, task));
        return result;
    }

    /** Leaves a request the time to fail by its own deadline, whose error says more. */
    private <T> CompletableFuture<T> bounded(CompletableFuture<T> request) {
        return request.orTimeout(timeout.plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
