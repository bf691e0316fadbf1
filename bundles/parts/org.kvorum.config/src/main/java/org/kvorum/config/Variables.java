// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.kvorum.settings.Setting;
import org.kvorum.text.Suggestions;

/** Reads flags from environment variables: {@code ETCD_DATA_DIR} sets {@code --data-dir}. */
final class Variables {
    private static final String PREFIX = "ETCD_";

    /**
     * Known variables that are not flags. The first is for rare processors; the second must not be read as
     * {@code --version}.
     */
    private static final String UNSUPPORTED_ARCH = "ETCD_UNSUPPORTED_ARCH";

    private static final String VERSION = "ETCD_VERSION";

    private Variables() {}

    /**
     * Adds the settings of the environment to those of the command line.
     *
     * @throws IllegalArgumentException if the value of a variable is invalid
     * @return the variable that a flag overrides, or an empty string
     */
    static String addTo(Map<String, String> given, Map<String, String> environment, List<Notice> notices) {
        var shadowed = new HashSet<String>();
        var used = new HashSet<String>();
        for (var setting : Setting.all()) {
            var variable = name(setting);
            var value = environment.getOrDefault(variable, "");
            if (given.containsKey(setting.flag())) {
                shadowed.add(variable);
            } else if (!value.isEmpty() && !variable.equals(VERSION)) {
                used.add(variable);
                given.put(setting.flag(), FlagSyntax.normalize(setting, value, variable));
                notices.add(Notice.info(
                        "recognized and used environment variable",
                        Map.of("variable-name", variable, "variable-value", FlagSyntax.redact(setting, value))));
            }
        }
        for (var entry : environment.entrySet()) {
            var variable = entry.getKey();
            if (shadowed.contains(variable)) {
                return variable;
            }
            if (variable.equals(VERSION)) {
                notices.add(Notice.warn("ETCD_VERSION is ignored", Map.of("environment-variable", VERSION)));
            } else if (variable.startsWith(PREFIX) && !used.contains(variable) && !variable.equals(UNSUPPORTED_ARCH)) {
                notices.add(unrecognized(variable, entry.getValue()));
            }
        }
        return "";
    }

    private static String name(Setting<?> setting) {
        return PREFIX + setting.flag().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static Notice unrecognized(String variable, String value) {
        var fields = new LinkedHashMap<String, Object>();
        // It may be a misspelled password, or that of a start script.
        fields.put("environment-variable", variable + "=" + (value.isEmpty() ? "" : FlagSyntax.HIDDEN));
        var near = Suggestions.nearest(
                variable, Setting.configurable().stream().map(Variables::name).toList());
        // a known variable is also reported if it is empty
        if (!near.isEmpty() && !near.contains(variable)) {
            fields.put("hint", "did you mean " + String.join(" or ", near) + "?");
        }
        return Notice.warn("unrecognized environment variable", fields);
    }
}
