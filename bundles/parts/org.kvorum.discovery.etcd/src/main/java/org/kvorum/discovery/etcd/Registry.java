// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.etcd;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.kvorum.api.client.KvEntry;
import org.kvorum.spi.discovery.DiscoveryException;

/**
 * The contents of a registry at one revision. The first {@code size} entries, in the order of their creation, are the
 * initial members of the cluster.
 *
 * @param size the number of initial members
 * @param entries the registered members; a value has the name and the peer URLs, as in {@code --initial-cluster}
 * @param revision the revision at which the registry was read
 */
record Registry(int size, List<KvEntry> entries, long revision) {
    Registry {
        entries = entries.stream()
                .filter(entry -> entry.text().indexOf('=') > 0)
                .sorted(Comparator.comparingLong(KvEntry::createRevision))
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
     * Checks that a member is one of the initial members, or can still become one.
     *
     * @throws DiscoveryException if the cluster is full without it
     */
    void requireSeat(String key) {
        boolean seated = initialMembers().stream()
                .anyMatch(entry -> entry.key().toStringUtf8().equals(key));
        if (!seated && entries.size() >= size) {
            throw new DiscoveryException("discovery: cluster is full: its " + size + " members are "
                    + initialMembers().stream().map(KvEntry::text).collect(Collectors.joining(",")));
        }
    }

    boolean isComplete() {
        return entries.size() >= size;
    }

    /**
     * Returns the initial members in the form of {@code --initial-cluster}.
     *
     * @throws DiscoveryException if two have the same name
     */
    String initialCluster() {
        var byName = new HashMap<String, KvEntry>();
        for (var entry : initialMembers()) {
            var other = byName.put(entry.text().substring(0, entry.text().indexOf('=')), entry);
            if (other != null) {
                throw new DiscoveryException("discovery: found duplicate name: " + other.text() + " and " + entry.text()
                        + "; give each member a unique --name, and use a new token");
            }
        }
        return initialMembers().stream().map(KvEntry::text).collect(Collectors.joining(","));
    }

    private List<KvEntry> initialMembers() {
        return entries.subList(0, Math.min(size, entries.size()));
    }
}
