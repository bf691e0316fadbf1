// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.StreamSupport;

/** The server program of a member. */
enum Kind {
    /** The release of etcd that Kvorum follows. */
    ETCD("3.7"),
    /** An earlier release, for tests in which the version matters. */
    OLDER_ETCD(System.getProperty("kvorum.etcd.older", "3.6")),

    KVORUM("3.7");

    /** Names the directory with one directory of programs for each version of etcd, such as {@code 3.7.5/etcdctl}. */
    static final String DIRECTORY_VARIABLE = "KVORUM_ETCDS";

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
        return this == KVORUM ? kvorum() : tool("etcd");
    }

    /** Returns a program of this release of etcd: {@code etcd}, {@code etcdctl} or {@code etcdutl}. */
    Path tool(String name) {
        var directory = Path.of(System.getenv(DIRECTORY_VARIABLE));
        try (var versions = Files.newDirectoryStream(directory, release + ".*")) {
            return StreamSupport.stream(versions.spliterator(), false)
                    .max(Comparator.comparingInt(version ->
                            Integer.parseInt(version.getFileName().toString().substring(release.length() + 1))))
                    .orElseThrow(() -> new IllegalStateException(
                            directory + " has no etcd " + release + "; itests/mixed/build-etcd builds it"))
                    .resolve(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path kvorum() {
        var told = System.getProperty("kvorum.program");
        if (told != null) {
            return Path.of(told);
        }
        var top = Path.of("").toAbsolutePath();
        while (!Files.isExecutable(top.resolve("kvorum"))) {
            top = top.getParent();
            if (top == null) {
                throw new IllegalStateException("no script named kvorum above the working directory");
            }
        }
        return top.resolve("kvorum");
    }
}
