// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.PutResponse;

/**
 * Writes keys with a limited number of concurrent requests, all from one thread and over one connection. A stopped
 * command does not wait for an unavailable server.
 */
final class Writers implements AutoCloseable {
    private static final long LOOK_MILLIS = 100;
    private static final int LOOKS_AFTER_STOP = 20;

    private final Call call;
    private final Channel channel;
    private final int clients;
    private final Semaphore free;
    private final Latencies latencies;
    private final Context.CancellableContext asking = Context.current().withCancellation();

    /**
     * Creates the writers.
     *
     * @param clients the largest number of concurrent requests
     * @param latencies receives the result of each request
     */
    Writers(Call call, int clients, Latencies latencies) {
        this.call = call;
        this.channel = call.client().any();
        this.clients = clients;
        this.free = new Semaphore(clients);
        this.latencies = latencies;
        // registers a listener, since otherwise SIGINT ends the process at once and the keys stay
        call.execution().stop().whenTold(() -> {});
    }

    /** Sends a request, after waiting until the limit allows it; returns false if the command was stopped. */
    boolean put(PutRequest request) {
        do {
            if (call.stopped()) {
                return false;
            }
        } while (!acquire(1));
        asking.run(() -> send(request));
        return true;
    }

    private boolean acquire(int permits) {
        try {
            return free.tryAcquire(permits, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void send(PutRequest request) {
        long start = call.nanoTime();
        ClientCalls.asyncUnaryCall(
                channel.newCall(KVGrpc.getPutMethod(), call.client().patient()), request, new StreamObserver<>() {
                    @Override
                    public void onNext(PutResponse answer) {
                        // the end follows
                    }

                    @Override
                    public void onError(Throwable refusal) {
                        latencies.refused(GoStatus.told(Status.fromThrowable(refusal)));
                        free.release();
                    }

                    @Override
                    public void onCompleted() {
                        latencies.answered(call.nanoTime() - start);
                        free.release();
                    }
                });
    }

    /** Waits until all requests are answered. After a stop it cancels the rest when two seconds have passed. */
    @Override
    public void close() {
        boolean interrupted = false;
        int looks = 0;
        while (!acquire(clients)) {
            interrupted |= Thread.interrupted();
            if ((interrupted || call.stopped()) && ++looks > LOOKS_AFTER_STOP) {
                break;
            }
        }
        asking.cancel(null);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
