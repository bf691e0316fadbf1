// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * A log event.
 *
 * @param epochMicros the time
 * @param caller the source, as in {@code server/Applier.java}
 */
record LogEvent(
        LogLevel level,
        long epochMicros,
        String caller,
        String message,
        List<KeyValuePair> fields,
        @Nullable Throwable error) {
    /**
     * Returns the fields, followed by the error and its stack trace.
     *
     * @param verbose whether to include the stack trace also below the level of errors
     */
    List<KeyValuePair> allFields(boolean verbose) {
        if (error == null) {
            return fields;
        }
        var all = new ArrayList<>(fields);
        if (fields.stream().noneMatch(field -> field.key.equals("error"))) {
            all.add(new KeyValuePair("error", error));
        }
        if (verbose || level.compareTo(LogLevel.ERROR) >= 0) {
            var trace = new StringWriter();
            error.printStackTrace(new PrintWriter(trace, true));
            all.add(new KeyValuePair("stacktrace", trace.toString().strip()));
        }
        return all;
    }
}
