// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.apply.Applier;
import org.kvorum.server.cluster.ClusterVersions;
import org.kvorum.server.cluster.Joining;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.cluster.RemovedException;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.log.ReadIndexes;
import org.kvorum.server.runtime.Extensions;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.state.Persistence;
import org.kvorum.server.state.StateMachine;
import org.kvorum.server.times.RevisionClock;

/** Notifies the parts of the member which entries are applied. Apply loop. */
record ApplyEffects(
        MemberRuntime runtime,
        long clusterId,
        long memberId,
        StateMachine state,
        Persistence persistence,
        ConsensusLoop consensus,
        Proposals<?> proposals,
        ReadIndexes readIndexes,
        Peers peers,
        WatchHub hub,
        ClusterVersions clusterVersions,
        Joining joining,
        RevisionClock revisionClock,
        Extensions extensions)
        implements Applier.Effects {
    /** A removed member stops only after this delay, so that the others learn of the removal. */
    private static final Duration REMOVAL_DELAY = Duration.ofSeconds(1);

    @Override
    public void install(Snapshot snapshot, Runnable installed) {
        runtime.loops().raft().execute(proposals::unbindAll);
        var before = state.membership().members();
        persistence.install(snapshot, hub::accessChanged, () -> {
            peers.replaced(before);
            revisionClock.fellBehind();
            installed.run();
            joining.snapshotInstalled();
        });
    }

    @Override
    public void applied(long index, long term, long bytes) {
        revisionClock.applied();
        consensus.applied(index);
        readIndexes.applied();
        persistence.applied(index, term, bytes);
    }

    @Override
    public void entryApplied(Entry entry) {
        if (extensions.followLog()) {
            extensions.applied(entry, state.store().writtenRevision());
        }
    }

    @Override
    public void termBegun(long index, long term) {
        if (leadsIn(term)) {
            runtime.options().skippedEntries().requireOlderThan(index);
            state.lessor().promote(runtime.options().electionTimeout());
            clusterVersions.checkSoon();
            if (!leadsIn(term)) {
                // Deposed meanwhile. The demotion on the raft loop may have run before the promotion above: repeat it.
                state.lessor().demote();
            }
        }
        runtime.loops().raft().execute(readIndexes::termBegun);
    }

    @Override
    public void entrySkipped() {
        runtime.loops().raft().execute(proposals::unbindAll);
    }

    @Override
    public void termPublished(long term) {
        consensus.proposeLost(proposals, term);
        // Any other proposal to an earlier leader may be lost, or still on its way from there.
        runtime.loops().raft().schedule(runtime.options().electionTimeout(), () -> proposals.failOlderThan(term));
    }

    private boolean leadsIn(long term) {
        var view = consensus.view();
        return view.leader() == memberId && view.term() == term;
    }

    @Override
    public void memberChanged(@Nullable MemberInfo before, @Nullable MemberInfo after) {
        new MembershipLog(clusterId, memberId).changed(before, after);
    }

    @Override
    public void confChanged(Optional<ConfChange> change, CompletableFuture<ApplyResult> waiting) {
        // Connect before the consensus writes to the new member; disconnect after it has stopped writing to the removed
        // one.
        change.ifPresent(peers::connect);
        consensus.confChangeApplied(change, configuration -> {
            change.filter(applied -> applied.type() == ConfChangeType.REMOVE_NODE)
                    .ifPresent(applied -> removed(applied.nodeId()));
            waiting.complete(new ApplyResult.Done(state.store().revision()));
        });
    }

    private void removed(long id) {
        if (id == memberId) {
            runtime.loops().raft().schedule(REMOVAL_DELAY, () -> runtime.fail(new RemovedException()));
        } else {
            peers.disconnect(id);
        }
    }
}
