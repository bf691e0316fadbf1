// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.JsonSchema;

/** Checks the settings for log rotation. */
final class LogRotation {
    private static final Set<String> NUMBERS = Set.of("maxsize", "maxage", "maxbackups");
    private static final Set<String> SWITCHES = Set.of("localtime", "compress");
    private static final Set<String> STREAMS = Set.of("default", "stderr", "stdout", "systemd/journal");

    private LogRotation() {}

    /** Checks that there is exactly one log file, and that the JSON text is valid. */
    static void check(List<String> outputs, String json) {
        if (outputs.stream().filter(output -> !STREAMS.contains(output)).count() != 1) {
            throw new IllegalArgumentException("--enable-log-rotation requires one file in --log-outputs");
        }
        if (!(parsed(json) instanceof Map<?, ?> rotation)) {
            throw wrong("it must be an object, such as {\"maxsize\": 100}");
        }
        for (var entry : rotation.entrySet()) {
            var name = String.valueOf(entry.getKey()).toLowerCase(Locale.ROOT);
            var value = entry.getValue();
            if (value != null && NUMBERS.contains(name) && !(value instanceof Integer)) {
                throw wrong(name + " must be an integer");
            }
            if (value != null && SWITCHES.contains(name) && !(value instanceof Boolean)) {
                throw wrong(name + " must be true or false");
            }
        }
    }

    /** Parses the text with the YAML parser, because JSON is a subset of YAML. */
    private static Object parsed(String json) {
        var settings = LoadSettings.builder().setSchema(new JsonSchema()).build();
        try {
            var value = new Load(settings).loadFromString(json);
            return value == null ? "" : value;
        } catch (YamlEngineException e) {
            throw wrong("it is not valid JSON");
        }
    }

    private static IllegalArgumentException wrong(String reason) {
        return new IllegalArgumentException("invalid --log-rotation-config-json: " + reason);
    }
}
