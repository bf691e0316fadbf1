// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.settings.Setting;
import org.kvorum.text.Suggestions;
import org.kvorum.text.TextFiles;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/**
 * Parses a configuration file. Its keys are the names of flags in upper or lower case, except for TLS, discovery and
 * sockets. Unknown keys are ignored, but not misplaced ones that protect a port. If a key is repeated, the last one
 * counts.
 */
final class YamlFile {
    private static final String IGNORED = "ignoring a part of the configuration file";

    private YamlFile() {}

    /** Returns the settings in a file, and adds a warning for each key that looks like a typo. */
    static Map<String, String> parse(String file, byte[] content, List<Notice> notices) {
        var settings = LoadSettings.builder()
                .setSchema(new GoYaml())
                .setAllowDuplicateKeys(true)
                .build();
        Object root;
        try {
            var documents = new Load(settings)
                    .loadAllFromInputStream(new ByteArrayInputStream(content))
                    .iterator();
            root = documents.hasNext() ? documents.next() : null;
        } catch (YamlEngineException e) {
            if (e.getCause() instanceof CharacterCodingException) {
                requireUtf8(file, content);
            }
            throw new IllegalArgumentException("error converting YAML to JSON: " + reason(e) + " (in " + file + ")");
        }
        var given = new LinkedHashMap<String, String>();
        if (root == null) {
            return given;
        }
        if (!(root instanceof Map<?, ?> keys)) {
            throw new IllegalArgumentException("the file must contain a YAML mapping (in " + file + ")");
        }
        for (var setting : Setting.all()) {
            var value = setting.yamlPath().isEmpty() ? null : find(keys, setting.yamlPath());
            // Like etcd, treat an empty string or list as missing.
            if (value != null && !value.equals("") && !value.equals(List.of())) {
                given.put(setting.flag(), checked(setting, value));
            }
        }
        MisplacedKeys.refuse(file, keys, given.keySet());
        warnOfTypos(keys, "", notices);
        warnOfIgnoredParts(
                file, new Compose(settings).composeAllFromInputStream(new ByteArrayInputStream(content)), notices);
        return given;
    }

    /** Like etcd, this reads only the first document, and only the last of equal keys. */
    private static void warnOfIgnoredParts(String file, Iterable<Node> documents, List<Notice> notices) {
        var ignored = new ArrayList<Node>();
        try {
            var all = documents.iterator();
            if (all.hasNext()) {
                addRepeatedKeys(all.next(), 2, ignored);
            }
            all.forEachRemaining(later -> {
                if (later instanceof MappingNode) {
                    ignored.add(later);
                }
            });
        } catch (YamlEngineException e) {
            notices.add(Notice.warn(IGNORED, Map.of("path", file, "error", reason(e))));
        }
        for (var node : ignored) {
            int line = node.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
            var cause = node instanceof ScalarNode key
                    ? key.getValue() + " is repeated later"
                    : "it follows a line with ---";
            notices.add(Notice.warn(IGNORED, Map.of("path", file, "error", "line " + line + ": " + cause)));
        }
    }

    private static void addRepeatedKeys(Node node, int levels, List<Node> ignored) {
        var seen = new HashMap<String, Node>();
        for (var entry :
                levels > 0 && node instanceof MappingNode mapping ? mapping.getValue() : List.<NodeTuple>of()) {
            if (entry.getKeyNode() instanceof ScalarNode key) {
                Optional.ofNullable(seen.put(key.getValue(), key)).ifPresent(ignored::add);
            }
            addRepeatedKeys(entry.getValueNode(), levels - 1, ignored);
        }
    }

    /** The parser does not say where the text is invalid. */
    private static void requireUtf8(String file, byte[] content) {
        try {
            var _ = TextFiles.decode(file, content);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Other unknown keys get no warning: files for older versions of etcd have many. */
    private static void warnOfTypos(Map<?, ?> keys, String parent, List<Notice> notices) {
        var known = Setting.all().stream()
                .map(Setting::yamlPath)
                .filter(path -> !path.isEmpty() && path.startsWith(parent))
                .map(path -> path.substring(parent.length()).split("/", 2)[0])
                .distinct()
                .toList();
        inAnyCase(keys).forEach((key, value) -> {
            var near = known.contains(key) ? List.<String>of() : Suggestions.nearest(key.replace('_', '-'), known);
            if (!near.isEmpty()) {
                notices.add(Notice.warn(
                        "ignoring an unknown key in the configuration file",
                        Map.of("key", parent + key, "hint", "did you mean " + String.join(" or ", near) + "?")));
            } else if (value instanceof Map<?, ?> section) {
                warnOfTypos(section, parent + key + "/", notices);
            }
        });
    }

    private static @Nullable Object find(Map<?, ?> keys, String path) {
        Object value = keys;
        for (var key : path.split("/", -1)) {
            if (value == null) {
                return null;
            }
            if (!(value instanceof Map<?, ?> map)) {
                throw new IllegalArgumentException("cannot read " + path + ": " + key + " is not inside a map");
            }
            value = inAnyCase(map).get(key);
        }
        return value;
    }

    /** Returns the map with lower-case keys. If several keys differ only in case, the lower-case one counts. */
    static Map<String, Object> inAnyCase(Map<?, ?> map) {
        var sorted = new TreeMap<String, Object>();
        map.forEach((key, value) -> {
            if (value != null) {
                sorted.put(String.valueOf(key), value);
            }
        });
        var keys = new LinkedHashMap<String, Object>();
        sorted.forEach((key, value) -> keys.put(key.toLowerCase(Locale.ROOT), value));
        return keys;
    }

    private static String checked(Setting<?> setting, Object value) {
        try {
            return switch (setting.type()) {
                case DURATION -> FlagSyntax.signed(whole(value, "an integer number of nanoseconds"));
                case INT, UINT, UINT32 -> FlagSyntax.normalize(setting, whole(value, "an integer"));
                case BOOL -> {
                    if (!(value instanceof Boolean)) {
                        throw new IllegalArgumentException("it must be true or false, without quotes");
                    }
                    yield value.toString();
                }
                case LIST -> FlagSyntax.normalize(setting, value instanceof List<?> list ? joined(list) : text(value));
                case TEXT, LEVEL, LEVELS, URLS, ORIGINS, GATES, V2_STAGE -> FlagSyntax.normalize(setting, text(value));
            };
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "invalid value " + value + " for " + setting.yamlPath() + ": " + e.getMessage());
        }
    }

    private static String whole(Object value, String expected) {
        try {
            if (value instanceof BigDecimal number) {
                return number.toBigIntegerExact().toString();
            }
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("it must be " + expected);
        }
        throw new IllegalArgumentException("it must be " + expected + ", without quotes and unit");
    }

    private static String text(Object value) {
        if (!(value instanceof String text)) {
            throw new IllegalArgumentException("it must be a string: put it in quotes");
        }
        return text;
    }

    private static String joined(List<?> list) {
        return String.join(
                ",", list.stream().map(part -> part == null ? "" : text(part)).toList());
    }

    /**
     * Returns the reason with the number of the line. The message of the exception begins with what the parser was
     * doing.
     */
    private static String reason(YamlEngineException failure) {
        var message = String.valueOf(failure.getMessage());
        if (!(failure instanceof MarkedYamlEngineException marked)) {
            return message.lines().findFirst().orElse("");
        }
        return marked.getProblemMark()
                .map(mark -> "line " + (mark.getLine() + 1) + ": " + marked.getProblem())
                .orElse(marked.getProblem());
    }
}
