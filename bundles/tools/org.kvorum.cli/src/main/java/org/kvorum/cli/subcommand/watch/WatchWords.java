// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.kvorum.cli.CommandFailure;

/**
 * The arguments of a watch: keys, which may come from environment variables, and an executable behind {@code --}.
 *
 * @param keys one key, or the two ends of a range
 * @param external the executable to run for each event, with its arguments; may be empty
 */
record WatchWords(List<String> keys, List<String> external) {
    static final String NO_KEY = "KEY is missing";
    private static final String SEPARATOR = "--";

    /** The values of {@code ETCDCTL_WATCH_KEY} and {@code ETCDCTL_WATCH_RANGE_END}; empty if they are not set. */
    record Variables(String key, String end) {
        private static final String KEY = "ETCDCTL_WATCH_KEY";
        private static final String END = "ETCDCTL_WATCH_RANGE_END";
        static final Set<String> NAMES = Set.of(KEY, END);

        static Variables of(Map<String, String> variables) {
            String key = variables.getOrDefault(KEY, "");
            String end = variables.getOrDefault(END, "");
            if (key.isEmpty() && !end.isEmpty()) {
                throw CommandFailure.badArguments("ETCDCTL_WATCH_RANGE_END requires ETCDCTL_WATCH_KEY");
            }
            return new Variables(key, end);
        }
    }

    /**
     * Separates keys from the executable.
     *
     * @param arguments all words except flags and {@code --}
     * @param raw all words after {@code watch}
     */
    static WatchWords of(List<String> arguments, List<String> raw, Variables variables) {
        int separator = raw.indexOf(SEPARATOR);
        List<String> external = separator < 0 ? List.of() : raw.subList(separator + 1, raw.size());
        if (separator >= 0 && external.isEmpty()) {
            throw CommandFailure.badArguments("COMMAND is missing after --");
        }
        if (raw.isEmpty() && variables.key().isEmpty()) {
            throw CommandFailure.badArguments(NO_KEY);
        }
        List<String> keys = new ArrayList<>(arguments.subList(0, arguments.size() - external.size()));
        if (!variables.key().isEmpty()) {
            if (!keys.isEmpty()) {
                throw CommandFailure.badArguments("KEY and ETCDCTL_WATCH_KEY are mutually exclusive");
            }
            keys.add(variables.key());
            if (!variables.end().isEmpty()) {
                keys.add(variables.end());
            }
        }
        return new WatchWords(List.copyOf(keys), List.copyOf(external));
    }
}
