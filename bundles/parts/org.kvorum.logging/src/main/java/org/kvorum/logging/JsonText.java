// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.text.GoDuration;

/** Writes JSON to a buffer. */
final class JsonText {

    private final StringBuilder text;

    JsonText(StringBuilder text) {
        this.text = text;
    }

    /** Appends a value by its type; types without a JSON form become strings. */
    void value(@Nullable Object value) {
        if (value == null) {
            text.append("null");
        } else if (value instanceof Boolean
                || (value instanceof Number number && Double.isFinite(number.doubleValue()))) {
            text.append(value);
        } else if (value instanceof Map<?, ?> map) {
            map(map);
        } else if (value instanceof Collection<?> values) {
            array(values);
        } else if (value instanceof Object[] values) {
            array(Arrays.asList(values));
        } else if (value instanceof Duration duration) {
            string(GoDuration.format(duration));
        } else {
            string(value.toString());
        }
    }

    private void array(Collection<?> values) {
        text.append('[');
        for (var value : values) {
            separate('[');
            value(value);
        }
        text.append(']');
    }

    private void map(Map<?, ?> map) {
        text.append('{');
        map.forEach((key, value) -> member(String.valueOf(key), value));
        text.append('}');
    }

    /** Appends a member to the object that the buffer ends in. */
    void member(String key, @Nullable Object value) {
        separate('{');
        string(key);
        text.append(':');
        value(value);
    }

    /** Appends a comma, unless the object or array has just begun. */
    private void separate(char opening) {
        if (text.charAt(text.length() - 1) != opening) {
            text.append(',');
        }
    }

    /** Appends a quoted and escaped string. */
    void string(String value) {
        text.append('"');
        int done = 0;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                text.append(value, done, i);
                escape(c);
                done = i + 1;
            }
        }
        text.append(value, done, value.length()).append('"');
    }

    private void escape(char c) {
        switch (c) {
            case '"', '\\' -> text.append('\\').append(c);
            case '\n' -> text.append("\\n");
            case '\t' -> text.append("\\t");
            case '\r' -> text.append("\\r");
            default -> text.append("\\u").append(HexFormat.of().toHexDigits(c));
        }
    }
}
