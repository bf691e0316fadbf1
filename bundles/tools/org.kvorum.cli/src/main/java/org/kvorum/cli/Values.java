// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The values of all flags by name, without dashes. Immutable.
 *
 * @param all a value for each flag: Boolean, Long, String, Duration or a list of String
 * @param given the flags that do not have their default, because the command line or an environment variable sets them
 */
public record Values(Map<String, Object> all, Set<String> given) {
    public Values {
        all = Map.copyOf(all);
        given = Set.copyOf(given);
    }

    /** Returns whether the command line or an environment variable sets the flag. */
    public boolean isGiven(String name) {
        return given.contains(name);
    }

    /** Returns whether the command has this flag. */
    public boolean knows(String name) {
        return all.containsKey(name);
    }

    /** Returns the value of a switch. */
    public boolean is(String name) {
        return (Boolean) of(name);
    }

    /** Returns the value of a number. */
    public long number(String name) {
        return (Long) of(name);
    }

    /** Returns the value of a string. */
    public String text(String name) {
        return (String) of(name);
    }

    /** Returns the value of a duration. */
    public Duration duration(String name) {
        return (Duration) of(name);
    }

    /** Returns the value of a list. */
    public List<String> list(String name) {
        return ((List<?>) of(name)).stream().map(String::valueOf).toList();
    }

    private Object of(String name) {
        Object value = all.get(name);
        if (value == null) {
            throw new IllegalArgumentException("no flag --" + name);
        }
        return value;
    }
}
