// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.util.List;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;
import org.kvorum.raft.ReadState;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;
import org.kvorum.raft.SoftState;

/** Receives the output of the consensus, on its loop. */
public interface ConsensusOutput {
    /** Appends to the log; {@link ConsensusLoop#appended} follows. */
    void write(Ready ready);

    /** Appends what has been waiting for other data; called at every tick. */
    void flush();

    /** Called when the WAL no longer has to keep some entries from before the last snapshot. */
    default void purge() {}

    /** Begins a snapshot of the applied state. Returns {@code false} if this member takes no snapshots. */
    default boolean takeSnapshot() {
        return false;
    }

    /** Applies entries; {@link ConsensusLoop#applied} follows. */
    void apply(List<Entry> committed);

    /**
     * Replaces the state with the leader's snapshot, in order with the entries; {@link ConsensusLoop#applied} follows.
     */
    void install(Snapshot snapshot);

    /** Sends messages to other members. */
    void send(List<Message> messages);

    /** Returns whether proposals to this leader should be bound to its term. A wrong result only loses them. */
    default boolean acceptsBoundProposals(long leader) {
        return false;
    }

    /** Called when reads have received their index. */
    void read(List<ReadState> reads);

    /** Called after a change of the leader or the role. */
    void changed(SoftState state);
}
