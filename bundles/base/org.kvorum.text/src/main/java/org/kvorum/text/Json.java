// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object with ordered fields, and the JSON writer of all bundles. It escapes strings as Go does, because other
 * programs compare etcd's output byte by byte. Parsing is left to Gson. Not thread-safe.
 *
 * <p>A value may be {@code null}, a boolean, a number, a map, a collection, an array of objects, a {@link Raw} or
 * another {@code Json}. A {@link Duration} is written in Go's notation; any other value as the string of its
 * {@code toString}.
 */
public final class Json {
    private static final String ESCAPED_FOR_HTML = "<>&\u2028\u2029";

    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    /** A value that is already JSON. */
    public record Raw(String json) {}

    /**
     * Sets a field, and returns this object. An {@link Optional} or {@link OptionalLong} is unwrapped; an empty one
     * sets nothing.
     */
    public Json put(String name, @Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            optional.ifPresent(present -> fields.put(name, present));
        } else if (value instanceof OptionalLong optional) {
            optional.ifPresent(present -> fields.put(name, present));
        } else {
            fields.put(name, value);
        }
        return this;
    }

    /** Sets a field unless the value is false, zero or empty, like Go's {@code omitempty}. Returns this object. */
    public Json putNonEmpty(String name, Object value) {
        boolean empty = value.equals(false)
                || value.equals("")
                || (value instanceof Number number && number.doubleValue() == 0)
                || (value instanceof Collection<?> values && values.isEmpty());
        return empty ? this : put(name, value);
    }

    /** Returns the value for an unsigned 64-bit number, such as a member ID. */
    public static Raw unsigned(long number) {
        return new Raw(Long.toUnsignedString(number));
    }

    /** Encodes a value with as few escapes as JSON allows, like etcd's gateway. */
    public static String encode(@Nullable Object value) {
        return append(new StringBuilder(), value, "").toString();
    }

    /** Encodes a value like Go's {@code encoding/json}, which also escapes characters that are special in HTML. */
    public static String encodeHtmlSafe(@Nullable Object value) {
        return append(new StringBuilder(), value, ESCAPED_FOR_HTML).toString();
    }

    /** Returns the {@linkplain #encode encoding} of this object. */
    @Override
    public String toString() {
        return encode(this);
    }

    private static StringBuilder append(StringBuilder out, @Nullable Object value, String alsoEscaped) {
        if (value == null
                || value instanceof Boolean
                || (value instanceof Number number && Double.isFinite(number.doubleValue()))) {
            return out.append(value);
        } else if (value instanceof Raw raw) {
            return out.append(raw.json());
        } else if (value instanceof Json object) {
            return append(out, object.fields, alsoEscaped);
        } else if (value instanceof Object[] values) {
            return append(out, Arrays.asList(values), alsoEscaped);
        } else if (value instanceof Map<?, ?> map) {
            int start = out.append('{').length();
            for (var field : map.entrySet()) {
                appendString(out.append(out.length() == start ? "" : ","), String.valueOf(field.getKey()), alsoEscaped);
                append(out.append(':'), field.getValue(), alsoEscaped);
            }
            return out.append('}');
        } else if (value instanceof Collection<?> values) {
            int start = out.append('[').length();
            for (var element : values) {
                append(out.append(out.length() == start ? "" : ","), element, alsoEscaped);
            }
            return out.append(']');
        }
        return appendString(
                out, value instanceof Duration time ? GoDuration.format(time) : value.toString(), alsoEscaped);
    }

    private static StringBuilder appendString(StringBuilder out, String text, String alsoEscaped) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            switch (next) {
                case '"', '\\' -> out.append('\\').append(next);
                case '\b' -> out.append("\\b");
                case '\f' -> out.append("\\f");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> {
                    if (next < ' ' || alsoEscaped.indexOf(next) >= 0) {
                        out.append("\\u").append(HexFormat.of().toHexDigits(next));
                    } else {
                        out.append(next);
                    }
                }
            }
        }
        return out.append('"');
    }
}
