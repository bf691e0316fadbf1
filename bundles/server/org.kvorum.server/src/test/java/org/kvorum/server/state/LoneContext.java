// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.util.function.LongConsumer;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Snapshot;

/**
 * A context for snapshots without a member.
 *
 * @param neededAfter the index after which another member needs the entries
 * @param compacted called with the index up to which the log can be compacted
 */
record LoneContext(long neededAfter, LongConsumer compacted) implements Snapshots.Context {
    @Override
    public ConfState confState() {
        return ConfState.EMPTY;
    }

    @Override
    public Bytes legacyStore() {
        return Bytes.EMPTY;
    }

    @Override
    public long entriesNeededAfter() {
        return neededAfter;
    }

    @Override
    public void stateSaved(long index) {}

    @Override
    public void taken(Snapshot snapshot, long compactIndex) {
        compacted.accept(compactIndex);
    }
}
