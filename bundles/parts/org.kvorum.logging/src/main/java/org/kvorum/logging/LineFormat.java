// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.kvorum.text.ErrorText;
import org.kvorum.text.Json;
import org.slf4j.event.KeyValuePair;

/** The formats of log lines. */
enum LineFormat {
    /** {@code {"level":…,"ts":…,"caller":…,"msg":…,…}}. */
    JSON {
        @Override
        void append(StringBuilder text, LogEvent event, List<KeyValuePair> fields) {
            text.append("{\"level\":\"").append(event.level().word()).append("\",\"ts\":\"");
            Timestamp.append(text, event.epochMicros());
            text.append("\",\"caller\":").append(Json.encode(event.caller()));
            text.append(",\"msg\":").append(Json.encode(event.message()));
            appendFields(text, ",", fields);
        }
    },
    /** The same content for humans, separated by tabs. */
    CONSOLE {
        @Override
        void append(StringBuilder text, LogEvent event, List<KeyValuePair> fields) {
            Timestamp.append(text, event.epochMicros());
            text.append('\t').append(event.level().word().toUpperCase(Locale.ROOT));
            text.append('\t').append(event.caller()).append('\t').append(event.message());
            if (!fields.isEmpty()) {
                appendFields(text, "\t{", fields);
            }
        }
    };

    /** A parser would take a field with such a key for the line's own. */
    private static final Set<String> RESERVED = Set.of("level", "ts", "caller", "msg");

    abstract void append(StringBuilder text, LogEvent event, List<KeyValuePair> fields);

    /** Appends the fields and the closing brace. A key may occur twice, so this does not use a map. */
    private static void appendFields(StringBuilder text, String prefix, List<KeyValuePair> fields) {
        var separator = prefix;
        for (var field : fields) {
            text.append(separator)
                    .append(Json.encode(
                            RESERVED.contains(String.valueOf(field.key)) ? field.key + "-field" : field.key))
                    .append(':')
                    .append(Json.encode(
                            field.value instanceof Throwable failure ? ErrorText.of(failure) : field.value));
            separator = ",";
        }
        text.append('}');
    }

    /**
     * Returns the line with a line break.
     *
     * @param verbose whether to include the stack trace of every error
     */
    byte[] line(LogEvent event, boolean verbose) {
        var text = new StringBuilder(256);
        append(text, event, event.allFields(verbose));
        return text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }
}
