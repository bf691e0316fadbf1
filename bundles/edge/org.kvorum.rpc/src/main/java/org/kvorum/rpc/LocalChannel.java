// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import io.netty.buffer.ByteBuf;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.CallerChannels;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallHandler;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.InboundMessage;

/**
 * A channel to the member's services without a socket, for other bundles. Its calls have all permissions, unless they
 * are made for a caller. Thread-safe.
 */
public final class LocalChannel implements RpcChannel, CallerChannels, AutoCloseable {
    private final CallHandler methods;
    private final Executor loop;
    private final long wholeResponseBytes;
    private final Set<Call> calls = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * Creates a channel.
     *
     * @param loop passes the requests to the methods, in order
     * @param wholeResponseBytes the size of the largest response
     */
    public LocalChannel(CallHandler methods, Executor loop, long wholeResponseBytes) {
        this.wholeResponseBytes = wholeResponseBytes;
        this.methods = methods;
        this.loop = loop;
    }

    @Override
    public RequestStream open(String method, Map<String, String> metadata, ResponseStream responses) {
        return start(new Call(method, metadata, responses, null, wholeResponseBytes));
    }

    @Override
    public RpcChannel of(Caller caller, long responseBytesMax) {
        return (method, metadata, responses) -> start(new Call(method, metadata, responses, caller, responseBytesMax));
    }

    private RequestStream start(Call call) {
        calls.add(call);
        if (closed) {
            call.stop();
        } else {
            call.onLoop(() -> call.events = methods.open(call));
        }
        return call;
    }

    /** Ends all calls, and rejects later ones. */
    @Override
    public void close() {
        closed = true;
        calls.forEach(Call::stop);
    }

    /** Both ends of a call. It runs until it is removed from {@link #calls}. */
    private final class Call implements CallTransport, RequestStream {
        private final String method;
        private final Map<String, String> metadata;
        private final ResponseStream responses;
        private final @Nullable Caller caller;
        private final long responseBytesMax;

        /** These belong to the loop. */
        private final Queue<Bytes> requests = new ArrayDeque<>();

        private @Nullable CallEvents events;
        private int wanted;
        private boolean halfClosed;

        Call(
                String method,
                Map<String, String> metadata,
                ResponseStream responses,
                @Nullable Caller caller,
                long responseBytesMax) {
            this.method = method;
            this.metadata = metadata;
            this.responses = responses;
            this.caller = caller;
            this.responseBytesMax = responseBytesMax;
        }

        /** Makes a change, and then passes on the requests that the method has asked for. */
        private void onLoop(Runnable change) {
            loop.execute(() -> {
                change.run();
                for (var target = events; target != null && calls.contains(this); ) {
                    if (wanted > 0 && !requests.isEmpty()) {
                        wanted--;
                        target.onMessage(InboundMessage.of(requests.remove()));
                    } else if (halfClosed && requests.isEmpty()) {
                        halfClosed = false;
                        target.onHalfClose();
                    } else {
                        return;
                    }
                }
            });
        }

        private void tell(Consumer<CallEvents> event) {
            onLoop(() -> Optional.ofNullable(events).ifPresent(event));
        }

        @Override
        public void next(Bytes request) {
            onLoop(() -> requests.add(request));
        }

        @Override
        public void halfClosed() {
            onLoop(() -> halfClosed = true);
        }

        @Override
        public void request(int messages) {
            onLoop(() -> wanted += messages);
        }

        @Override
        public void cancelled() {
            if (calls.remove(this)) {
                tell(CallEvents::onCancel);
            }
        }

        @Override
        public void ready() {
            if (calls.contains(this)) {
                tell(CallEvents::onReady);
            }
        }

        synchronized void stop() {
            if (calls.remove(this)) {
                responses.fail(RpcException.of(ErrorCode.STOPPED));
                tell(CallEvents::onCancel);
            }
        }

        @Override
        public String method() {
            return method;
        }

        @Override
        public @Nullable String header(String name) {
            return metadata.get(name);
        }

        @Override
        public boolean isInProcess() {
            return true;
        }

        @Override
        public @Nullable Caller onBehalfOf() {
            return caller;
        }

        @Override
        public long responseBytesMax() {
            return responseBytesMax;
        }

        @Override
        public @Nullable SocketAddress remoteAddress() {
            return null;
        }

        @Override
        public @Nullable String certificateUser() {
            return null;
        }

        @Override
        public boolean isReady() {
            return responses.isReady();
        }

        @Override
        public void readyBytes(int limit) {
            // The client has the queue, and so the limit.
        }

        @Override
        public synchronized void send(Bytes head, Bytes rest) {
            if (calls.contains(this)) {
                responses.send(rest.isEmpty() ? head : head.concat(rest));
            }
        }

        @Override
        public synchronized void respond(Bytes message) {
            send(message, Bytes.EMPTY);
            end(StatusCode.OK, "");
        }

        @Override
        public void begin(int length) {
            throw new UnsupportedOperationException("messages in the same process have one part");
        }

        @Override
        public void part(ByteBuf content) {
            throw new UnsupportedOperationException("messages in the same process have one part");
        }

        @Override
        public synchronized void end(StatusCode code, String text) {
            if (calls.remove(this)) {
                if (code == StatusCode.OK) {
                    responses.complete();
                } else {
                    responses.fail(new RpcException(code, text));
                }
                tell(CallEvents::onComplete);
            }
        }
    }
}
