// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.doctor;

import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.kvorum.api.env.Futures;
import org.kvorum.api.member.Method;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Client;
import org.kvorum.client.net.Page;

/** Starts requests that run at the same time. Each ends within {@code --command-timeout}. Thread-safe. */
final class Requests implements AutoCloseable {
    private final Call call;
    private final Client client;
    private final Instant start;
    private final long startNanos;

    /** Logins, look-ups of names and pages block. */
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        var thread = new Thread(task, "doctor");
        thread.setDaemon(true);
        return thread;
    });

    Requests(Call call) {
        this.call = call;
        this.client = call.client();
        this.start = call.execution().host().now();
        this.startNanos = call.nanoTime();
    }

    /** Returns the time by a clock that does not jump. */
    Instant now() {
        return start.plusNanos(call.nanoTime() - startNanos);
    }

    /** Returns whether the endpoint is the member in whose shell the command runs. */
    boolean isLocal(String endpoint) {
        return call.isInShell() && client.endpoints().contains(endpoint);
    }

    <T> CompletableFuture<T> ask(String endpoint, Method method, Bytes request, Function<Bytes, T> decoder) {
        return bounded(start(
                () -> decoder.apply(client.askQuietly(endpoint, method, request).get())));
    }

    CompletableFuture<Page> page(String endpoint, String path) {
        return bounded(start(() -> client.page(endpoint, path)));
    }

    /** Runs a task on a thread of its own, without a time limit. */
    <T> CompletableFuture<T> start(Callable<T> task) {
        var result = new CompletableFuture<T>();
        threads.execute(() -> Futures.complete(result, task));
        return result;
    }

    /** Leaves a request the time to fail by its own deadline, whose error says more. */
    private <T> CompletableFuture<T> bounded(CompletableFuture<T> request) {
        return request.orTimeout(client.timeout().plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
