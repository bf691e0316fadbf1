// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;
import org.kvorum.raft.ReadState;
import org.kvorum.raft.Ready;
import org.kvorum.raft.Snapshot;
import org.kvorum.raft.SoftState;
import org.kvorum.server.apply.Applier;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.lease.LeaderLeases;
import org.kvorum.server.log.ConsensusOutput;
import org.kvorum.server.log.Leadership;
import org.kvorum.server.log.LogWriter;
import org.kvorum.server.log.ReadIndexes;
import org.kvorum.server.log.SlowDisk;
import org.kvorum.server.state.Snapshots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the output of the consensus to the parts of the member. Raft loop. */
record RaftOutput(
        long memberId,
        LogWriter logWriter,
        Applier applier,
        Snapshots ownSnapshots,
        Peers peers,
        Consumer<Message.InstallSnapshot> snapshots,
        ReadIndexes readIndexes,
        Leadership leadership,
        LongSupplier term,
        SlowDisk slowDisk,
        Lessor lessor,
        LeaderLeases leases,
        Metrics.Counter leaderChanges)
        implements ConsensusOutput {
    private static final Logger LOG = LoggerFactory.getLogger(RaftOutput.class);

    @Override
    public void write(Ready ready) {
        logWriter.write(ready);
    }

    @Override
    public void flush() {
        logWriter.flush();
    }

    @Override
    public void purge() {
        logWriter.purge();
    }

    @Override
    public boolean takeSnapshot() {
        applier.runUnlessInstalling(() -> {
            var _ = ownSnapshots.takeNow();
        });
        return true;
    }

    @Override
    public void apply(List<Entry> committed) {
        applier.apply(committed);
    }

    @Override
    public void install(Snapshot snapshot) {
        applier.install(snapshot);
    }

    @Override
    public void send(List<Message> messages) {
        slowDisk.sending(messages);
        peers.send(messages, snapshots);
    }

    @Override
    public boolean acceptsBoundProposals(long leader) {
        return peers.transport().acceptsBoundProposals(leader);
    }

    @Override
    public void read(List<ReadState> reads) {
        readIndexes.answered(reads);
    }

    @Override
    public void changed(SoftState state) {
        long before = leadership.leader();
        if (!leadership.changed(state.leader())) {
            return;
        }
        slowDisk.leaderChanged();
        long leader = state.leader();
        if (leader != 0) {
            leaderChanges.add(1);
            readIndexes.leaderElected();
        }
        logLeader(before, leader);
        if (before != 0) {
            leases.leaderChanged();
        }
        if (leader != memberId) {
            lessor.demote();
        }
    }

    /** These messages of etcd's Raft library have the IDs and the term in their text. */
    private void logLeader(long before, long leader) {
        var own = Long.toHexString(memberId);
        var id = Long.toHexString(leader == 0 ? before : leader);
        var atTerm = " at term " + term.getAsLong();
        if (leader == memberId) {
            LOG.atInfo().addKeyValue("leader-id", id).log(own + " became leader" + atTerm);
        }
        var change = before == 0 ? " elected leader " : " changed leader from " + Long.toHexString(before) + " to ";
        LOG.atInfo()
                .addKeyValue("leader-id", id)
                .log("raft.node: " + own + (leader == 0 ? " lost leader " : change) + id + atTerm);
    }
}
