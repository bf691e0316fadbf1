// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import org.kvorum.command.Envelope;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.RaftCodec;

/**
 * Identifies a log entry among all histories. Index and term are not enough: a restored cluster uses them again. The id
 * of a request has the start time of the member in it, and reveals nothing about the data.
 *
 * @param requestId 0 for an entry that no request has made
 */
public record Anchor(long index, long term, long requestId) {
    /** Returns the anchor of an entry that was applied. */
    public static Anchor of(Entry entry) {
        long id = 0;
        if (!entry.data().isEmpty()) {
            id = entry.type() == EntryType.NORMAL
                    ? Envelope.decode(entry.data()).requestId()
                    : RaftCodec.decodeConfChange(entry.data()).id();
        }
        return new Anchor(entry.index(), entry.term(), id);
    }
}
