// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.ChannelSource;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;

/**
 * Puts the keys of all clients below a prefix, and removes it from responses. In the messages of these services, every
 * field {@code key}, {@code keys} and {@code name} of type {@code bytes} contains keys, and {@code range_end} is the
 * end of a range.
 *
 * <p>The mapping of keys follows etcd's package {@code namespace}.
 */
final class Namespace implements ChannelSource {
    private static final Set<String> SERVICES = Set.of(
            "etcdserverpb.KV", "etcdserverpb.Watch", "etcdserverpb.Lease", "v3lockpb.Lock", "v3electionpb.Election");

    /** The methods whose messages have keys, by their full names. */
    private static final Map<String, MethodDescriptor> METHODS = Protobuf.SERVICES.stream()
            .filter(service -> SERVICES.contains(service.getFullName()))
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toUnmodifiableMap(Protobuf::path, method -> method));

    private static final ByteString NUL = ByteString.copyFrom(new byte[1]);

    private final ByteString prefix;
    private final ByteString prefixEnd;
    private final ChannelSource cluster;

    /** Creates a view of the cluster. The prefix is not empty. */
    Namespace(ByteString prefix, ChannelSource cluster) {
        this.prefix = prefix;
        this.prefixEnd =
                Protobuf.byteString(KeyRange.prefix(Protobuf.bytes(prefix)).rangeEnd());
        this.cluster = cluster;
    }

    @Override
    public CompletableFuture<RpcChannel> pick() {
        var picked = cluster.pick();
        return UpstreamCalls.linked(picked, picked.thenApply(Channel::new));
    }

    @Override
    public void avoid(RpcChannel channel) {
        cluster.avoid(((Channel) channel).member);
    }

    @Override
    public int size() {
        return cluster.size();
    }

    @Override
    public String problem() {
        return cluster.problem();
    }

    /** The view of one member. */
    private final class Channel implements RpcChannel {
        private final RpcChannel member;

        Channel(RpcChannel member) {
            this.member = member;
        }

        @Override
        public RequestStream open(String method, Map<String, String> metadata, ResponseStream responses) {
            var descriptor = METHODS.get(method);
            if (descriptor == null) {
                return member.open(method, metadata, responses);
            }
            var call = new Translation(descriptor, responses);
            call.requests.complete(member.open(method, metadata, call));
            return call;
        }
    }

    /** Translates the messages of a call, and ends it at the first one that is not valid. */
    private final class Translation implements RequestStream, ResponseStream {
        private final CompletableFuture<RequestStream> requests = new CompletableFuture<>();
        private final MethodDescriptor method;
        private final ResponseStream responses;
        private final AtomicBoolean ended = new AtomicBoolean();

        Translation(MethodDescriptor method, ResponseStream responses) {
            this.method = method;
            this.responses = responses;
        }

        private void translate(Bytes message, Descriptor type, UnaryOperator<Message> how, Consumer<Bytes> receiver) {
            Bytes translated;
            try {
                translated =
                        Protobuf.encode(how.apply(Protobuf.decode(DynamicMessage.getDefaultInstance(type), message)));
            } catch (RpcException e) {
                fail(e);
                cancelled();
                return;
            }
            if (!ended.get()) {
                receiver.accept(translated);
            }
        }

        @Override
        public void next(Bytes request) {
            translate(request, method.getInputType(), Namespace.this::toCluster, requests.join()::next);
        }

        @Override
        public void halfClosed() {
            requests.join().halfClosed();
        }

        @Override
        public void cancelled() {
            // A response may arrive before the call is open.
            var _ = requests.thenAccept(RequestStream::cancelled);
        }

        @Override
        public void ready() {
            requests.join().ready();
        }

        @Override
        public boolean isReady() {
            return responses.isReady();
        }

        @Override
        public void send(Bytes response) {
            translate(response, method.getOutputType(), Namespace.this::toClient, responses::send);
        }

        @Override
        public void complete() {
            if (!ended.getAndSet(true)) {
                responses.complete();
            }
        }

        @Override
        public void fail(RpcException error) {
            if (!ended.getAndSet(true)) {
                responses.fail(error);
            }
        }
    }

    /** Throws an {@link RpcException} if a request has no key. */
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

    private void putBelow(
            Message message, Message.Builder builder, FieldDescriptor key, @Nullable FieldDescriptor end) {
        var first = (ByteString) message.getField(key);
        var last = end == null ? ByteString.EMPTY : (ByteString) message.getField(end);
        if (first.isEmpty() && last.isEmpty()) {
            if (!message.getDescriptorForType().equals(WatchCreateRequest.getDescriptor())) {
                throw RpcException.of(ErrorCode.EMPTY_KEY);
            }
            // as in etcd, this watches the key that consists of a zero byte
            first = NUL;
        }
        builder.setField(key, prefix.concat(first));
        if (end != null && !last.isEmpty()) {
            builder.setField(end, last.equals(NUL) ? prefixEnd : prefix.concat(last));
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
            Message message, Message.Builder builder, FieldDescriptor field, UnaryOperator<Message> translation) {
        if (field.isRepeated()) {
            for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                builder.setRepeatedField(field, i, translation.apply((Message) message.getRepeatedField(field, i)));
            }
        } else if (message.hasField(field)) {
            builder.setField(field, translation.apply((Message) message.getField(field)));
        }
    }
}
