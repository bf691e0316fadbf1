// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.etcd;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.kvorum.api.client.Entry;
import org.kvorum.api.discovery.DiscoveryException;

/**
 * The contents of a registry at one revision. The first {@code size} entries, in the order of their creation, are the
 * founders of the cluster.
 *
 * @param size the number of founders
 * @param entries the registered members; a value has the name and the peer URLs, as in {@code --initial-cluster}
 * @param revision the revision at which the registry was read
 */
record Registry(int size, List<Entry> entries, long revision) {
    Registry {
        entries = entries.stream()
                .filter(entry -> entry.text().indexOf('=') > 0)
                .sorted(Comparator.comparingLong(Entry::createRevision))
                .toList();
    }

    /** Parses the size. */
    static int parseSize(String text) {
        try {
            int size = Integer.parseInt(text);
            if (size > 0) {
                return size;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw new DiscoveryException("discovery: size key is bad: \"" + text + "\" is not a number of members");
    }

    /**
     * Checks that a member is one of the founders, or can still become one.
     *
     * @throws DiscoveryException if the cluster is full without it
     */
    void requireSeat(String key) {
        boolean seated =
                founders().stream().anyMatch(entry -> entry.key().toStringUtf8().equals(key));
        if (!seated && entries.size() >= size) {
            throw new DiscoveryException("discovery: cluster is full: its " + size + " members are "
                    + founders().stream().map(Entry::text).collect(Collectors.joining(",")));
        }
    }

    boolean isComplete() {
        return entries.size() >= size;
    }

    /**
     * Returns the founders in the form of {@code --initial-cluster}.
     *
     * @throws DiscoveryException if two have the same name
     */
    String initialCluster() {
        var byName = new HashMap<String, Entry>();
        for (var entry : founders()) {
            var other = byName.put(entry.text().substring(0, entry.text().indexOf('=')), entry);
            if (other != null) {
                throw new DiscoveryException("discovery: found duplicate name: " + other.text() + " and " + entry.text()
                        + "; give each member a --name of its own, and use a new token");
            }
        }
        return founders().stream().map(Entry::text).collect(Collectors.joining(","));
    }

    private List<Entry> founders() {
        return entries.subList(0, Math.min(size, entries.size()));
    }
}
