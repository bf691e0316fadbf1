// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.cli.Stop;

/**
 * A bidirectional gRPC stream with blocking reads: one thread may send while another reads. It ends when the server or
 * {@link #close()} ends it, or when the command is stopped.
 */
final class Dialogue<Q, A> implements AutoCloseable {
    private static final Duration FOREVER = Duration.ofDays(36_500);

    private final BlockingQueue<Heard<A>> heard = new LinkedBlockingQueue<>();
    private final Listener listener = new Listener();
    private final Stop stop;
    private @Nullable Status end;

    /** An answer, or the status at the end. */
    private record Heard<A>(@Nullable A answer, @Nullable Status end) {}

    Dialogue(Channel channel, MethodDescriptor<Q, A> method, CallOptions options, Stop stop) {
        this.stop = stop;
        ClientCalls.asyncBidiStreamingCall(channel.newCall(method, options), listener);
        stop.whenTold(() -> heard.add(new Heard<>(null, Status.CANCELLED)));
    }

    void send(Q request) {
        listener.requests().onNext(request);
    }

    /** Waits for the next answer; empty if the stream has ended. */
    Optional<A> next() {
        return next(FOREVER);
    }

    /** Waits for the next answer; empty if the stream has ended. A timeout ends it, too. */
    Optional<A> next(Duration time) {
        if (end != null) {
            return Optional.empty();
        }
        try {
            Heard<A> next = Optional.ofNullable(heard.poll(time.toNanos(), TimeUnit.NANOSECONDS))
                    .orElseGet(() -> new Heard<>(null, Status.DEADLINE_EXCEEDED));
            end = next.end();
            if (end == null) {
                listener.requests().request(1);
            }
            return Optional.ofNullable(next.answer());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            end = Status.CANCELLED;
            return Optional.empty();
        }
    }

    /** Returns the status with which the stream has ended, after {@link #next()} was empty. */
    Status end() {
        return end == null ? Status.OK : end;
    }

    /** Returns whether the command was stopped or interrupted. */
    boolean stopped() {
        return stop.told() || Thread.currentThread().isInterrupted();
    }

    /** Ends the stream, and wakes up a thread that reads. */
    @Override
    public void close() {
        heard.add(new Heard<>(null, Status.OK));
        listener.requests().cancel("done", null);
    }

    /** Queues the answers. It requests one at a time from gRPC, which gives back-pressure. */
    private final class Listener implements ClientResponseObserver<Q, A> {
        private @Nullable ClientCallStreamObserver<Q> requests;

        ClientCallStreamObserver<Q> requests() {
            ClientCallStreamObserver<Q> there = requests;
            if (there == null) {
                throw new AssertionError("not started");
            }
            return there;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<Q> stream) {
            stream.disableAutoRequestWithInitial(1);
            requests = stream;
        }

        @Override
        public void onNext(A answer) {
            heard.add(new Heard<>(answer, null));
        }

        @Override
        public void onError(Throwable failure) {
            Status status = failure instanceof StatusRuntimeException refused
                    ? refused.getStatus()
                    : Status.fromThrowable(failure);
            heard.add(new Heard<>(null, status));
        }

        @Override
        public void onCompleted() {
            heard.add(new Heard<>(null, Status.OK));
        }
    }
}
