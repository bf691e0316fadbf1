// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.extension;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.DataSummary;
import org.kvorum.api.member.EventLog;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.concurrent.EventLoop;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A member that cannot run, because it has no data or corrupt data. Only its peer port is open. It takes part in Raft
 * only if its WAL is intact. Call its methods on its loop; stages may complete on any thread.
 */
@ProviderType
public interface RecoveringMember {
    /** Returns the loop for the recovery. Its tasks may block. It is closed when the member stops. */
    EventLoop loop();

    /** Returns the client for the peer ports of the other members. */
    PeerClient peers();

    /** Returns the event log. The running member continues it. */
    EventLog eventLog();

    /** Returns the corruption; empty if the member has no data. */
    Optional<Corruption> corruption();

    /** Returns the member ID in the WAL; 0 if that is missing or corrupt. */
    long memberId();

    /** Returns the cluster ID in the WAL; 0 if that is missing or corrupt. */
    long clusterId();

    /** Returns whether the data directory has the files of a WAL, readable or not. */
    boolean hasWal();

    /** Returns the digest of the WAL when the recovery began. */
    LogDigest logDigest();

    /** Returns what the data directory contains. */
    DataSummary summary();

    /** Returns the member list in the store; empty if the store is not usable. */
    List<MemberInfo> storedMembers();

    /**
     * Replaces the durable finding, which prevents a start on this data. The recovery must then end. Blocks.
     *
     * @param finding {@code null} deletes it
     */
    void setFinding(@Nullable Corruption finding) throws IOException;

    /** Returns the Raft term while the member votes without a store; otherwise 0. Any thread. */
    long term();

    /**
     * Returns whether something else has changed the data directory since it was last read, for example by mounting a
     * volume. All other values are then out of date. Blocks.
     */
    boolean hasChanged() throws IOException;

    /** Returns the members that have tried to connect to this one since the last call, or are connected. */
    List<PeerCall> takeCalls();

    /**
     * Finds the initial members through discovery; call it at most once. Fails with an explanation if they cannot be
     * found, or if this member is not among them.
     */
    CompletionStage<InitialCluster> initialMembers();

    /** Proposes, through another member, to remove an id that this member has had. It leaves a pending replacement. */
    CompletionStage<Void> proposePendingReplacement(MemberInfo through, long clusterId, long oldId);

    /** Proposes, through another member, to add a learner. */
    CompletionStage<Void> proposeLearner(MemberInfo through, long clusterId, MemberInfo learner, Replacement mark);

    /** Proposes, through another member, to record that this member has started under an id. */
    CompletionStage<Void> proposeStart(MemberInfo through, long clusterId, long id);

    /**
     * Requests the database of a Kvorum member. Completes when it has arrived, or after some seconds; the transfer then
     * continues, and another call waits for it again. Fails if the transfer has failed.
     */
    CompletionStage<Void> fetchStore(MemberInfo source);

    /** Returns the progress of the snapshot that is arriving, and why the last one could not be saved. Any thread. */
    StepProgress incomingSnapshot();

    /** Returns whether a database has arrived: on request, or as the snapshot of a leader. */
    boolean hasReceivedStore();

    /**
     * Quarantines the corrupt store, and lets the WAL continue from the received database. Blocks.
     *
     * @return the directory with the corrupt store
     */
    Path installStore() throws IOException;

    /**
     * Quarantines the store, or all data. Deletes nothing but older corrupt stores. Blocks.
     *
     * @param part {@link Corruption.Part#STORE}, or any other for all data
     * @param doubtful whether the data may have writes that the cluster lacks; it is then reported until it is deleted
     * @return the directory
     */
    Path quarantine(Corruption.Part part, boolean doubtful) throws IOException;

    /**
     * Returns tools whose {@link OfflineTools#restoreAsNewHistory} makes this member the only one of a cluster with a
     * random ID, with pending replacements for the other initial members.
     */
    OfflineTools restoreTools(InitialCluster initialMembers);

    /**
     * Closes the staged database, and stages the one that the step restores in the data directory. It does not count
     * for {@link #hasChanged}, and is closed when the recovery ends. Blocks.
     */
    void stage(LockedStep<? extends Closeable> restore) throws IOException;

    /** Returns the result of {@link #stage}, until it is closed. */
    Optional<Closeable> staged();

    /**
     * Runs the step that makes the staged database the data of this empty member, and closes that database. After a
     * failure or a crash, the member is empty or has all of the data. Blocks.
     *
     * @throws IOException if the step fails, or if the data directory {@linkplain #hasChanged has changed}
     */
    <T> T installStaged(LockedStep<T> install) throws IOException;

    /** Completes when the member is being stopped. Long work on the loop must then fail soon. */
    CompletionStage<Void> cancelled();

    /** Changes files while other processes are locked out of the data directory. */
    @ConsumerType
    @FunctionalInterface
    interface LockedStep<T> {
        /** Makes the change, and returns its result. */
        T run() throws IOException;
    }
}
