// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Counts the versions of pods that a store holds. Thread-safe. */
final class History {

    static final int VERSIONS = 5;

    private static final int WRITES_BETWEEN_MARKS = 100;

    /** The revisions at which some numbers of writes were reached. */
    private final NavigableMap<Long, Long> marks = new TreeMap<>(Map.of(0L, 0L));

    private long writes;
    private long revision;
    private long compactedWrites;
    private long pods;

    /** Returns the first of {@code count} numbers that no pod has yet. */
    synchronized long newPods(long count) {
        pods += count;
        return pods - count;
    }

    synchronized long pods() {
        return pods;
    }

    /** Records an answered transaction with this number of puts. */
    synchronized void written(long atRevision, int puts) {
        writes += puts;
        revision = Math.max(revision, atRevision);
        if (writes - marks.lastKey() >= WRITES_BETWEEN_MARKS) {
            marks.put(writes, revision);
        }
    }

    synchronized long writes() {
        return writes;
    }

    /** Returns the highest revision that was answered. */
    synchronized long revision() {
        return revision;
    }

    /** Returns about how many versions are stored: a compaction keeps one of the five of each pod. */
    synchronized long versions() {
        return writes - compactedWrites * (VERSIONS - 1) / VERSIONS;
    }

    /**
     * Returns the revision in the middle of the writes that are not compacted, and counts those before as compacted.
     */
    synchronized long compactHalf() {
        Map.Entry<Long, Long> middle = marks.floorEntry((compactedWrites + writes) / 2);
        compactedWrites = middle.getKey();
        return middle.getValue();
    }
}
