// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lease;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/** A lease; protected by the lessor's lock. There may be a million leases, so keep the fields few. */
final class Lease {
    final long id;
    final long ttlSeconds;

    /** The remaining time from the last checkpoint, 0 if there was none. */
    long checkpointSeconds;

    /** The expiry time, by the ticker. Valid on the primary only. */
    long deadlineNanos;

    /**
     * The time at which the heap checks the lease again: at the deadline or before it, except for a lease that was
     * already reported as expired. A renewal changes only the deadline. The heap notices that at the old time, so
     * renewals do not have to reorder it.
     */
    long checkNanos;

    int heapIndex = -1;

    /** Whether a checkpoint may be on its way through the log. */
    boolean checkpointProposed;

    private int keyCount;

    @Nullable
    private Attachment root;

    Lease(long id, long ttlSeconds, long checkpointSeconds) {
        this.id = id;
        this.ttlSeconds = ttlSeconds;
        this.checkpointSeconds = checkpointSeconds;
    }

    long leftSeconds() {
        return checkpointSeconds > 0 ? checkpointSeconds : ttlSeconds;
    }

    LeaseRecord toRecord() {
        return new LeaseRecord(id, ttlSeconds, checkpointSeconds);
    }

    void add(Attachment attachment) {
        root = attachment.addTo(root);
        keyCount++;
    }

    void remove(Attachment attachment) {
        root = attachment.removeFrom(root);
        keyCount--;
    }

    @Nullable
    Bytes firstKey(Bytes from) {
        var found = Attachment.ceiling(root, from);
        return found == null ? null : found.key;
    }

    /** Returns the keys, sorted. */
    List<Bytes> keys() {
        var keys = new ArrayList<Bytes>(keyCount);
        Attachment.collect(root, keys);
        return keys;
    }
}
