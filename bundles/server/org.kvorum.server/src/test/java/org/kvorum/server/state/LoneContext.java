// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.util.function.LongConsumer;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Snapshot;

/**
 * A context for snapshots without a member.
 *
 * @param compacted called with the index up to which the log can be compacted
 */
record LoneContext(LongConsumer compacted) implements Snapshots.Context {
    @Override
    public ConfState confState() {
        return ConfState.EMPTY;
    }

    @Override
    public Bytes legacyStore() {
        return Bytes.EMPTY;
    }

    @Override
    public void stateSaved(long index) {}

    @Override
    public void taken(Snapshot snapshot, long compactIndex) {
        compacted.accept(compactIndex);
    }
}
