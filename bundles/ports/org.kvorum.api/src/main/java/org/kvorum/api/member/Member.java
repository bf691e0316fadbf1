// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.snapshot.SnapshotImage;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftStatus;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A running member. It is registered as a service when it has {@linkplain #joined joined} its cluster, or has tried
 * that for five seconds. Thread-safe. Futures complete on the member's event loops, so dependent stages must not block.
 * A refused request, or one with an unknown outcome, fails with {@link RequestException}.
 *
 * <p>Every method that takes a {@link Caller} passes the {@linkplain #admit admission}, and so does every watch. The
 * other methods check nothing: use them for a client only in an action that was admitted.
 */
@ProviderType
public interface Member {
    /**
     * Service property: the name of the member. The member, its settings and all services that exist once for each
     * member have it.
     */
    String NAME = "kvorum.member";

    /** The etcd version that a member reports to clients and to other members. */
    String ETCD_VERSION = "3.7.5";

    /** Returns the member's id. */
    long memberId();

    /** Returns the cluster's id. */
    long clusterId();

    /** Returns the current raft term. */
    long term();

    /** Returns the leader's id, 0 if none is known. Cheap. */
    long leader();

    /** Returns whether this member is the leader. */
    default boolean isLeader() {
        return leader() == memberId();
    }

    /**
     * Completes when no election is to be waited for: this member knows a leader, or has known none for two election
     * timeouts. Never fails. A request that requires a leader waits for this before it is refused, because etcd notices
     * a dead leader only after that time. Cheap.
     */
    default CompletableFuture<Void> election() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Completes when the cluster has accepted this member since its start, and the member has applied all entries
     * before that. Until then, its data may be incomplete, and clients should wait. Does not complete without a
     * majority; never fails.
     */
    default CompletableFuture<Void> joined() {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns the reason if this member is damaged or stalled. Cheap; never blocks. */
    default Optional<MemberFault> fault() {
        return Optional.empty();
    }

    /** Returns a snapshot of the member's state. */
    MemberStatus status();

    /**
     * Returns the state of all members that answer within a second, this one included. Members of etcd do not answer.
     */
    default CompletableFuture<List<MemberStatus>> statuses() {
        return CompletableFuture.completedFuture(List.of(status()));
    }

    /**
     * Runs an action if the caller may make the request, and is within its limits. Then records the outcome in the
     * audit log. For a request that no other method of this interface makes. Decides at once, by the users and roles as
     * they are applied here.
     *
     * @param action does the work; may throw
     */
    <T> CompletableFuture<T> admit(Request request, Caller caller, Supplier<CompletableFuture<T>> action);

    /** Returns the counts of requests by user and by prefix. Not every client may see these names. */
    default List<Usage> usage() {
        return List.of();
    }

    /**
     * Replicates a command; completes when this member has applied it. The member encodes the command itself, so the
     * log contains only its canonical form. A command that some member could not apply is refused.
     */
    CompletableFuture<ApplyResult> propose(Command command, Caller caller);

    /** Reads keys, linearizably unless the request is serializable. Completes at once if that is safe and cheap. */
    CompletableFuture<RangeResult> range(RangeRequest request, Caller caller);

    /** Runs a transaction: locally if it only reads, otherwise through the log. */
    CompletableFuture<WriteResult> txn(TxnRequest request, Caller caller);

    /** Completes when this member has applied everything that was acknowledged before the call. */
    CompletableFuture<Void> linearizableRead();

    /** Renews a lease; completes with the new TTL in seconds, 0 if there is no such lease. */
    CompletableFuture<Long> renewLease(long id, Caller caller);

    /** Returns the lease as the leader sees it; its TTL is -1 if there is no such lease. */
    CompletableFuture<Lessor.LeaseInfo> leaseTimeToLive(long id, boolean keys, Caller caller);

    /** Returns all alarms, or those of one kind. */
    List<AlarmRequest> alarms(int kind);

    /** Returns the members as applied here. */
    List<MemberInfo> members();

    /** Returns the store, for reads without checks of permissions. */
    KvStore store();

    /** Returns the watches. */
    WatchHub watches();

    /** Returns the leases, for reads without checks of permissions. */
    Lessor leases();

    /** Returns the ids of all leases, if the caller may read all their keys. */
    CompletableFuture<List<Long>> leaseIds(Caller caller);

    /** Returns the users and roles, for reads and checks. */
    AuthStore auth();

    /** Logs a user in; completes with a token. */
    CompletableFuture<String> authenticate(String username, String password, Caller caller);

    /**
     * Replicates a command that sets a password. The slow work of hashing begins only after the admission.
     *
     * @param command makes the command from the hash; may be called several times
     */
    CompletableFuture<ApplyResult> proposeWithPassword(
            String password, Function<String, AuthCommand> command, Caller caller);

    /** Reclaims free space in this member's store. */
    CompletableFuture<Void> defragment(Caller caller);

    /** Returns the storage engine in use, and the progress of a switch to another one. */
    default StorageState storage() {
        throw new UnsupportedOperationException("this member does not report its storage state");
    }

    /**
     * Copies the data of this member to another storage engine while it serves clients. Completes when the new engine
     * is in use and durable; the old store is then being deleted. If it fails with {@link EngineSwitchException}, the
     * member keeps its current engine.
     *
     * @param engine the new engine, one of {@link StorageState#engines()}
     */
    default CompletableFuture<Void> switchEngine(String engine, Caller caller) {
        return CompletableFuture.failedFuture(
                new EngineSwitchException("this member cannot change its storage engine"));
    }

    /**
     * Adds a member; completes with all members when this member has applied the change. The new id is derived from the
     * URLs and the time.
     *
     * @param peerUrls the URLs at which others will reach it, well-formed
     * @param learner whether it starts without a vote
     */
    CompletableFuture<MemberChange> addMember(List<String> peerUrls, boolean learner, Caller caller);

    /** Removes a member permanently; completes with all members when this member has applied the change. */
    CompletableFuture<MemberChange> removeMember(long id, Caller caller);

    /** Changes the peer URLs of a member; completes with all members when this member has applied the change. */
    CompletableFuture<MemberChange> updateMember(long id, List<String> peerUrls, Caller caller);

    /**
     * Makes a learner a voter if it has caught up; completes with all members when this member has applied the change.
     * A follower forwards the request to the leader, which checks the permissions of the caller again.
     */
    CompletableFuture<MemberChange> promoteMember(long id, Caller caller);

    /** Transfers leadership to another voter; completes when that one leads. Works only on the leader. */
    CompletableFuture<Void> moveLeader(long transferee, Caller caller);

    /** Checks, starts or cancels a downgrade of the cluster; completes with the cluster version. */
    CompletableFuture<String> downgrade(DowngradeAction action, String version, Caller caller);

    /** Returns the target version of a running downgrade, as in {@code 3.6.0}; empty if there is none. */
    default String downgradeTarget() {
        return "";
    }

    /**
     * Returns an image of the whole database in etcd's file format, without the digest at the end of a backup. The
     * caller must close it. Reading it blocks.
     */
    CompletableFuture<SnapshotImage> snapshot(Caller caller);

    /** Returns the state of this member's Raft node; on the leader it includes the progress of every other member. */
    default CompletableFuture<RaftStatus> raft() {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this member does not report its Raft state"));
    }

    /**
     * Returns entries of this member's log that are still in memory.
     *
     * @param fromIndex the first index; if it is no longer in the log, the result starts with the first entry that is
     * @param countMax the maximum number of entries
     */
    default CompletableFuture<List<Entry>> raftLog(long fromIndex, int countMax, Caller caller) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this member does not provide its log"));
    }

    /** Runs a job that may block or take long (hashes, large reads) outside of all event loops. */
    <T> CompletableFuture<T> offload(java.util.concurrent.Callable<T> job);
}
