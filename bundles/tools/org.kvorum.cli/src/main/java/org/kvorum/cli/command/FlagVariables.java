// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.FlagValue;

/** Applies the environment variables {@code ETCDCTL_*}, which may set each global flag. */
final class FlagVariables {
    private static final String PREFIX = "ETCDCTL_";

    /** Before etcd 3.6, it selected the version of the API, and many scripts still set it to 3. */
    private static final String API = "ETCDCTL_API";

    private final List<Flag> flags;
    private final Set<String> others;
    private final ClientLog log;

    /**
     * Creates the reader.
     *
     * @param flags the flags that may be set
     * @param others further variables that the command reads itself, so that there is no warning
     */
    FlagVariables(List<Flag> flags, Set<String> others, ClientLog log) {
        this.flags = flags;
        this.others = others;
        this.log = log;
    }

    Values apply(Values values, Map<String, String> variables) {
        Map<String, String> ours = new TreeMap<>();
        variables.forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                ours.put(name, value);
            }
        });
        ours.remove(API, "3");
        if (ours.isEmpty()) {
            return values;
        }
        Map<String, Object> all = new HashMap<>(values.all());
        Set<String> given = new HashSet<>(values.given());
        Set<String> used = new HashSet<>(others);
        for (Flag flag : flags) {
            String name = name(flag);
            String value = ours.getOrDefault(name, "");
            if (values.isGiven(flag.name())) {
                shadowed(name, ours);
            } else if (!value.isEmpty()) {
                used.add(name);
                set(flag, value, all, given);
            }
        }
        ours.forEach((name, value) -> unknown(name, value, used));
        return new Values(all, given);
    }

    /** Sets the flag. An invalid value is ignored, as by etcdctl. */
    private static void set(Flag flag, String value, Map<String, Object> all, Set<String> given) {
        try {
            all.put(flag.name(), FlagValue.read(flag, value));
            given.add(flag.name());
        } catch (CommandFailure overlooked) {
            given.remove(flag.name());
        }
    }

    private void shadowed(String name, Map<String, String> ours) {
        if (ours.containsKey(name)) {
            log.line(
                    "fatal",
                    "",
                    "command/FlagVariables.java",
                    "a flag and its environment variable are mutually exclusive",
                    "environment-variable",
                    name);
            throw new CommandFailure(CommandFailure.ERROR, "");
        }
    }

    private void unknown(String name, String value, Set<String> used) {
        if (!used.contains(name)) {
            log.line(
                    "warn",
                    "",
                    "command/FlagVariables.java",
                    "unrecognized environment variable",
                    "environment-variable",
                    name + "=" + value);
        }
    }

    private static String name(Flag flag) {
        return PREFIX + flag.name().toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
