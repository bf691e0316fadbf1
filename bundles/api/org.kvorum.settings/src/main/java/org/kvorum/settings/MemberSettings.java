// SPDX-License-Identifier: Apache-2.0
package org.kvorum.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The effective settings of a member: a value for each {@link Setting}, parsed once. Immutable and thread-safe.
 *
 * <p>The <em>normalized text</em> of a value has numbers in decimal, durations in nanoseconds, and lists with commas.
 */
public final class MemberSettings {
    /** The default of each flag. */
    public static final MemberSettings DEFAULTS = new MemberSettings(Map.of());

    private static final long QUOTA_BYTES_DEFAULT = 2L << 30;

    private final Object[] values;

    /**
     * Parses settings. It does not check that they fit together: {@code org.kvorum.config} does that.
     *
     * @param given names of flags with normalized text; the other flags have their defaults
     * @throws IllegalArgumentException if a flag is unknown, or a number is not well-formed
     */
    public MemberSettings(Map<String, String> given) {
        values = new Object[Setting.all().size()];
        for (var setting : Setting.all()) {
            values[setting.index] = setting.byDefault();
        }
        for (var entry : given.entrySet()) {
            var setting = Setting.named(entry.getKey())
                    .orElseThrow(() -> new IllegalArgumentException("no setting named " + entry.getKey()));
            values[setting.index] = parse(setting.type(), entry.getValue());
        }
    }

    private MemberSettings(Object[] values) {
        this.values = values;
    }

    private static Object parse(Setting.Type type, String text) {
        return switch (type) {
            case TEXT, LEVEL, LEVELS, V2_STAGE -> text;
            case BOOL -> Boolean.valueOf(text);
            case INT, UINT, UINT32 -> Long.valueOf(text);
            case DURATION -> Duration.ofNanos(Long.parseLong(text));
            case LIST, URLS, ORIGINS, GATES -> text.isEmpty() ? List.of() : List.of(text.split(","));
        };
    }

    /** Returns the value of a setting. This reads an array, so it may be called for each request. */
    @SuppressWarnings("unchecked") // each value has the type of its setting
    public <T> T get(Setting<T> setting) {
        return (T) values[setting.index];
    }

    /** Returns a copy in which one setting has another value, which must be immutable. */
    public <T> MemberSettings with(Setting<T> setting, T value) {
        var changed = values.clone();
        changed[setting.index] = value;
        return new MemberSettings(changed);
    }

    /** Returns whether a feature gate is on. */
    public boolean enabled(FeatureGate gate) {
        boolean flipped = get(Setting.FEATURE_GATES).contains(gate.key() + "=" + !gate.byDefault());
        return flipped != gate.byDefault();
    }

    /** Returns the normalized text of a setting. */
    public String text(Setting<?> setting) {
        Object value = get(setting);
        if (value instanceof List<?> list) {
            return String.join(",", list.toArray(new String[0]));
        }
        return String.valueOf(value instanceof Duration duration ? duration.toNanos() : value);
    }

    /** Returns the normalized text of all settings, sorted by the names of their flags. It includes secrets. */
    public Map<String, String> values() {
        var texts = new TreeMap<String, String>();
        for (var setting : Setting.all()) {
            texts.put(setting.flag(), text(setting));
        }
        return texts;
    }

    /** Returns the maximum size of the store in bytes; negative for no limit. */
    public long quotaBytes() {
        long bytes = get(Setting.QUOTA_BACKEND_BYTES);
        return bytes == 0 ? QUOTA_BYTES_DEFAULT : bytes;
    }

    /** Returns the directory for all files of the member. Without {@code --data-dir}, it is named after the member. */
    public Path dataDirectory() {
        var path = get(Setting.DATA_DIR);
        return Path.of(path.isEmpty() ? get(Setting.NAME) + ".etcd" : path);
    }

    /**
     * Returns the directory for all files that etcd does not know. It is below {@code member}, because other tools keep
     * their files next to that.
     */
    public Path ownDirectory() {
        return ownDirectory(dataDirectory());
    }

    /** Returns {@link #ownDirectory()} for a data directory. */
    public static Path ownDirectory(Path dataDirectory) {
        return dataDirectory.resolve("member").resolve("kvorum");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MemberSettings settings && Arrays.equals(values, settings.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }
}
