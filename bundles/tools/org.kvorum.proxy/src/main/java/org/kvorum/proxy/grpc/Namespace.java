// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Set;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyRange;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;

/**
 * Puts the keys of all clients below a prefix, and removes it from answers. In the messages of these services, every
 * field {@code key}, {@code keys} and {@code name} of type {@code bytes} contains keys, and {@code range_end} is the
 * end of a range.
 */
final class Namespace {
    private static final Set<String> SERVICES = Set.of(
            "etcdserverpb.KV", "etcdserverpb.Watch", "etcdserverpb.Lease", "v3lockpb.Lock", "v3electionpb.Election");

    private static final ByteString NUL = ByteString.copyFrom(new byte[1]);

    private final ByteString prefix;

    /** Creates a namespace. An empty prefix changes nothing. */
    Namespace(ByteString prefix) {
        this.prefix = prefix;
    }

    /**
     * Translates a request of a client.
     *
     * @throws RpcException if it has no key
     */
    Bytes toCluster(Method method, Bytes request) {
        return isAbsent(method) ? request : Method.encode(toCluster(Method.decode(method.request(), request)));
    }

    /** Translates a response for a client. */
    Bytes toClient(Method method, Bytes response) {
        return isAbsent(method) ? response : Method.encode(toClient(Method.decode(method.response(), response)));
    }

    private boolean isAbsent(Method method) {
        return prefix.isEmpty() || !SERVICES.contains(method.wire().getServiceName());
    }

    private Message toCluster(Message message) {
        var builder = message.toBuilder();
        for (var field : message.getDescriptorForType().getFields()) {
            if (field.getJavaType() == JavaType.MESSAGE) {
                each(message, builder, field, this::toCluster);
            }
        }
        var type = message.getDescriptorForType();
        var name = type.findFieldByName("name");
        if (name != null && name.getJavaType() == JavaType.BYTE_STRING) {
            builder.setField(name, prefix.concat((ByteString) message.getField(name)));
        }
        var key = type.findFieldByName("key");
        if (key != null) {
            var end = type.findFieldByName("range_end");
            putBelow(message, builder, key, end);
        }
        return builder.build();
    }

    private void putBelow(Message message, Message.Builder builder, FieldDescriptor key, FieldDescriptor end) {
        var first = (ByteString) message.getField(key);
        var last = end == null ? ByteString.EMPTY : (ByteString) message.getField(end);
        if (first.isEmpty() && last.isEmpty()) {
            if (!(message instanceof WatchCreateRequest)) {
                throw new RpcException(StatusCode.INVALID_ARGUMENT, "etcdserver: key is not provided");
            }
            // as in etcd, this watches the key that consists of a zero byte
            first = NUL;
        }
        builder.setField(key, prefix.concat(first));
        if (!last.isEmpty()) {
            builder.setField(end, last.equals(NUL) ? end(prefix) : prefix.concat(last));
        }
    }

    private Message toClient(Message message) {
        var builder = message.toBuilder();
        for (var field : message.getAllFields().keySet()) {
            if (field.getJavaType() == JavaType.MESSAGE) {
                each(message, builder, field, this::toClient);
            } else if (field.getName().equals("keys")) {
                // a lease may also have keys outside of this namespace
                var own = ((List<?>) message.getField(field))
                        .stream()
                                .map(ByteString.class::cast)
                                .filter(key -> key.startsWith(prefix))
                                .map(this::remove)
                                .toList();
                builder.setField(field, own);
            } else if (field.getJavaType() == JavaType.BYTE_STRING
                    && (field.getName().equals("key") || field.getName().equals("name"))) {
                builder.setField(field, remove((ByteString) message.getField(field)));
            }
        }
        return builder.build();
    }

    private ByteString remove(ByteString key) {
        return key.startsWith(prefix) ? key.substring(prefix.size()) : key;
    }

    private static void each(
            Message message,
            Message.Builder builder,
            FieldDescriptor field,
            java.util.function.UnaryOperator<Message> translation) {
        if (field.isRepeated()) {
            for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                builder.setRepeatedField(field, i, translation.apply((Message) message.getRepeatedField(field, i)));
            }
        } else if (message.hasField(field)) {
            builder.setField(field, translation.apply((Message) message.getField(field)));
        }
    }

    /** Returns the first key after all keys with the prefix; a zero byte if there is none. */
    static ByteString end(ByteString prefix) {
        var keys = KeyRange.prefix(Bytes.wrap(prefix.toByteArray()));
        return ByteString.copyFrom(keys.rangeEnd().toByteArray());
    }
}
