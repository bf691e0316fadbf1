// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.kvorum.text.Json;

/**
 * Formats protobuf messages as JSON like Go's encoding/json: fields in the order of the .proto file and with its names,
 * numbers and enums as numbers, bytes in Base64, and without fields that have their default.
 */
public final class GoJson {
    private GoJson() {}

    /** Encodes a value of {@link Json}. Messages and byte strings may also occur, directly or in maps and lists. */
    public static String of(Object value) {
        return Json.encodeHtmlSafe(convert(value));
    }

    /** Returns the value for the responses of endpoints. Like Go's nil slice, it is {@code null} without any. */
    public static Object ofEndpoints(String name, List<? extends Map.Entry<String, ? extends Message>> responses) {
        var objects = responses.stream()
                .map(each -> new Json().put("Endpoint", each.getKey()).put(name, message(each.getValue())));
        return responses.isEmpty() ? new Json.Raw("null") : objects.toList();
    }

    /** Returns a value for a {@link Json} object, which knows neither messages nor their byte strings. */
    public static Object convert(Object value) {
        return switch (value) {
            case Message message -> message(message);
            case Map<?, ?> map -> {
                var object = new Json();
                map.forEach((key, field) -> object.put(String.valueOf(key), convert(field)));
                yield object;
            }
            case List<?> list -> list.stream().map(GoJson::convert).toList();
            case ByteString bytes -> Base64.getEncoder().encodeToString(bytes.toByteArray());
            case EnumValueDescriptor constant -> constant.getNumber();
            default -> value;
        };
    }

    /** Returns a new object with the fields of a message that are set. */
    public static Json message(Message message) {
        var object = new Json();
        for (var field : message.getDescriptorForType().getFields()) {
            var oneof = field.getRealContainingOneof();
            if (oneof != null) {
                // In Go, a oneof is its own struct.
                var chosen = message.getOneofFieldDescriptor(oneof);
                object.put(
                        Character.toUpperCase(oneof.getName().charAt(0))
                                + oneof.getName().substring(1),
                        chosen == null ? Map.of() : Map.of(chosen.getName(), value(message, chosen)));
            } else if (field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field)) {
                object.put(field.getName(), value(message, field));
            }
        }
        return object;
    }

    private static Object value(Message message, FieldDescriptor field) {
        var value = message.getField(field);
        return field.isRepeated()
                ? convert(value)
                : switch (field.getType()) {
                    case UINT64, FIXED64 -> Json.unsigned((Long) value);
                    case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) value);
                    default -> convert(value);
                };
    }
}
