// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireFormatException;
import org.kvorum.command.Command;
import org.kvorum.command.Touch;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.LeaseGrpc;
import org.kvorum.proto.etcdserverpb.WatchGrpc;

/**
 * A method of the cluster. Its messages stay encoded, unless the proxy has to read them.
 *
 * @param wire for calls with encoded messages
 * @param request an empty request
 * @param response an empty response
 */
record Method(MethodDescriptor<Bytes, Bytes> wire, Message request, Message response) {
    static final Method RANGE = of(KVGrpc.getRangeMethod());
    static final Method PUT = of(KVGrpc.getPutMethod());
    static final Method DELETE_RANGE = of(KVGrpc.getDeleteRangeMethod());
    static final Method TXN = of(KVGrpc.getTxnMethod());
    static final Method COMPACT = of(KVGrpc.getCompactMethod());
    static final Method WATCH = of(WatchGrpc.getWatchMethod());
    static final Method LEASE_GRANT = of(LeaseGrpc.getLeaseGrantMethod());
    static final Method LEASE_REVOKE = of(LeaseGrpc.getLeaseRevokeMethod());
    /** One renewal. On the wire, a unary call is a stream with one message. */
    static final Method LEASE_RENEW = new Method(
            of(LeaseGrpc.getLeaseKeepAliveMethod()).wire().toBuilder()
                    .setType(MethodType.UNARY)
                    .build(),
            of(LeaseGrpc.getLeaseKeepAliveMethod()).request(),
            of(LeaseGrpc.getLeaseKeepAliveMethod()).response());

    static Method of(MethodDescriptor<?, ?> generated) {
        return new Method(
                generated.toBuilder(Encoded.MARSHALLER, Encoded.MARSHALLER).build(),
                prototype(generated.getRequestMarshaller()),
                prototype(generated.getResponseMarshaller()));
    }

    private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
        return (Message) Objects.requireNonNull(((PrototypeMarshaller<?>) marshaller).getMessagePrototype());
    }

    /** Returns the full name, as in {@code etcdserverpb.KV/Put}. */
    String name() {
        return wire.getFullMethodName();
    }

    static Bytes encode(Message message) {
        return Bytes.wrap(message.toByteArray());
    }

    /**
     * Decodes a message of the type of {@code prototype}.
     *
     * @throws RpcException if it is malformed
     */
    @SuppressWarnings("unchecked") // a parser creates messages of its prototype's type
    static <M extends Message> M decode(M prototype, Bytes message) {
        try {
            return (M) prototype
                    .getParserForType()
                    .parseFrom(message.backingArray(), message.backingOffset(), message.length());
        } catch (InvalidProtocolBufferException e) {
            throw new RpcException(StatusCode.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage());
        }
    }

    /** Leaves messages as they are. */
    private enum Encoded implements MethodDescriptor.Marshaller<Bytes> {
        MARSHALLER;

        @Override
        public InputStream stream(Bytes message) {
            return new ByteArrayInputStream(message.backingArray(), message.backingOffset(), message.length());
        }

        @Override
        public Bytes parse(InputStream stream) {
            try {
                return Bytes.wrap(stream.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read a message", e);
            }
        }
    }

    /** Returns the keys of a request, as a member sees them. */
    static List<Touch> touches(Function<Bytes, Command> decoder, Bytes request) {
        try {
            return decoder.apply(request).touches();
        } catch (WireFormatException e) {
            throw RpcException.of(e);
        }
    }
}
