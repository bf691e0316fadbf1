// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.check;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.GoStatus;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.Invocation;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.proto.etcdserverpb.PutRequest;

/**
 * Writes keys with a limited number of concurrent requests, all from one thread and over one connection. A stopped
 * command does not wait for an unavailable server.
 */
final class Writers implements AutoCloseable {
    private static final long POLL_MILLIS = 100;
    private static final int POLLS_AFTER_STOP = 20;

    private final Invocation call;
    private final RpcClient rpc;
    private final int clients;
    private final Semaphore free;
    private final Latencies latencies;
    private final Set<CompletableFuture<Bytes>> running = ConcurrentHashMap.newKeySet();

    /**
     * Creates the writers.
     *
     * @param clients the largest number of concurrent requests
     * @param latencies receives the result of each request
     */
    Writers(Invocation call, int clients, Latencies latencies) {
        this.call = call;
        this.rpc = call.client().patient();
        this.clients = clients;
        this.free = new Semaphore(clients);
        this.latencies = latencies;
        // registers a listener, since otherwise SIGINT exits the process immediately and the keys stay
        call.execution().stop().onStop(() -> {});
    }

    /** Sends a request, after waiting until the limit allows it; returns false if the command was stopped. */
    boolean put(PutRequest request) {
        do {
            if (call.stopped()) {
                return false;
            }
        } while (!acquire(1));
        send(request);
        return true;
    }

    private boolean acquire(int permits) {
        try {
            return free.tryAcquire(permits, POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private void send(PutRequest request) {
        long start = call.nanoTime();
        var put = rpc.call(ApiMethod.PUT, BlockingRpc.encode(request), CallOptions.within(BlockingClient.PATIENT));
        running.add(put);
        var _ = put.whenComplete((response, failure) -> {
            running.remove(put);
            if (failure == null) {
                latencies.answered(call.nanoTime() - start);
            } else {
                latencies.refused(GoStatus.told(Errors.of(failure)));
            }
            free.release();
        });
    }

    /** Waits until all requests are answered. After a stop it cancels the rest when two seconds have passed. */
    @Override
    public void close() {
        boolean interrupted = false;
        int polls = 0;
        while (!acquire(clients)) {
            interrupted |= Thread.interrupted();
            if ((interrupted || call.stopped()) && ++polls > POLLS_AFTER_STOP) {
                break;
            }
        }
        running.forEach(put -> put.cancel(false));
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
