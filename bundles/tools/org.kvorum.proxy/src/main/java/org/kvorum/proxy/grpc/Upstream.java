// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RequestStream;
import org.kvorum.api.rpc.ResponseStream;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.bytes.Bytes;

/** The cluster behind the proxy. Thread-safe; never blocks. */
final class Upstream implements Calls, AutoCloseable {
    private final Namespace namespace;
    private volatile ManagedChannel channel;

    /** Creates an object that uses the channel, and closes it at its end. */
    Upstream(ManagedChannel channel, Namespace namespace) {
        this.channel = channel;
        this.namespace = namespace;
    }

    /** Uses another channel for new calls. Running calls continue on the old one, which then closes. */
    void replace(ManagedChannel other) {
        var old = channel;
        channel = other;
        old.shutdown();
    }

    @Override
    public CompletableFuture<Bytes> call(Method method, Identity identity, Bytes request) {
        var answer = new CompletableFuture<Bytes>();
        var translated = namespace.toCluster(method, request);
        var call = channel.newCall(method.wire(), CallOptions.DEFAULT);
        call.start(new Answer(method, answer), identity.headers());
        call.request(2);
        call.sendMessage(translated);
        call.halfClose();
        var unused = answer.whenComplete((response, failure) -> {
            if (answer.isCancelled()) {
                call.cancel("the client has left", null);
            }
        });
        return answer;
    }

    /** Opens a stream to the cluster. Returns the receiver of its requests. */
    RequestStream open(Method method, Identity identity, ResponseStream responses) {
        var relay = new Relay(method, channel.newCall(method.wire(), CallOptions.DEFAULT), responses);
        relay.start(identity);
        return relay;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private static RpcException error(Status status) {
        var text = status.getDescription();
        return new RpcException(StatusCode.of(status.getCode().value()), text == null ? "" : text);
    }

    /** Receives the answer of a unary call. */
    private final class Answer extends ClientCall.Listener<Bytes> {
        private final Method method;
        private final CompletableFuture<Bytes> answer;
        private Bytes message = Bytes.EMPTY;

        Answer(Method method, CompletableFuture<Bytes> answer) {
            this.method = method;
            this.answer = answer;
        }

        @Override
        public void onMessage(Bytes received) {
            message = received;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!status.isOk()) {
                answer.completeExceptionally(error(status));
                return;
            }
            try {
                answer.complete(namespace.toClient(method, message));
            } catch (RpcException e) {
                answer.completeExceptionally(e);
            }
        }
    }

    /** Connects a stream of a client with a stream of the cluster, and reads no faster than the client. */
    private final class Relay extends ClientCall.Listener<Bytes> implements RequestStream {
        private final Method method;
        private final ClientCall<Bytes, Bytes> call;
        private final ResponseStream responses;
        private boolean heldBack;

        Relay(Method method, ClientCall<Bytes, Bytes> call, ResponseStream responses) {
            this.method = method;
            this.call = call;
            this.responses = responses;
        }

        void start(Identity identity) {
            call.start(this, identity.headers());
            call.request(1);
        }

        @Override
        public void next(Bytes request) {
            Bytes translated;
            try {
                translated = namespace.toCluster(method, request);
            } catch (RpcException e) {
                end(e);
                return;
            }
            call.sendMessage(translated);
        }

        @Override
        public void halfClosed() {
            call.halfClose();
        }

        @Override
        public void cancelled() {
            call.cancel("the client has left", null);
        }

        @Override
        public void ready() {
            requestNext(false);
        }

        private void requestNext(boolean received) {
            synchronized (this) {
                heldBack |= received;
                if (!heldBack || !responses.isReady()) {
                    return;
                }
                heldBack = false;
            }
            call.request(1);
        }

        @Override
        public void onMessage(Bytes response) {
            Bytes translated;
            try {
                translated = namespace.toClient(method, response);
            } catch (RpcException e) {
                end(e);
                return;
            }
            responses.send(translated);
            requestNext(true);
        }

        private void end(RpcException reason) {
            call.cancel(reason.text(), null);
            responses.fail(reason);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
                responses.complete();
            } else {
                responses.fail(error(status));
            }
        }
    }
}
