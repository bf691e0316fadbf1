// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.auth;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The logins that wait for the slow check of their password. Hosts take turns, and so do the user names of one host. So
 * wrong passwords delay only the logins for the same name from the same host. Thread-safe.
 */
final class LoginQueue<T> {
    private final int waitingMax;

    /** The next one is the first. There are no empty entries. */
    private final Map<String, Map<String, Deque<T>>> hosts = new LinkedHashMap<>();

    private int waiting;

    LoginQueue(int waitingMax) {
        this.waitingMax = waitingMax;
    }

    /**
     * Adds a login. If too many wait, removes and returns the newest one of the host and name that have the most;
     * otherwise {@code null}.
     */
    synchronized @Nullable T add(String host, String name, T login) {
        hosts.computeIfAbsent(host, absent -> new LinkedHashMap<>())
                .computeIfAbsent(name, absent -> new ArrayDeque<>())
                .add(login);
        if (++waiting <= waitingMax) {
            return null;
        }
        var names = Collections.max(hosts.values(), Comparator.comparingInt(all -> all.values().stream()
                .mapToInt(Deque::size)
                .sum()));
        var refused = Collections.max(names.values(), Comparator.comparingInt(Deque::size))
                .removeLast();
        names.values().removeIf(Deque::isEmpty);
        hosts.values().removeIf(Map::isEmpty);
        waiting--;
        return refused;
    }

    /** Removes the next login; {@code null} if none waits. */
    synchronized @Nullable T poll() {
        if (hosts.isEmpty()) {
            return null;
        }
        var host = hosts.keySet().iterator().next();
        var names = Objects.requireNonNull(hosts.remove(host));
        var name = names.keySet().iterator().next();
        var logins = Objects.requireNonNull(names.remove(name));
        var login = logins.remove();
        if (!logins.isEmpty()) {
            names.put(name, logins);
        }
        if (!names.isEmpty()) {
            hosts.put(host, names);
        }
        waiting--;
        return login;
    }
}
