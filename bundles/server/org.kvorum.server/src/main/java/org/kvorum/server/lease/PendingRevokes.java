// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.lease;

import java.util.function.LongSupplier;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.command.Envelope;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.RaftLog;

/**
 * Looks for revokes of leases among the entries that are committed but not applied. Belongs to the loop of the
 * consensus.
 */
public final class PendingRevokes {
    /** The most bytes of entries that one call reads, so that it does not block the loop. */
    private static final long STEP_BYTES_MAX = 16L << 20;

    private final RaftLog log;
    private final LongSupplier appliedIndex;
    private long checked;

    public PendingRevokes(RaftLog log, LongSupplier appliedIndex) {
        this.log = log;
        this.appliedIndex = appliedIndex;
    }

    /** Returns an index up to which every revoke is applied. It is at least the applied index. */
    public long appliedUpTo() {
        checked = Math.max(checked, appliedIndex.getAsLong());
        // Entries after the commit index may still be replaced.
        long last = Math.min(log.savedHardState().commit(), log.durableIndex());
        if (log.firstInMemory() <= checked + 1 && checked < last) {
            for (var entry : log.entries(checked + 1, last + 1, STEP_BYTES_MAX)) {
                if (mayRevoke(entry)) {
                    break;
                }
                checked = entry.index();
            }
        }
        return checked;
    }

    private static boolean mayRevoke(Entry entry) {
        try {
            // The empty entry of a new leader counts, too: its lessor starts when that entry is applied.
            return entry.type() == EntryType.NORMAL
                    && (entry.data().isEmpty()
                            || Envelope.decode(entry.data()).command() instanceof LeaseRevokeRequest);
        } catch (WireFormatException unknown) {
            // The applier reports it.
            return true;
        }
    }
}
