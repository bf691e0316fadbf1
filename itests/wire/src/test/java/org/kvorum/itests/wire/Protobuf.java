// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of bytes according to protobuf-java, corrected where the protobuf of Go, which etcd uses, differs. Go
 * refuses numbers of more than 64 bits, and tags and lengths of more than 32 bits, which Java cuts. It also keeps the
 * unknown numbers of an enum of proto2.
 */
final class Protobuf {
    private final Map<String, FileDescriptor> files = new HashMap<>();

    /** Returns the type with enums as numbers. The envelope gets back its field for the requests of etcd 3.5. */
    Descriptor asInGo(Descriptor type) {
        return asInGo(type.getFile()).findMessageTypeByName(type.getName());
    }

    private FileDescriptor asInGo(FileDescriptor file) {
        var known = files.get(file.getName());
        if (known != null) {
            return known;
        }
        var changed = file.toProto().toBuilder();
        for (var message : changed.getMessageTypeBuilderList()) {
            for (var field : message.getFieldBuilderList()) {
                if (field.getType() == FieldDescriptorProto.Type.TYPE_ENUM) {
                    field.setType(FieldDescriptorProto.Type.TYPE_INT32).clearTypeName();
                }
            }
            if (message.getName().equals("InternalRaftRequest")) {
                message.clearReservedName()
                        .clearReservedRange()
                        .addField(field("v2", 2, FieldDescriptorProto.Type.TYPE_MESSAGE)
                                .setTypeName("Request"))
                        .addNestedType(DescriptorProto.newBuilder()
                                .setName("Request")
                                .addField(field("ID", 1, FieldDescriptorProto.Type.TYPE_UINT64))
                                .addField(field("Method", 2, FieldDescriptorProto.Type.TYPE_BYTES))
                                .addField(field("Path", 3, FieldDescriptorProto.Type.TYPE_BYTES))
                                .addField(field("Val", 4, FieldDescriptorProto.Type.TYPE_BYTES)));
            }
        }
        try {
            var imports = file.getDependencies().stream().map(this::asInGo).toArray(FileDescriptor[]::new);
            var built = FileDescriptor.buildFrom(changed.build(), imports);
            files.put(file.getName(), built);
            return built;
        } catch (DescriptorValidationException e) {
            throw new AssertionError(e);
        }
    }

    private static FieldDescriptorProto.Builder field(String name, int number, FieldDescriptorProto.Type type) {
        return FieldDescriptorProto.newBuilder().setName(name).setNumber(number).setType(type);
    }

    enum Verdict {
        AS_IN_JAVA,
        REFUSED,
        /** A group contains a field number of 30 or 31 bits, which only Go can read. */
        NOT_COMPARABLE
    }

    /** Applies the rules that only Go has. */
    static Verdict rulesOfGo(Descriptor type, ByteBuffer in) {
        try {
            int groups = 0;
            while (in.hasRemaining()) {
                long tag = varint(in);
                if (tag >>> 32 != 0) {
                    return groups > 0 && tag >>> 34 == 0 ? Verdict.NOT_COMPARABLE : Verdict.REFUSED;
                }
                switch ((int) tag & 7) {
                    case 0 -> varint(in);
                    case 1 -> in.getLong();
                    case 3 -> groups++;
                    case 4 -> groups--;
                    case 5 -> in.getInt();
                    case 2 -> {
                        long length = varint(in);
                        if (length < 0 || in.remaining() < length) {
                            return Verdict.REFUSED;
                        }
                        var content = in.slice(in.position(), (int) length);
                        in.position(in.position() + (int) length);
                        var field = groups > 0 ? null : type.findFieldByNumber((int) (tag >>> 3));
                        var verdict = field == null ? Verdict.AS_IN_JAVA : rulesOfGo(field, content);
                        if (verdict != Verdict.AS_IN_JAVA) {
                            return verdict;
                        }
                    }
                    default -> {}
                }
            }
            return Verdict.AS_IN_JAVA;
        } catch (BufferUnderflowException | ArithmeticException e) {
            return Verdict.REFUSED;
        }
    }

    private static Verdict rulesOfGo(FieldDescriptor field, ByteBuffer content) {
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            return rulesOfGo(field.getMessageType(), content);
        }
        while (field.isPackable() && content.hasRemaining()) {
            varint(content);
        }
        return Verdict.AS_IN_JAVA;
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int index = 0; ; index++) {
            int next = in.get() & 0xff;
            if (index == 9 && next > 1) {
                throw new ArithmeticException("more than 64 bits");
            }
            value |= (long) (next & 0x7f) << (7 * index);
            if (next < 0x80) {
                return value;
            }
        }
    }

    /** Returns the message without its unknown fields; {@code null} if protobuf-java refuses it. */
    static @Nullable DynamicMessage parse(Descriptor type, byte[] input) {
        try {
            return DiscardUnknownFieldsParser.wrap(
                            DynamicMessage.getDefaultInstance(type).getParserForType())
                    .parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }
}
