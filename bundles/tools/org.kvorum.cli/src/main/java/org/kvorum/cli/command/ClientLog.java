// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.Supplier;
import org.kvorum.cli.text.BufferedOutput;
import org.kvorum.cli.text.GoJson;
import org.kvorum.text.Json;

/**
 * The log of the client: one line of JSON for each event, in the format of etcd's client. At a terminal, only warnings
 * and errors are written, as plain text.
 */
public final class ClientLog {
    private static final String TIME = "yyyy-MM-dd'T'HH:mm:ss.SSSSSSXX";

    private final BufferedOutput output;
    private final Supplier<Instant> clock;
    private final boolean terminal;

    public ClientLog(BufferedOutput output, Supplier<Instant> clock, boolean terminal) {
        this.terminal = terminal;
        this.output = output;
        this.clock = clock;
    }

    /** Writes a line. The fields are names and values in turn. */
    public void line(String level, String logger, String caller, String message, Object... fields) {
        if (terminal) {
            plain(level, message, fields);
            return;
        }
        var time = DateTimeFormatter.ofPattern(TIME, Locale.ROOT).withZone(ZoneOffset.UTC);
        var line = new Json()
                .put("level", level)
                .put("ts", time.format(clock.get()))
                .putNonEmpty("logger", logger)
                .put("caller", caller)
                .put("msg", message);
        for (int i = 0; i < fields.length; i += 2) {
            line.put(String.valueOf(fields[i]), fields[i + 1]);
        }
        output.print(GoJson.of(line));
    }

    /** Returns whether the lines go to a terminal. */
    boolean isTerminal() {
        return terminal;
    }

    private void plain(String level, String message, Object... fields) {
        if (!level.equals("info")) {
            var line = new StringBuilder(level.equals("warn") ? "Warning: " : "Error: ").append(message);
            for (int i = 1; i < fields.length; i += 2) {
                line.append(": ").append(fields[i]);
            }
            output.print(line.toString());
        }
    }
}
