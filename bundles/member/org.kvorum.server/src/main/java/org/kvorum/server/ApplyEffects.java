// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.apply.Applier;
import org.kvorum.server.cluster.RemovedException;

/** Tells the parts of the member which entries are applied. Apply loop. */
final class ApplyEffects implements Applier.Effects {
    /** A removed member stops only after this delay, so that the others learn of the removal. */
    private static final Duration REMOVAL_DELAY = Duration.ofSeconds(1);

    private final MemberAssembly member;

    ApplyEffects(MemberAssembly member) {
        this.member = member;
    }

    @Override
    public void install(Snapshot snapshot, Runnable installed) {
        member.v2Keys.refuseIn(snapshot.data());
        var before = member.state.membership().members();
        member.engineSwitch.installBegins();
        member.snapshotInstaller.install(snapshot, gone -> {
            member.engineSwitch.installed(gone);
            member.snapshots.installed(snapshot.index(), snapshot.term());
            member.peers.replaced(before);
            member.hub.accessChanged();
            installed.run();
        });
    }

    @Override
    public void applied(long index, long term, long bytes) {
        member.consensus.applied(index);
        member.readIndexes.applied();
        member.snapshots.applied(index, term, bytes);
        member.storageVersion.applied();
    }

    @Override
    public void termBegun(long index, long term) {
        if (leadsIn(term)) {
            member.options.skippedEntries().requireOlderThan(index);
            member.state.lessor().promote(member.options.electionTimeout());
            member.clusterVersions.hasten();
            if (!leadsIn(term)) {
                // Deposed meanwhile. The demotion on the raft loop may have run before the promotion above: repeat it.
                member.state.lessor().demote();
            }
        }
        member.loops.raft().execute(member.readIndexes::termBegun);
        // A proposal to an earlier leader may be lost, or still on its way from there.
        member.loops.raft().schedule(member.options.electionTimeout(), () -> member.proposals.failOlderThan(term));
    }

    private boolean leadsIn(long term) {
        var view = member.consensus.view();
        return view.leader() == member.memberId() && view.term() == term;
    }

    @Override
    public void confChanged(Optional<ConfChange> change, CompletableFuture<ApplyResult> waiting) {
        // Connect before the consensus writes to the new member; disconnect after it has stopped writing to the removed
        // one.
        change.ifPresent(member.peers::connect);
        member.consensus.confChangeApplied(change, configuration -> {
            change.filter(applied -> applied.type() == ConfChangeType.REMOVE_NODE)
                    .ifPresent(applied -> removed(applied.nodeId()));
            waiting.complete(new ApplyResult.Done(member.state.store().revision()));
        });
    }

    private void removed(long id) {
        if (id == member.memberId()) {
            member.loops.raft().schedule(REMOVAL_DELAY, () -> member.fail(new RemovedException()));
        } else {
            member.peers.disconnect(id);
        }
    }
}
