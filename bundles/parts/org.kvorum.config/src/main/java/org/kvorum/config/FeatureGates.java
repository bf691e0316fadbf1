// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kvorum.settings.FeatureGate;

/** The syntax of {@code --feature-gates}. */
final class FeatureGates {
    private FeatureGates() {}

    /**
     * Checks {@code Name=bool,…}. Expands the names for all gates of a stage; the setting of a single gate overrides
     * them.
     */
    static String normalize(String text) {
        var settings = new TreeMap<String, String>();
        for (var part : text.split(",", -1)) {
            if (!part.isBlank()) {
                put(settings, part.strip());
            }
        }
        spread(settings, FeatureGate.ALL_ALPHA);
        spread(settings, FeatureGate.ALL_BETA);
        var parts = settings.entrySet().stream().map(setting -> setting.getKey() + "=" + setting.getValue());
        return String.join(",", parts.toList());
    }

    private static void put(Map<String, String> settings, String part) {
        int equals = part.indexOf('=');
        if (equals < 0) {
            throw new IllegalArgumentException("missing bool value for " + part);
        }
        var name = part.substring(0, equals).strip();
        var value = part.substring(equals + 1).strip();
        if (Stream.of(FeatureGate.values()).noneMatch(gate -> gate.key().equals(name))) {
            throw new IllegalArgumentException("unrecognized feature gate: " + name);
        }
        try {
            settings.put(name, FlagSyntax.bool(value));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid value of " + name + "=" + value
                    + ", err: strconv.ParseBool: parsing \"" + value + "\": invalid syntax");
        }
    }

    private static void spread(Map<String, String> settings, FeatureGate all) {
        var value = settings.remove(all.key());
        for (var gate : FeatureGate.values()) {
            if (value != null && gate != all && gate.stage() == all.stage()) {
                settings.putIfAbsent(gate.key(), value);
            }
        }
    }
}
