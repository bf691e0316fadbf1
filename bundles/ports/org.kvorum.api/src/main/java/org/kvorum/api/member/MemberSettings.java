// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The effective settings of a member, by the names of etcd's flags. Every known flag has a value, which has been
 * validated.
 *
 * @param values flag names to values, as text
 */
public record MemberSettings(Map<String, String> values) {
    public MemberSettings {
        values = java.util.Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** Returns the value of a setting. */
    public <T> T get(Setting<T> setting) {
        return setting.reader().apply(text(setting));
    }

    /** Returns the directory for all files of the member. Without {@code --data-dir}, it is named after the member. */
    public Path dataDirectory() {
        var path = get(Setting.DATA_DIR);
        return Path.of(path.isEmpty() ? get(Setting.NAME) + ".etcd" : path);
    }

    /**
     * Returns the directory for all files that etcd does not know. It is below {@code member}, because other programs
     * keep their files next to that.
     */
    public Path ownDirectory() {
        return ownDirectory(dataDirectory());
    }

    /** Returns {@link #ownDirectory()} for a data directory. */
    public static Path ownDirectory(Path dataDirectory) {
        return dataDirectory.resolve("member").resolve("kvorum");
    }

    /** Returns a setting as text. */
    public String text(Setting<?> setting) {
        return text(setting.flag());
    }

    /** Returns the value of any flag as text, for flags that have no {@link Setting}. */
    public String text(String flag) {
        var value = values.get(flag);
        if (value == null) {
            throw new IllegalArgumentException("no setting named " + flag);
        }
        return value;
    }

    /** Returns a setting as a whole number. */
    public long number(String flag) {
        return get(Setting.number(flag));
    }

    /** Returns a boolean setting. */
    public boolean enabled(String flag) {
        return get(Setting.bool(flag));
    }

    /** Returns whether a feature gate of etcd is on. */
    public boolean featureEnabled(String gate, boolean byDefault) {
        for (var setting : get(Setting.FEATURE_GATES)) {
            if (setting.strip().startsWith(gate + "=")) {
                return Boolean.parseBoolean(setting.strip().substring(gate.length() + 1));
            }
        }
        return byDefault;
    }

    /** Returns a duration; the value is stored in nanoseconds. */
    public Duration duration(String flag) {
        return get(Setting.duration(flag));
    }

    /** Returns a comma-separated list; empty if the setting is. */
    public List<String> list(String flag) {
        return get(Setting.list(flag));
    }
}
