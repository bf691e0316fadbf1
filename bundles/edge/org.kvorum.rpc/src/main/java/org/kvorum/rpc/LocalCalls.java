// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallHandler;
import org.kvorum.http.call.Exchange;
import org.kvorum.http.call.Request;

/**
 * Offers all methods of a handler to the transport of grpc-java for clients in the same process. Messages stay encoded.
 */
final class LocalCalls extends HandlerRegistry {
    private static final Marshaller MARSHALLER = new Marshaller();

    private final CallHandler handler;

    LocalCalls(CallHandler handler) {
        this.handler = handler;
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String methodName, @Nullable String authority) {
        var descriptor = MethodDescriptor.newBuilder(MARSHALLER, MARSHALLER)
                .setType(MethodType.UNKNOWN)
                .setFullMethodName(methodName)
                .build();
        ServerCallHandler<Bytes, Bytes> opener =
                (call, metadata) -> new Events(handler.open(new LocalExchange(call, metadata, methodName)));
        return ServerMethodDefinition.create(descriptor, opener);
    }

    /** Passes the events of grpc-java on. */
    private static final class Events extends ServerCall.Listener<Bytes> {
        private final CallEvents target;

        Events(CallEvents target) {
            this.target = target;
        }

        @Override
        public void onMessage(Bytes message) {
            target.onMessage(Request.of(message));
        }

        @Override
        public void onHalfClose() {
            target.onHalfClose();
        }

        @Override
        public void onCancel() {
            target.onCancel();
        }

        @Override
        public void onComplete() {
            target.onComplete();
        }

        @Override
        public void onReady() {
            target.onReady();
        }
    }

    private static final class Marshaller implements MethodDescriptor.Marshaller<Bytes> {
        @Override
        public InputStream stream(Bytes message) {
            return new ByteArrayInputStream(message.backingArray(), message.backingOffset(), message.length());
        }

        @Override
        public Bytes parse(InputStream stream) {
            try {
                return Bytes.wrap(stream.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException("a message in memory cannot be read", e);
            }
        }
    }

    /** A call of a client in the same process. */
    private static final class LocalExchange implements Exchange {
        private final ServerCall<Bytes, Bytes> call;
        private final Metadata metadata;
        private final String method;
        private boolean begun;
        private boolean ended;

        LocalExchange(ServerCall<Bytes, Bytes> call, Metadata metadata, String method) {
            this.call = call;
            this.metadata = metadata;
            this.method = method;
        }

        @Override
        public String method() {
            return method;
        }

        @Override
        public @Nullable String header(String name) {
            return metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
        }

        @Override
        public boolean isInProcess() {
            return true;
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
        public void request(int messages) {
            call.request(messages);
        }

        @Override
        public boolean isReady() {
            return call.isReady();
        }

        @Override
        public void readyBytes(int limit) {
            call.setOnReadyThreshold(limit);
        }

        @Override
        public synchronized void send(Bytes message) {
            if (!ended) {
                if (!begun) {
                    begun = true;
                    call.sendHeaders(new Metadata());
                }
                call.sendMessage(message);
            }
        }

        @Override
        public synchronized void answer(Bytes message) {
            send(message);
            end(StatusCode.OK, "");
        }

        @Override
        public void begin(int length) {
            throw new UnsupportedOperationException("messages in the same process have one part");
        }

        @Override
        public void part(Bytes content) {
            throw new UnsupportedOperationException("messages in the same process have one part");
        }

        @Override
        public synchronized void end(StatusCode code, String text) {
            if (!ended) {
                ended = true;
                var status = Status.fromCodeValue(code.number());
                call.close(text.isEmpty() ? status : status.withDescription(text), new Metadata());
            }
        }
    }
}
