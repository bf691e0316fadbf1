// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.List;
import java.util.Optional;

/**
 * The work that the consensus requests in one step: data to save, messages to send, entries to apply. Immutable.
 *
 * <p>The three kinds of work may run in parallel, each in the order of the Readies:
 *
 * <ul>
 *   <li><em>disk</em>: make {@link #snapshot()}, {@link #entries()} and {@link #hardState()} durable, entries before
 *       the hard state. Then, on the consensus thread and for every Ready in order, call {@link Raft#appended}, and
 *       after that send {@link #messagesAfterAppend()}. One fsync may cover several Readies; it is needed only if one
 *       of them has {@link #mustSync()}.
 *   <li><em>network</em>: send {@link #messages()} immediately, without waiting for the disk: the leader and its
 *       followers write their logs in parallel.
 *   <li><em>state machine</em>: apply {@link #committedEntries()}, call {@link Raft#applyConfChange} for each
 *       membership change, then {@link Raft#applied}. Apply a snapshot in the same order, once it is durable, and
 *       report it to {@link Raft#applied} too. The entries after it come in later Readies.
 * </ul>
 *
 * <p>Messages may be lost, duplicated and reordered.
 *
 * <p>The design follows {@code Ready} of etcd-io/raft.
 */
public final class Ready {
    private final Optional<SoftState> softState;
    private final Optional<HardState> hardState;
    private final boolean mustSync;
    private final RaftLog.Write write;
    private final List<Entry> committed;
    private final Outbox.Mail mail;
    private final boolean repeats;
    private final List<ReadState> readStates;
    private final long sequence;

    Ready(
            Optional<SoftState> softState,
            Optional<HardState> hardState,
            boolean mustSync,
            RaftLog.Write write,
            List<Entry> committed,
            Outbox.Mail mail,
            boolean repeats,
            List<ReadState> readStates,
            long sequence) {
        this.softState = softState;
        this.hardState = hardState;
        this.mustSync = mustSync;
        this.write = write;
        this.committed = committed;
        this.mail = mail;
        this.repeats = repeats;
        this.readStates = List.copyOf(readStates);
        this.sequence = sequence;
    }

    /** Returns the number of this Ready; the first one has 1. */
    long sequence() {
        return sequence;
    }

    RaftLog.Write write() {
        return write;
    }

    /** Returns the messages of the member to itself, for when this Ready is durable: its own vote. */
    List<Message> toSelf() {
        return mail.toSelf();
    }

    /** Returns leader and role, if either changed. */
    public Optional<SoftState> softState() {
        return softState;
    }

    /** Returns the hard state to save, if it changed. */
    public Optional<HardState> hardState() {
        return hardState;
    }

    /** Returns whether the data needs an fsync; a new commit index alone does not. */
    public boolean mustSync() {
        return mustSync;
    }

    /**
     * Returns the leader's snapshot. Save it and replace the state of the state machine by it; all entries saved before
     * are obsolete.
     */
    public Optional<Snapshot> snapshot() {
        return write.snapshot();
    }

    /** Returns the entries to append. They replace existing entries from the same index on. */
    public List<Entry> entries() {
        return write.entries();
    }

    /**
     * Returns the messages to send immediately. In a {@link Message.InstallSnapshot}, the caller may use a later
     * snapshot of the state machine. It must do so if the log's snapshot is older than the receiver's membership.
     */
    public List<Message> messages() {
        return mail.now();
    }

    /**
     * Returns the messages to send after the data of this and all earlier Readies is durable, because they confirm it.
     */
    public List<Message> messagesAfterAppend() {
        return mail.afterAppend();
    }

    /** Returns the entries to apply, which are durable on this member and follow those of earlier Readies. */
    public List<Entry> committedEntries() {
        return committed;
    }

    /** Returns the linearizable reads whose index is known now. */
    public List<ReadState> readStates() {
        return readStates;
    }

    /**
     * Returns whether the data may be saved together with that of the next Ready, and its messages sent then. So it is
     * for a new commit index alone: after a restart, the member learns it from the leader again. A confirmation that
     * repeats the previous one can wait, too: the leader needs it only if the previous one was lost.
     */
    public boolean canWait() {
        return !mustSync && snapshot().isEmpty() && entries().isEmpty() && repeats && toSelf().isEmpty();
    }

    /** Returns whether there is data to save, or a message that waits for saved data. */
    public boolean hasAppend() {
        return hardState.isPresent()
                || snapshot().isPresent()
                || !entries().isEmpty()
                || !messagesAfterAppend().isEmpty()
                || !toSelf().isEmpty();
    }
}
