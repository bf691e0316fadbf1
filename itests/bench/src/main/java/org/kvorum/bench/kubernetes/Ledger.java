// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32;
import org.kvorum.bench.load.Ticks;

/**
 * Matches the answered writes with the events of the watchers, by revision and in whatever order they arrive. A
 * contradiction is an {@link IllegalStateException}. One thread at a time.
 */
final class Ledger {

    /** Receives each event that was matched, with times from {@link Ticks}. */
    interface Deliveries {
        void delivered(long dueNanos, long answeredNanos, long arrivedNanos);
    }

    private final class Change {
        final long digest;
        final long[] arrivals = new long[watchers];
        int arrived;
        int reported;
        boolean answered;
        long dueNanos;
        long answeredNanos;

        Change(long digest) {
            this.digest = digest;
        }
    }

    private final int watchers;
    private final Deliveries deliveries;
    private final Map<Long, Change> open = new HashMap<>();

    /** @param watchers the number of watchers that must see each write */
    Ledger(int watchers, Deliveries deliveries) {
        this.watchers = watchers;
        this.deliveries = deliveries;
    }

    /**
     * Returns a checksum of an event.
     *
     * @param value empty for a deletion
     * @param previous the mod revision of the previous version, or 0
     */
    static long digest(ByteBuffer key, ByteBuffer value, long previous) {
        CRC32 checksum = new CRC32();
        checksum.update(key);
        checksum.update(value);
        return previous << 32 ^ checksum.getValue();
    }

    void answered(long revision, long digest, long dueNanos, long nowNanos) {
        Change change = change(revision, digest);
        if (change.answered) {
            throw new IllegalStateException("two writes have the revision " + revision);
        }
        change.answered = true;
        change.dueNanos = dueNanos;
        change.answeredNanos = nowNanos;
        report(revision, change);
    }

    /** Records an event; each watcher may do so once for a revision. */
    void seen(long revision, long digest, long nowNanos) {
        Change change = change(revision, digest);
        change.arrivals[change.arrived++] = nowNanos;
        report(revision, change);
    }

    private Change change(long revision, long digest) {
        Change change = open.computeIfAbsent(revision, absent -> new Change(digest));
        if (change.digest != digest) {
            throw new IllegalStateException("an event of revision " + revision + " differs from the write");
        }
        return change;
    }

    private void report(long revision, Change change) {
        while (change.answered && change.reported < change.arrived) {
            deliveries.delivered(change.dueNanos, change.answeredNanos, change.arrivals[change.reported++]);
        }
        if (change.reported == watchers) {
            open.remove(revision);
        }
    }

    /** Checks that nothing is missing, after all writes were answered and all watchers have passed their revisions. */
    void requireComplete() {
        if (!open.isEmpty()) {
            throw new IllegalStateException("events are lost, or have no write, in " + open.size()
                    + " revisions; the first is " + Collections.min(open.keySet()));
        }
    }
}
