// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import org.kvorum.bytes.Bytes;

/**
 * Sends entries to the other members, as fast as their progress allows (paper, section 5.3; thesis, section 10.2.2).
 *
 * <p>The choice between an append and a snapshot follows etcd-io/raft.
 */
final class Replicator {
    private final Consensus consensus;
    private final RaftLog log;
    private final Tracker tracker;

    Replicator(Consensus consensus) {
        this.consensus = consensus;
        this.log = consensus.log();
        this.tracker = consensus.tracker();
    }

    /**
     * Sends each other member as many entries as its window allows, or an empty append, because the commit index may
     * have changed.
     */
    void broadcast() {
        for (long id : tracker.ids()) {
            if (id != consensus.id() && send(id, true)) {
                fill(id);
            }
        }
    }

    /** Sends entries to newly added members. */
    void greet() {
        for (long id : tracker.ids()) {
            if (id != consensus.id()) {
                send(id, false);
            }
        }
    }

    /** Sends the member as many entries as its window allows. */
    void fill(long id) {
        boolean sent = true;
        while (sent) {
            sent = send(id, false);
        }
    }

    /**
     * Sends the member one append, or a snapshot if the entries that it needs are compacted; returns whether anything
     * was sent.
     */
    boolean send(long id, boolean alsoEmpty) {
        var member = tracker.progress(id);
        if (member == null || member.isPaused()) {
            return false;
        }
        long previous = member.next() - 1;
        if (!log.hasTerm(previous)) {
            return sendSnapshot(id, member);
        }
        List<Entry> entries = member.takesEntries()
                ? log.entriesFrom(member.next(), consensus.config().flow().maxMessageBytes())
                : List.of();
        if (entries.isEmpty() && !alsoEmpty) {
            return false;
        }
        consensus
                .outbox()
                .send(new Message.Append(
                        id, consensus.id(), consensus.term(), previous, log.term(previous), entries, log.committed()));
        member.appendSent(entries.size(), RaftLog.payloadOf(entries), log.committed());
        return true;
    }

    private boolean sendSnapshot(long id, Progress member) {
        var snapshot = log.snapshot();
        // Do not send snapshots to a member that does not respond: they would only accumulate.
        if (!member.isRecentlyActive() || snapshot.isEmpty()) {
            return false;
        }
        member.snapshotStarted(snapshot.index());
        consensus.outbox().send(new Message.InstallSnapshot(id, consensus.id(), consensus.term(), snapshot));
        return true;
    }

    /**
     * Sends a heartbeat to every other member, with a commit index not above the last entry on which the logs are known
     * to agree.
     */
    void heartbeat(Bytes context) {
        for (long id : tracker.ids()) {
            var member = tracker.progress(id);
            if (id != consensus.id() && member != null) {
                long commit = member.announceInHeartbeat(log.committed());
                consensus.outbox().send(new Message.Heartbeat(id, consensus.id(), consensus.term(), commit, context));
            }
        }
    }
}
