// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.text.GoJson;

/**
 * Writes log lines to standard error in the console format of etcdutl, which scripts match.
 *
 * @param caller the class that logs
 */
record ConsoleLog(Invocation call, Class<?> caller) {
    /** The fields are names and values in turn. */
    void info(String message, Object... fields) {
        line("info", message, fields);
    }

    /** Like {@link #info}. */
    void warn(String message, Object... fields) {
        line("warn", message, fields);
    }

    private void line(String level, String message, Object... fields) {
        var json = new StringJoiner(", ", "\t{", "}").setEmptyValue("");
        for (int i = 0; i < fields.length; i += 2) {
            json.add(GoJson.of(fields[i]) + ": " + value(fields[i + 1]));
        }
        var time = call.execution().host().now().truncatedTo(ChronoUnit.SECONDS);
        call.errors().print(time + "\t" + level + "\tutl/" + caller.getSimpleName() + ".java\t" + message + json);
    }

    private static String value(Object value) {
        return value instanceof List<?> list
                ? list.stream().map(GoJson::of).collect(Collectors.joining(", ", "[", "]"))
                : GoJson.of(value);
    }
}
