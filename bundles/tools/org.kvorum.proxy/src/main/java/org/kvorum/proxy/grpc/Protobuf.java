// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.command.Command;
import org.kvorum.command.KeyAccess;
import org.kvorum.proto.etcdserverpb.RpcProto;
import org.kvorum.proto.v3electionpb.V3ElectionProto;
import org.kvorum.proto.v3lockpb.V3LockProto;

/** Encodes and decodes the messages that the proxy has to read. All others stay encoded. */
final class Protobuf {
    /** All services of a cluster. */
    static final List<ServiceDescriptor> SERVICES = Stream.of(
                    RpcProto.getDescriptor(), V3LockProto.getDescriptor(), V3ElectionProto.getDescriptor())
            .flatMap(file -> file.getServices().stream())
            .toList();

    private Protobuf() {}

    /** Returns the full name of a method, as in {@code etcdserverpb.KV/Put}. */
    static String path(MethodDescriptor method) {
        return method.getService().getFullName() + "/" + method.getName();
    }

    static Bytes bytes(ByteString bytes) {
        return Bytes.wrap(bytes.toByteArray());
    }

    static ByteString byteString(Bytes bytes) {
        return ByteString.copyFrom(bytes.asByteBuffer());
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
                    .parseFrom(Backing.array(message), Backing.offset(message), message.length());
        } catch (InvalidProtocolBufferException e) {
            throw new RpcException(StatusCode.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage());
        }
    }

    /** Returns the keys of a request, as a member sees them. */
    static List<KeyAccess> touches(Function<Bytes, Command> decoder, Bytes request) {
        try {
            return decoder.apply(request).touches();
        } catch (WireFormatException e) {
            throw RpcException.of(e);
        }
    }
}
