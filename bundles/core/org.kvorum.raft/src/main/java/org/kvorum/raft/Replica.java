// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayDeque;
import java.util.List;
import org.kvorum.bytes.Bytes;

/**
 * The leader's replication to one member (paper, section 5.3). A {@link Probe} finds where the logs agree, a
 * {@link Pipeline} sends the entries from there on, and a {@link SnapshotTransfer} replaces compacted ones. The leader
 * has a replica for itself, too, which sends nothing. docs/internals/raft.md has the diagram of these modes.
 */
final class Replica {
    private final Consensus consensus;
    private final RaftLog log;
    private final RaftConfig.Flow flow;
    private final long id;
    private Mode mode;

    /** The highest index up to which the member is known to have the leader's log on disk. */
    private long match;

    /** The commit index that the member will know when the messages sent so far have arrived. */
    private long knownCommit;

    /** Whether the member has responded since the last quorum check. */
    private boolean active;

    Replica(Consensus consensus, long id, long next, boolean active) {
        this.consensus = consensus;
        this.log = consensus.log();
        this.flow = consensus.config().flow();
        this.id = id;
        this.active = active;
        this.mode = new Probe(next);
    }

    long match() {
        return match;
    }

    boolean isActive() {
        return active;
    }

    void setActive(boolean responded) {
        active = responded;
    }

    PeerStatus status() {
        boolean learner = !consensus.membership().isVoter(id);
        int unanswered = mode instanceof Pipeline pipeline ? pipeline.window.size() : 0;
        return new PeerStatus(match, mode.next, mode.kind, active, learner, unanswered);
    }

    // ------------------------------------------------------------ sending

    /** Sends one message with entries or a snapshot, if there is any and the mode allows it; returns whether it did. */
    boolean offer() {
        return canSend() && (needsSnapshot() ? sendSnapshot() : mode.sendEntries());
    }

    /** Sends as many entries as the mode allows. */
    void offerAll() {
        while (offer()) {
            // Each offer sends one message.
        }
    }

    /** Offers, or else sends an empty append. That carries the commit index, and its response reveals lost appends. */
    void update() {
        if (!offer() && canSend() && !needsSnapshot()) {
            mode.sendEmpty();
        }
    }

    /** Returns whether an append would let the member commit more of what it was sent. */
    boolean lacksCommit() {
        return knownCommit < Math.min(log.committed(), mode.next - 1);
    }

    /** Sends a heartbeat. It names no entry to compare, so it commits only those that are known to match. */
    void heartbeat(Bytes context) {
        if (id != consensus.id()) {
            knownCommit = Math.min(log.committed(), match);
            consensus.outbox().send(new Message.Heartbeat(id, consensus.id(), consensus.term(), knownCommit, context));
        }
    }

    private boolean canSend() {
        return id != consensus.id() && !mode.isWaiting();
    }

    private boolean needsSnapshot() {
        return !log.knowsTerm(mode.next - 1);
    }

    /** Sends the latest snapshot, but not to a silent member, for which snapshots would pile up. */
    private boolean sendSnapshot() {
        var snapshot = log.snapshot();
        if (!active || snapshot.isEmpty()) {
            return false;
        }
        consensus.outbox().send(new Message.InstallSnapshot(id, consensus.id(), consensus.term(), snapshot));
        knownCommit = snapshot.index();
        mode = new SnapshotTransfer(snapshot.index());
        return true;
    }

    // ------------------------------------------------------------ events

    /** Handles an acceptance; returns false if it is stale. One that only repeats the match still ends a probe. */
    boolean accepted(long index) {
        boolean fresh = match < index || (match == index && mode instanceof Probe);
        if (fresh) {
            raiseMatch(index);
            mode.accepted();
        }
        return fresh;
    }

    /** Records that the member has the log up to the index, which is at least the match. The mode stays. */
    void raiseMatch(long index) {
        match = index;
        mode.next = Math.max(mode.next, index + 1);
    }

    /**
     * Handles a rejection, and tries again further back. One at or below the match is stale, or comes from a member
     * that has lost data, with which the exchange would never end.
     */
    void rejected(Message.AppendRejected rejection) {
        if (match < rejection.index() && mode.stepBack(rejection)) {
            update();
        }
    }

    /** Handles a heartbeat response: the member is reachable, so an append that it has not answered may be lost. */
    void heartbeatAnswered() {
        mode.resume();
        if (match < log.lastIndex() || mode instanceof Probe) {
            update();
        }
    }

    /** Stops a pipeline after a lost message, because the member would reject all later appends. */
    void unreachable() {
        if (mode instanceof Pipeline) {
            probeFrom(match + 1);
        }
    }

    /** Ends a snapshot transfer. The probe waits for a response: the member is saving the snapshot, or unavailable. */
    void snapshotEnded(boolean arrived) {
        if (mode instanceof SnapshotTransfer transfer) {
            probeFrom(Math.max(match, arrived ? transfer.index : 0) + 1).waiting = true;
        }
    }

    private Probe probeFrom(long next) {
        var probe = new Probe(next);
        mode = probe;
        limitKnownCommit();
        return probe;
    }

    /** The member cannot commit entries that are still to be sent. */
    private void limitKnownCommit() {
        knownCommit = Math.min(knownCommit, mode.next - 1);
    }

    /** Returns where to continue. Entries with a term above the hint's cannot match (paper, end of section 5.3). */
    private long nextAfter(Message.AppendRejected rejection) {
        long hint = rejection.hintTerm() == 0
                ? rejection.hintIndex()
                : log.lastIndexWithTermUpTo(rejection.hintIndex(), rejection.hintTerm());
        return Math.max(match + 1, Math.min(rejection.index(), hint + 1));
    }

    // ------------------------------------------------------------ modes

    /** A way to replicate. By default, it waits and sends nothing. */
    private abstract class Mode {
        final PeerStatus.Mode kind;

        /** The index of the next entry to send. */
        long next;

        Mode(PeerStatus.Mode kind, long next) {
            this.kind = kind;
            this.next = next;
        }

        /** Continues after an acceptance has set the match. */
        abstract void accepted();

        /** Lowers the next index after a rejection; returns whether to try again now. */
        abstract boolean stepBack(Message.AppendRejected rejection);

        boolean isWaiting() {
            return true;
        }

        /** Stops waiting for the response to an append. */
        void resume() {}

        /** Sends an append with entries, if possible; returns whether it did. */
        boolean sendEntries() {
            return false;
        }

        void sendEmpty() {}

        final List<Entry> read() {
            return log.entries(next, log.lastIndex() + 1, flow.maxMessageBytes());
        }

        final void send(List<Entry> entries) {
            knownCommit = log.committed();
            var append = new Message.Append(
                    id, consensus.id(), consensus.term(), next - 1, log.term(next - 1), entries, knownCommit);
            consensus.outbox().send(append);
        }
    }

    /**
     * Tests whether the logs agree before one index. Own rule: only one append carries entries. Each round of reads
     * repeats the probe, although the first one may only be slow, and an empty append tells as much.
     */
    private final class Probe extends Mode {
        private boolean entriesSent;
        private boolean waiting;

        Probe(long next) {
            super(PeerStatus.Mode.PROBE, next);
        }

        @Override
        boolean sendEntries() {
            List<Entry> entries = entriesSent ? List.of() : read();
            if (entries.isEmpty()) {
                return false;
            }
            send(entries);
            entriesSent = true;
            waiting = true;
            return true;
        }

        @Override
        void sendEmpty() {
            send(List.of());
            limitKnownCommit();
            waiting = entriesSent;
        }

        @Override
        boolean isWaiting() {
            return waiting;
        }

        @Override
        void resume() {
            waiting = false;
        }

        @Override
        void accepted() {
            mode = new Pipeline();
        }

        @Override
        boolean stepBack(Message.AppendRejected rejection) {
            boolean answersThisProbe = rejection.index() == next - 1;
            if (answersThisProbe) {
                probeFrom(nextAfter(rejection));
            }
            return answersThisProbe;
        }
    }

    private record Unanswered(long lastIndex, long payloadBytes) {}

    /**
     * Sends appends without waiting for responses (thesis, section 10.2.2), until the window of unanswered ones is
     * full. Then each heartbeat response allows one empty append, in case all of them were lost.
     */
    private final class Pipeline extends Mode {
        private final ArrayDeque<Unanswered> window = new ArrayDeque<>();
        private long windowBytes;
        private boolean resumed;

        Pipeline() {
            super(PeerStatus.Mode.REPLICATE, match + 1);
        }

        @Override
        boolean sendEntries() {
            List<Entry> entries = isFull() ? List.of() : read();
            if (entries.isEmpty()) {
                return false;
            }
            send(entries);
            next += entries.size();
            window.add(new Unanswered(next - 1, Entry.payloadBytes(entries)));
            windowBytes += window.getLast().payloadBytes();
            resumed = false;
            return true;
        }

        @Override
        void sendEmpty() {
            send(List.of());
            resumed = false;
        }

        private boolean isFull() {
            return flow.maxInflightMessages() <= window.size()
                    || (flow.maxInflightBytes() != 0 && flow.maxInflightBytes() <= windowBytes);
        }

        @Override
        boolean isWaiting() {
            return isFull() && !resumed;
        }

        @Override
        void resume() {
            resumed = true;
        }

        @Override
        void accepted() {
            while (!window.isEmpty() && window.getFirst().lastIndex() <= match) {
                windowBytes -= window.remove().payloadBytes();
            }
            resume();
        }

        @Override
        boolean stepBack(Message.AppendRejected rejection) {
            probeFrom(match + 1);
            return true;
        }
    }

    /** Waits until the transfer of a snapshot ends, or the member reports an index from which the log can continue. */
    private final class SnapshotTransfer extends Mode {
        private final long index;

        SnapshotTransfer(long index) {
            super(PeerStatus.Mode.SNAPSHOT, index + 1);
            this.index = index;
        }

        @Override
        void accepted() {
            if (log.firstIndex() <= match + 1) {
                mode = new Pipeline();
            }
        }

        @Override
        boolean stepBack(Message.AppendRejected rejection) {
            if (rejection.index() == next - 1) {
                next = nextAfter(rejection);
                limitKnownCommit();
            }
            return false;
        }
    }
}
