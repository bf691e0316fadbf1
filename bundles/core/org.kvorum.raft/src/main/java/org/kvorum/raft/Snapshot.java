// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import org.kvorum.bytes.Bytes;

/**
 * A snapshot that replaces all log entries up to its index ({@code raftpb.Snapshot} with its metadata; paper, section
 * 7).
 *
 * @param index the last index that it includes; 0 for the empty snapshot
 * @param term the term of that entry
 * @param confState the membership at that index
 * @param data bytes for the state machine: the membership as JSON, as in etcd; the key-value data is sent separately
 */
public record Snapshot(long index, long term, ConfState confState, Bytes data) {
    /** The snapshot before the first entry. */
    public static final Snapshot EMPTY = new Snapshot(0, 0, ConfState.EMPTY, Bytes.EMPTY);

    /** Returns whether this is the snapshot before the first entry. */
    public boolean isEmpty() {
        return index == 0;
    }
}
