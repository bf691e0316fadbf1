// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.proto.etcdserverpb.Compare;
import org.kvorum.proto.etcdserverpb.RpcProto;
import org.kvorum.proto.kvorumpb.KvorumProto;
import org.kvorum.proto.v3electionpb.V3ElectionProto;
import org.kvorum.proto.v3lockpb.V3LockProto;

/**
 * Generates the requests of a method from its protobuf descriptor: one without options, one for each option and enum
 * value, and one for each pair of boolean options. Each request refers to as much of the data as it can.
 */
final class Requests {
    private static final List<FileDescriptor> FILES = List.of(
            RpcProto.getDescriptor(),
            V3LockProto.getDescriptor(),
            V3ElectionProto.getDescriptor(),
            KvorumProto.getDescriptor());

    /** {@code failure} is the same as {@code success}. {@link Calls} chooses the start of a watch. */
    private static final Set<String> NO_OPTIONS = Set.of("failure", "start_revision");

    /** The rank of a request that is not one of many in a transaction. */
    private static final int ALONE = -1;

    /** A request, as a function of the data and of its rank in a list. */
    record Variant(String options, BiFunction<Data, Integer, Message> builder) {
        Message build(Data data) {
            return builder.apply(data, ALONE);
        }
    }

    private record Option(String name, FieldDescriptor field, BiFunction<Data, Integer, Object> value) {}

    private Requests() {}

    static Optional<MethodDescriptor> describe(ApiMethod method) {
        return FILES.stream()
                .flatMap(file -> file.getServices().stream())
                .filter(service -> method.path().startsWith(service.getFullName() + "/"))
                .flatMap(service -> Stream.ofNullable(service.findMethodByName(method.name())))
                .findFirst();
    }

    static List<Variant> of(ApiMethod method) {
        var type = method.path().startsWith("grpc.health.")
                ? Empty.getDescriptor()
                : describe(method)
                        .orElseThrow(() -> new AssertionError("add the file of " + method.path() + " to FILES"))
                        .getInputType();
        return of(type);
    }

    static List<Variant> of(Descriptor type) {
        return variants(type, type);
    }

    private static List<Variant> variants(Descriptor type, Descriptor root) {
        var options = type.getFields().stream()
                .filter(field -> !NO_OPTIONS.contains(field.getName()) && !isAlwaysSet(field))
                .flatMap(field -> options(field, root))
                .toList();
        var choices = new ArrayList<List<Option>>();
        choices.add(List.of());
        options.forEach(option -> choices.add(List.of(option)));
        var flags = options.stream()
                .filter(option -> option.field().getType() == FieldDescriptor.Type.BOOL)
                .toList();
        for (int i = 0; i < flags.size(); i++) {
            for (int j = 0; j < i; j++) {
                choices.add(List.of(flags.get(j), flags.get(i)));
            }
        }
        return choices.stream()
                .map(chosen -> new Variant(
                        chosen.stream().map(option -> "." + option.name()).collect(Collectors.joining()),
                        (data, rank) -> build(type, chosen, data, rank)))
                .toList();
    }

    private static boolean isAlwaysSet(FieldDescriptor field) {
        return !field.isRepeated()
                && field.getContainingOneof() == null
                && (field.getType() == FieldDescriptor.Type.BYTES
                        || field.getType() == FieldDescriptor.Type.STRING
                        || Set.of("ID", "result").contains(field.getName()));
    }

    private static Stream<Option> options(FieldDescriptor field, Descriptor root) {
        if (field.getType() == FieldDescriptor.Type.ENUM) {
            return field.getEnumType().getValues().stream()
                    .filter(value -> field.isRepeated() || value.getNumber() != 0)
                    .map(value -> new Option(field.getName() + "=" + value.getName(), field, (data, rank) -> value));
        }
        if (field.getType() != FieldDescriptor.Type.MESSAGE) {
            return Stream.of(new Option(field.getName(), field, (data, rank) -> value(field, data, rank)));
        }
        if (field.getMessageType().equals(root)) {
            return Stream.of();
        }
        return variants(field.getMessageType(), root).stream().flatMap(inner -> {
            var one = new Option(field.getName() + inner.options(), field, inner.builder()::apply);
            var many = new Option(
                    one.name() + ".repeated",
                    field,
                    (data, unused) -> IntStream.range(0, Data.TXN_OPERATIONS_MAX)
                            .mapToObj(rank -> inner.builder().apply(data, rank))
                            .toList());
            return field.isRepeated() ? Stream.of(one, many) : Stream.of(one);
        });
    }

    private static Message build(Descriptor type, List<Option> options, Data data, int rank) {
        var message = DynamicMessage.newBuilder(type);
        type.getFields().stream()
                .filter(Requests::isAlwaysSet)
                .forEach(field -> message.setField(field, value(field, data, rank)));
        for (var option : options) {
            var value = option.value().apply(data, rank);
            message.setField(
                    option.field(), option.field().isRepeated() && !(value instanceof List) ? List.of(value) : value);
            if (option.name().equals("ignore_value")) {
                message.clearField(type.findFieldByName("value"));
            }
        }
        return message.build();
    }

    /** Returns a value that excludes no key. */
    private static Object value(FieldDescriptor field, Data data, int rank) {
        boolean range = rank == ALONE && field.getContainingType().findFieldByName("range_end") != null;
        var name = field.getName();
        return switch (field.getJavaType()) {
            case BOOLEAN -> true;
            case STRING -> "a";
            // A comparison stops at the first key for which it is false.
            case ENUM -> Compare.CompareResult.NOT_EQUAL.getValueDescriptor();
            case BYTE_STRING ->
                switch (name) {
                    case "key" -> range ? Data.FROM : data.key(Math.max(0, rank));
                    case "range_end" -> range ? Data.TO : ByteString.EMPTY;
                    case "name" -> Data.FROM.substring(0, 1);
                    default -> rank == ALONE ? data.largeValue() : Data.FROM;
                };
            case LONG ->
                switch (name) {
                    case "ID", "lease" -> Data.LEASE;
                    case "limit" -> data.keys();
                    default -> name.startsWith("min_") ? 1L : data.revision();
                };
            default -> throw new AssertionError("choose a value for " + field.getFullName());
        };
    }
}
