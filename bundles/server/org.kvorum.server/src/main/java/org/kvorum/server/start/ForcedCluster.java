// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a member the only one of its cluster ({@code --force-new-cluster}), after the others are lost. Like etcd, it
 * discards uncommitted entries, and appends committed entries that remove all other members.
 */
final class ForcedCluster {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedCluster.class);

    private final MembershipFactory memberships;
    private final MemberInfo own;

    private final List<Entry> forced = new ArrayList<>();
    private final long commit;
    private final int discarded;
    private final WalRecovery content;

    /**
     * Computes the changes, but does not write them.
     *
     * @param own the remaining member
     * @param start the snapshot before the first entry of the log
     * @param commit the index of the last committed entry
     */
    ForcedCluster(
            MembershipFactory memberships, MemberInfo own, WalRecovery recovered, WalSnapshot start, long commit) {
        this.memberships = memberships;
        this.own = own;
        this.commit = commit;
        var entries = recovered.entries().subList(0, Math.toIntExact(commit - start.index()));
        this.discarded = recovered.entries().size() - entries.size();
        long term = recovered.hardState().term();

        for (var change : changes(start, entries)) {
            forced.add(new Entry(term, commit + forced.size() + 1, EntryType.CONF_CHANGE, RaftCodec.encode(change)));
        }
        var hardState = new HardState(term, recovered.hardState().vote(), commit + forced.size());
        this.content = new WalRecovery(
                recovered.wal(), recovered.metadata(), hardState, joined(entries, forced), recovered.snapshots());
    }

    /** Returns a view, because the entries may not fit in memory. */
    private static List<Entry> joined(List<Entry> first, List<Entry> second) {
        return new AbstractList<>() {
            @Override
            public Entry get(int place) {
                return place < first.size() ? first.get(place) : second.get(place - first.size());
            }

            @Override
            public int size() {
                return first.size() + second.size();
            }
        };
    }

    /** Rejects a member that was removed. Its id is never accepted again, so the new cluster would have no voter. */
    static void refuseIf(boolean removed, MemberInfo own) {
        if (removed) {
            throw new StartException(
                    "cannot use --force-new-cluster: member " + Long.toHexString(own.id())
                            + " has been removed from its cluster; use the data directory of another member, or restore a snapshot");
        }
    }

    /** Returns the content of the log after {@link #write}. */
    WalRecovery content() {
        return content;
    }

    /** Appends the changes to the log and syncs it. */
    void write() throws IOException {
        LOG.atWarn()
                .addKeyValue("local-member-id", Long.toHexString(own.id()))
                .addKeyValue("commit-index", commit)
                .addKeyValue("discarded-entries", discarded)
                .addKeyValue("membership-changes", forced.size())
                .log("forcing a new cluster with only this member");
        content.wal().append(forced, content.hardState());
        content.wal().sync();
    }

    private List<ConfChange> changes(WalSnapshot start, List<Entry> entries) {
        var voters = new TreeSet<>(start.confState().voters());
        var learners = new TreeSet<>(start.confState().learners());
        for (var entry : entries) {
            if (entry.type() == EntryType.CONF_CHANGE) {
                var change = RaftCodec.decodeConfChange(entry.data());
                switch (change.type()) {
                    case ADD_NODE -> {
                        voters.add(change.nodeId());
                        learners.remove(change.nodeId());
                    }
                    case ADD_LEARNER_NODE -> learners.add(change.nodeId());
                    case REMOVE_NODE -> {
                        refuseIf(change.nodeId() == own.id(), own);
                        voters.remove(change.nodeId());
                        learners.remove(change.nodeId());
                    }
                    case UPDATE_NODE -> {}
                }
            }
        }
        var changes = new ArrayList<ConfChange>();
        if (learners.contains(own.id())) {
            changes.add(memberships.promotion(0, own.id()));
        } else if (!voters.contains(own.id())) {
            changes.add(memberships.bootstrapChange(own));
        }
        voters.addAll(learners);
        voters.remove(own.id());
        voters.remove(0L);
        voters.forEach(id -> changes.add(memberships.forcedRemoval(id)));
        return changes;
    }
}
