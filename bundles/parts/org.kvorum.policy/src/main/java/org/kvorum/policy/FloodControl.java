// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the lines that rejected clients cause in one interval, so that they cannot push other lines out of the audit
 * log. Counts those that it leaves out. Thread-safe.
 */
final class FloodControl {
    private static final int LINES_OF_A_CLIENT_MAX = 100;
    private static final int LINES_MAX = 300;
    private static final int CLIENTS_MAX = 50;
    private static final String OTHERS = "(others)";

    private final Map<String, Count> clients = new LinkedHashMap<>();
    private int lines;

    private static final class Count {
        int written;
        long leftOut;
    }

    /** Counts a line, and returns whether it may be written. */
    synchronized boolean allows(String client) {
        var name = clients.size() < CLIENTS_MAX || clients.containsKey(client) ? client : OTHERS;
        var count = clients.computeIfAbsent(name, absent -> new Count());
        // The first line of a client is always written, so that a flood does not hide another one.
        if (count.written == 0 || (count.written < LINES_OF_A_CLIENT_MAX && lines < LINES_MAX)) {
            count.written++;
            lines++;
            return true;
        }
        count.leftOut++;
        return false;
    }

    /** Begins a new interval. Returns the number of lines that were left out in the last one, by client. */
    synchronized Map<String, Long> reset() {
        var leftOut = new LinkedHashMap<String, Long>();
        clients.forEach((client, count) -> {
            if (0 < count.leftOut) {
                leftOut.put(client, count.leftOut);
            }
        });
        clients.clear();
        lines = 0;
        return leftOut;
    }
}
