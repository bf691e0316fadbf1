// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.slf4j.event.KeyValuePair;

/** The formats of log lines. */
enum LineFormat {
    /** {@code {"level":…,"ts":…,"caller":…,"msg":…,…}}. */
    JSON {
        @Override
        void append(StringBuilder text, LogEvent event, List<KeyValuePair> fields) {
            var json = new JsonText(text);
            text.append("{\"level\":\"").append(event.level().word()).append("\",\"ts\":\"");
            Timestamp.append(text, event.epochMicros());
            text.append("\",\"caller\":");
            json.string(event.caller());
            text.append(",\"msg\":");
            json.string(event.message());
            fields.forEach(field -> json.member(field.key, field.value));
            text.append('}');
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
                var json = new JsonText(text.append("\t{"));
                fields.forEach(field -> json.member(field.key, field.value));
                text.append('}');
            }
        }
    };

    abstract void append(StringBuilder text, LogEvent event, List<KeyValuePair> fields);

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
