// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.kvorum.text.JsonString;

/**
 * Formats protobuf messages as JSON like Go's encoding/json: fields in the order of the .proto file and with its names,
 * numbers and enums as numbers, bytes in Base64, and without fields that have their default.
 */
public final class GoJson {
    private final StringBuilder json = new StringBuilder();

    private GoJson() {}

    /**
     * Returns the JSON of a message, map, list, string, byte string, number or boolean. A {@link Long} is signed; wrap
     * unsigned values by {@link Raw#unsigned}.
     */
    public static String of(Object value) {
        var writer = new GoJson();
        writer.value(value);
        return writer.json.toString();
    }

    /** A part that is JSON already. */
    public record Raw(String json) {
        public static Raw unsigned(long number) {
            return new Raw(Long.toUnsignedString(number));
        }
    }

    private void value(Object value) {
        if (value instanceof Message message) {
            message(message);
        } else if (value instanceof Map<?, ?> map) {
            map(map);
        } else if (value instanceof List<?> list) {
            list(list);
        } else if (value instanceof ByteString bytes) {
            json.append('"')
                    .append(Base64.getEncoder().encodeToString(bytes.toByteArray()))
                    .append('"');
        } else if (value instanceof EnumValueDescriptor constant) {
            json.append(constant.getNumber());
        } else if (value instanceof Raw raw) {
            json.append(raw.json());
        } else if (value instanceof String text) {
            string(text);
        } else {
            json.append(value);
        }
    }

    private void map(Map<?, ?> map) {
        json.append('{');
        String comma = "";
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            json.append(comma);
            comma = ",";
            string(String.valueOf(entry.getKey()));
            json.append(':');
            value(entry.getValue());
        }
        json.append('}');
    }

    private void list(List<?> list) {
        json.append('[');
        String comma = "";
        for (Object item : list) {
            json.append(comma);
            comma = ",";
            value(item);
        }
        json.append(']');
    }

    private void message(Message message) {
        json.append('{');
        String comma = "";
        OneofDescriptor last = null;
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            OneofDescriptor choice = field.getRealContainingOneof();
            boolean done = choice == null ? !filled(message, field) : choice.equals(last);
            if (done) {
                continue;
            }
            last = choice;
            json.append(comma);
            comma = ",";
            if (choice == null) {
                field(message, field);
            } else {
                choice(message, choice);
            }
        }
        json.append('}');
    }

    private void field(Message message, FieldDescriptor field) {
        string(field.getName());
        json.append(':');
        Object value = message.getField(field);
        value(field.isRepeated() ? value : single(field, value));
    }

    /** Appends the field of a oneof. In Go it is a struct of its own, with the name of the oneof. */
    private void choice(Message message, OneofDescriptor choice) {
        String name = choice.getName();
        string(Character.toUpperCase(name.charAt(0)) + name.substring(1));
        json.append(":{");
        FieldDescriptor chosen = message.getOneofFieldDescriptor(choice);
        if (chosen != null) {
            field(message, chosen);
        }
        json.append('}');
    }

    private static boolean filled(Message message, FieldDescriptor field) {
        if (field.isRepeated()) {
            return message.getRepeatedFieldCount(field) > 0;
        }
        return message.hasField(field);
    }

    private static Object single(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case UINT64, FIXED64 -> Raw.unsigned((Long) value);
            case UINT32, FIXED32 -> Raw.unsigned(Integer.toUnsignedLong((Integer) value));
            default -> value;
        };
    }

    private void string(String text) {
        json.append(JsonString.quoteForHtml(text));
    }
}
