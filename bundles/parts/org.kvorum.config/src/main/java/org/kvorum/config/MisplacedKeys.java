// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.kvorum.settings.Setting;

/**
 * Refuses a security setting in the wrong place of a configuration file, such as one that has lost its indentation. If
 * it were ignored like other unknown keys, a port would be open although the file seems to protect it.
 */
final class MisplacedKeys {
    private static final String CLIENT = "client-transport-security";
    private static final String PEER = "peer-transport-security";

    private MisplacedKeys() {}

    /** {@code given} has the flags that the file sets. */
    static void refuse(String file, Map<?, ?> keys, Set<String> given) {
        var top = YamlFile.inAnyCase(keys);
        refuseIn(file, "", top, given);
        for (var section : List.of(CLIENT, PEER)) {
            if (top.get(section) instanceof Map<?, ?> inner) {
                refuseIn(file, section + "/", YamlFile.inAnyCase(inner), given);
            }
        }
        if (keys.containsKey(PEER) && keys.get(PEER) == null) {
            throw new IllegalArgumentException(
                    "invalid " + PEER + " in " + file + ": it is empty; indent its keys, or delete the line");
        }
    }

    private static void refuseIn(String file, String parent, Map<String, Object> keys, Set<String> given) {
        keys.forEach((key, value) -> {
            var name = key.replace('_', '-');
            var meant = Setting.all().stream()
                    .filter(setting -> setting.group() == Setting.Group.SECURITY)
                    .filter(setting ->
                            setting.flag().equals(name) || setting.yamlPath().endsWith("/" + name))
                    .toList();
            boolean harmless = List.of("", false, List.of()).contains(value)
                    || meant.stream().anyMatch(setting -> setting.yamlPath().equals(parent + key))
                    || meant.stream().allMatch(setting -> given.contains(setting.flag()));
            if (!harmless) {
                throw new IllegalArgumentException(parent + key + " in " + file + " would have no effect: "
                        + meant.stream().map(MisplacedKeys::place).collect(Collectors.joining(", or ")));
            }
        });
    }

    private static String place(Setting<?> setting) {
        var path = setting.yamlPath().split("/", 2);
        if (path[0].isEmpty()) {
            return "pass --" + setting.flag() + " as a flag, and use no configuration file";
        }
        return path.length == 1
                ? "write " + path[0] + " without indentation"
                : "write " + path[1] + " indented below " + path[0];
    }
}
