// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kvorum.api.auth.Caller;
import org.kvorum.command.Command;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A running member. It is registered as a service when it has {@linkplain #joined joined} its cluster, or has tried
 * that for five seconds. Thread-safe. Futures complete on the member's event loops, so dependent stages must not block.
 * A rejected request, or one with an unknown outcome, fails with {@link RequestException}.
 *
 * <p>This interface has what all users need; the rest is divided into roles, such as {@link #keys}. A role is always
 * the same object, so a user may keep only that.
 *
 * <p>Every method that takes a {@link Caller}, here or in a role, passes the {@linkplain #admit admission}, and so does
 * every watch. The other methods check nothing: use them for a client only in an action that was admitted.
 */
@ProviderType
public interface KvorumMember {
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
     * Completes when there is no election to wait for: this member knows a leader, or has known none for two election
     * timeouts. Never fails. A request that requires a leader waits for this before it is rejected, because etcd
     * notices a dead leader only after that time. Cheap.
     */
    CompletableFuture<Void> election();

    /**
     * Completes when the cluster has accepted this member since its start, and the member has applied all entries
     * before that. Until then, its data may be incomplete, and clients should wait. Does not complete without a quorum;
     * never fails.
     */
    CompletableFuture<Void> joined();

    /** Returns the reason if this member is corrupt or stalled. Cheap; never blocks. */
    Optional<MemberFault> fault();

    /** Like {@link #fault}, but without the stalls that a hanging disk explains: a restart would not end those. */
    default Optional<MemberFault> livenessFault() {
        return fault();
    }

    /** Returns a snapshot of the member's state. */
    MemberStatus status();

    /**
     * Runs an action if the caller may make the request, and is within its limits. Then records the outcome in the
     * audit log. For a request that no other method of this interface makes. Decides immediately, by the users and
     * roles as they are applied here.
     *
     * @param action does the work; may throw
     */
    <T> CompletableFuture<T> admit(AdmissionRequest request, Caller caller, Supplier<CompletableFuture<T>> action);

    /**
     * Replicates a command; completes when this member has applied it. The member encodes the command itself, so the
     * log contains only its canonical form. A command that some member could not apply is rejected.
     */
    CompletableFuture<ApplyResult> propose(Command command, Caller caller);

    /** Completes when this member has applied everything that was acknowledged before the call. */
    CompletableFuture<Void> linearizableRead();

    /** Runs a job that may block or take long (hashes, large reads) outside of all event loops. */
    <T> CompletableFuture<T> offload(Callable<T> job);

    /** Returns the keys and watches. */
    MemberKeys keys();

    /** Returns the lease API. */
    MemberLeases leases();

    /** Returns the membership of the cluster. */
    MemberCluster cluster();

    /** Returns the maintenance operations. */
    MemberMaintenance maintenance();

    /** Returns the users and roles. */
    MemberUsers users();

    /** Returns the reports for humans who inspect the member. */
    MemberDiagnostics diagnostics();
}
