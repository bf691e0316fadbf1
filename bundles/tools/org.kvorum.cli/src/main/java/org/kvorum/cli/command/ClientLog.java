// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.kvorum.cli.text.BufferedOutput;
import org.kvorum.cli.text.GoJson;

/** The log of the client: one line of JSON for each event, in the format of etcd's client. */
public final class ClientLog {
    private static final String TIME = "yyyy-MM-dd'T'HH:mm:ss.SSSSSSXX";

    private final BufferedOutput output;
    private final Supplier<Instant> clock;

    public ClientLog(BufferedOutput output, Supplier<Instant> clock) {
        this.output = output;
        this.clock = clock;
    }

    /** Writes a line. The fields are names and values in turn. */
    public void line(String level, String logger, String caller, String message, Object... fields) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("level", level);
        line.put(
                "ts",
                DateTimeFormatter.ofPattern(TIME, Locale.ROOT)
                        .withZone(ZoneOffset.UTC)
                        .format(clock.get()));
        if (!logger.isEmpty()) {
            line.put("logger", logger);
        }
        line.put("caller", caller);
        line.put("msg", message);
        for (int i = 0; i < fields.length; i += 2) {
            line.put(String.valueOf(fields[i]), fields[i + 1]);
        }
        output.print(GoJson.of(line));
    }
}
