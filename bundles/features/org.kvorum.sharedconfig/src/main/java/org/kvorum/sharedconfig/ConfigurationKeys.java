// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sharedconfig;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.client.KvEntry;

/**
 * Interprets the keys below a prefix for one framework. {@code PID} applies to all frameworks; {@code group/GROUP/PID}
 * and {@code node/NODE/PID} override single properties.
 *
 * @param allowed the patterns of the PIDs that may be configured; {@code *} at the end matches any rest
 * @param groups the groups of this framework; a later one overrides an earlier one
 */
record ConfigurationKeys(String prefix, List<String> allowed, List<String> groups, String node) {
    private static final Pattern KEY = Pattern.compile("(?s)((?:group|node)/[^/]+/)?(.*)");

    /** Configuration Admin uses a PID as a path, so an empty segment would name the file of another PID. */
    private static final Pattern PID = Pattern.compile("(?=.{1,200}$)[\\w$-]+(\\.[\\w$-]+)*(~[\\w$-]+(\\.[\\w$-]+)*)?");

    /**
     * What the keys define at one revision.
     *
     * @param configurations the valid configurations by PID
     * @param blocked the PIDs that have an invalid key, or a key that was written together with one
     * @param problems what is wrong, by key
     * @param invalid the invalid keys, each with the revisions that have written it since it was last valid
     */
    record Desired(
            Map<String, Definition> configurations,
            Set<String> blocked,
            Map<String, String> problems,
            Map<String, Set<Long>> invalid) {
        Set<Long> invalidRevisions() {
            return invalid.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        }
    }

    /**
     * A configuration.
     *
     * @param keys the keys that define it
     */
    record Definition(Map<String, Object> properties, List<KvEntry> keys) {
        /** Returns its oldest key. */
        KvEntry source() {
            return Collections.min(keys, Comparator.comparingLong(KvEntry::createRevision));
        }
    }

    private record Layer(String pid, int precedence, KvEntry entry) {}

    /** Returns whether a PID is on the allow list. The subscriptions themselves never are. */
    boolean allows(String pid) {
        return !pid.startsWith(SharedConfigurations.PID)
                && allowed.stream()
                        .anyMatch(pattern -> pattern.endsWith("*")
                                ? pid.startsWith(pattern.substring(0, pattern.length() - 1))
                                : pid.equals(pattern) || pid.startsWith(pattern + "~"));
    }

    /** Interprets the keys. {@code invalidBefore} is from the last result. */
    Desired read(List<KvEntry> entries, Map<String, Set<Long>> invalidBefore) {
        var layers = layers(entries);
        var desired = new Desired(new TreeMap<>(), new TreeSet<>(), new TreeMap<>(), new TreeMap<>());
        for (var layer : layers) {
            var entry = layer.entry();
            if (!allows(layer.pid())) {
                desired.problems().put(entry.keyText(), "the PID is not on the allow list");
                continue;
            }
            try {
                if (!PID.matcher(layer.pid()).matches()) {
                    throw new IOException(
                            "expected PID, FACTORY-PID~NAME, or one of them after group/GROUP/ or node/NODE/");
                }
                desired.configurations()
                        .merge(
                                layer.pid(),
                                new Definition(ConfigurationJson.parse(entry.text()), List.of(entry)),
                                ConfigurationKeys::override);
            } catch (IOException | RuntimeException | StackOverflowError e) {
                desired.problems()
                        .put(
                                entry.keyText(),
                                "invalid, so nothing of revision " + entry.modRevision() + " is applied: "
                                        + Objects.requireNonNullElse(e.getMessage(), "it is nested too deeply"));
                var revisions = new HashSet<>(invalidBefore.getOrDefault(entry.keyText(), Set.of()));
                revisions.add(entry.modRevision());
                desired.invalid().put(entry.keyText(), revisions);
            }
        }
        var invalidRevisions = desired.invalidRevisions();
        layers.stream()
                .filter(layer -> invalidRevisions.contains(layer.entry().modRevision()))
                .forEach(layer -> desired.blocked().add(layer.pid()));
        desired.configurations().keySet().removeAll(desired.blocked());
        return desired;
    }

    /** Returns the keys for this framework, those with the lowest precedence first. */
    private List<Layer> layers(List<KvEntry> entries) {
        var scopes = new ArrayList<>(List.of(""));
        groups.forEach(group -> scopes.add("group/" + group + "/"));
        scopes.add("node/" + node + "/");
        var layers = new ArrayList<Layer>();
        for (var entry : entries) {
            var key = KEY.matcher(entry.keyText().substring(prefix.length()));
            int precedence = key.matches() ? scopes.indexOf(Objects.requireNonNullElse(key.group(1), "")) : -1;
            if (precedence >= 0) {
                layers.add(new Layer(key.group(2), precedence, entry));
            }
        }
        layers.sort(Comparator.comparingInt(Layer::precedence));
        return layers;
    }

    private static Definition override(Definition base, Definition override) {
        base.properties().putAll(override.properties());
        return new Definition(
                base.properties(),
                Stream.concat(base.keys().stream(), override.keys().stream()).toList());
    }
}
