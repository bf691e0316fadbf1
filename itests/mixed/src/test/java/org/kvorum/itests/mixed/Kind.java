// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import java.nio.file.Path;
import java.util.List;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Program;

/** The server program of a member. */
enum Kind {
    /** The release of etcd that Kvorum follows. */
    ETCD(Program.ETCD_RELEASE),
    /** An earlier release, for tests in which the version matters. */
    OLDER_ETCD(Program.OLDER_ETCD_RELEASE),

    KVORUM(Program.ETCD_RELEASE);

    private final String release;

    Kind(String release) {
        this.release = release;
    }

    /** Returns the major and minor version that members of this kind report. */
    String release() {
        return release;
    }

    /**
     * Returns flags for frequent snapshots with few log entries after them, so that a member that was away briefly
     * needs a snapshot.
     */
    List<String> eagerSnapshots() {
        return List.of(
                "--snapshot-count=100",
                release.equals("3.5") ? "--experimental-snapshot-catchup-entries=10" : "--snapshot-catchup-entries=10");
    }

    /**
     * Returns flags that make an etcd member compare its keys with the others all the time, and raise an alarm if they
     * differ.
     */
    List<String> suspicious() {
        if (this == KVORUM) {
            return List.of();
        }
        return release.equals("3.5")
                ? List.of(
                        "--experimental-initial-corrupt-check",
                        "--experimental-corrupt-check-time=5s",
                        "--experimental-compact-hash-check-enabled",
                        "--experimental-compact-hash-check-time=3s")
                : List.of(
                        "--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true",
                        "--corrupt-check-time=5s",
                        "--compact-hash-check-time=3s");
    }

    /** Returns the server. */
    Path program() {
        return this == KVORUM ? MemberProcess.program() : tool("etcd");
    }

    /** Returns a program of this release of etcd: {@code etcd}, {@code etcdctl} or {@code etcdutl}. */
    Path tool(String name) {
        return (this == OLDER_ETCD ? Program.OLDER_ETCD : Program.ETCD).path(name);
    }
}
