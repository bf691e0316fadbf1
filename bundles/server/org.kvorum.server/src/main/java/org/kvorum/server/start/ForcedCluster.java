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
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a member the only one of its cluster ({@code --force-new-cluster}), after the others are lost. It commits the
 * whole log, and appends committed entries that remove all other members. Unlike etcd, it keeps the entries after the
 * commit index: a follower learns of a commit only after the client does, so they may be acknowledged.
 */
final class ForcedCluster {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedCluster.class);

    private final MembershipFactory memberships;
    private final MemberInfo own;

    /** The entries to write. */
    private final List<Entry> forced = new ArrayList<>();

    private final long commit;
    private final long lastIndex;
    private final WalRecovery content;

    /**
     * Computes the changes, but does not write them.
     *
     * @param own the remaining member
     * @param start the snapshot before the first entry of the log
     * @param commit the last index that is known to be committed
     */
    ForcedCluster(
            MembershipFactory memberships, MemberInfo own, WalRecovery recovered, WalSnapshot start, long commit) {
        this.memberships = memberships;
        this.own = own;
        this.commit = commit;
        var all = recovered.entries();
        this.lastIndex = start.index() + all.size();
        var entries = all.subList(0, ownRemoval(all, Math.toIntExact(commit - start.index())));
        // The new cluster needs this member. Its removal, and the changes that rely on it, become empty entries.
        for (var entry : all.subList(entries.size(), all.size())) {
            forced.add(
                    entry.type() == EntryType.NORMAL ? entry : Entry.normal(entry.term(), entry.index(), Bytes.EMPTY));
        }
        var saved = recovered.hardState();
        // A crash can leave entries without the hard state of their term.
        long term = Math.max(saved.term(), all.isEmpty() ? 0 : all.getLast().term());
        long index = lastIndex;
        for (var change : changes(start, entries)) {
            forced.add(new Entry(term, ++index, EntryType.CONF_CHANGE, RaftCodec.encode(change)));
        }
        var hardState = new HardState(term, term == saved.term() ? saved.vote() : 0, index);
        this.content = new WalRecovery(
                recovered.wal(), recovered.metadata(), hardState, joined(entries, forced), recovered.snapshots());
    }

    /** Returns the first place from this one on whose entry removes this member; the size if there is none. */
    private int ownRemoval(List<Entry> entries, int from) {
        for (int place = from; place < entries.size(); place++) {
            var entry = entries.get(place);
            if (entry.type() == EntryType.CONF_CHANGE) {
                var change = RaftCodec.decodeConfChange(entry.data());
                if (change.type() == ConfChangeType.REMOVE_NODE && change.nodeId() == own.id()) {
                    return place;
                }
            }
        }
        return entries.size();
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
                .addKeyValue("kept-uncommitted-entries", lastIndex - commit)
                .addKeyValue("membership-changes", content.hardState().commit() - lastIndex)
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
