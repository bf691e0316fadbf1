// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

import java.util.Map;
import java.util.TreeMap;
import org.kvorum.api.client.Client;
import org.kvorum.settings.Setting;

/**
 * The settings of a test cluster.
 *
 * @param members the number of members, at least one
 * @param flags the settings of every member, by etcd flag name
 * @param cleaning what to clean up between tests that share the cluster
 */
public record ClusterSettings(int members, Map<String, String> flags, CleanupMode cleaning) {
    public ClusterSettings {
        if (members < 1) {
            throw new IllegalArgumentException("a cluster has at least one member, not " + members);
        }
        flags = Map.copyOf(flags);
    }

    /**
     * Returns the default settings, for fast tests: elections take half a second instead of one; fsync is disabled,
     * because a killed process does not lose data that the kernel has; leases may have a TTL of one second.
     *
     * @throws IllegalStateException if the client is on the module path, and this extension is not
     */
    public static ClusterSettings of(int members) {
        // Before the first use of an internal package, which the client's modules would hide.
        if (Client.class.getModule().isNamed()
                && !ClusterSettings.class.getModule().isNamed()) {
            throw new IllegalStateException("org.kvorum.client is on the module path, but the server is on the class"
                    + " path; set <useModulePath>false</useModulePath> in maven-surefire-plugin");
        }
        return new ClusterSettings(
                members,
                Map.of(
                        Setting.STORAGE_ENGINE.flag(), "memory",
                        Setting.UNSAFE_NO_FSYNC.flag(), "true",
                        Setting.HEARTBEAT_INTERVAL.flag(), "50",
                        Setting.ELECTION_TIMEOUT.flag(), "500"),
                CleanupMode.NOTHING);
    }

    /** Returns these settings with a flag, named without dashes. */
    public ClusterSettings flag(String name, String value) {
        var changed = new TreeMap<>(flags);
        changed.put(name, value);
        return new ClusterSettings(members, changed, cleaning);
    }

    /** Returns these settings with another storage engine, which must be on the class path. */
    public ClusterSettings engine(String engine) {
        return flag(Setting.STORAGE_ENGINE.flag(), engine);
    }

    /** Returns these settings with another clean-up between tests. */
    public ClusterSettings clean(CleanupMode cleaning) {
        return new ClusterSettings(members, flags, cleaning);
    }
}
