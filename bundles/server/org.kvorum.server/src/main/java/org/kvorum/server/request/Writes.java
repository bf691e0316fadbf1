// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.RequestException;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.concurrent.Futures;
import org.kvorum.server.apply.Quota;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.space.QuotaOverflow;
import org.kvorum.server.state.StateMachine;
import org.kvorum.support.RequestChecks;

/** Rejects the writes of clients that the member cannot take, and proposes the others. Thread-safe. */
public final class Writes {
    /**
     * Rejects requests while the applied index is further behind the commit index. The limit is high, because a
     * follower may learn of many thousand committed entries at once. {@link Share#PROPOSALS} limits the bytes of
     * pending proposals.
     */
    private static final long APPLY_LAG_MAX = 50_000;

    /** The length of a bcrypt hash in Base64. A client may send a hash of its own, of any length. */
    private static final int HASH_CHARS_MAX = 80;

    private final MemberRuntime runtime;
    private final long memberId;
    private final StateMachine state;
    private final Quota quota;
    private final QuotaOverflow overflow;
    private final Proposer proposer;
    private final LongSupplier appliedIndex;
    private final ValueCopies copies;
    private final SpaceAlarm alarm;

    /** Once true it stays so: a voter never becomes a learner again. */
    private volatile boolean voter;

    public Writes(
            MemberRuntime runtime,
            long memberId,
            StateMachine state,
            Quota quota,
            QuotaOverflow overflow,
            Proposer proposer,
            LongSupplier appliedIndex,
            Supplier<? extends CompletableFuture<?>> catchUp,
            Supplier<ClusterHealth> health) {
        this.alarm = new SpaceAlarm(runtime, memberId, state, quota, proposer, health);
        this.copies = new ValueCopies(catchUp);
        this.runtime = runtime;
        this.memberId = memberId;
        this.state = state;
        this.quota = quota;
        this.overflow = overflow;
        this.proposer = proposer;
        this.appliedIndex = appliedIndex;
    }

    /**
     * Proposes a command of a client. Rejects it if the quota is exceeded or the member is overloaded. The response of
     * an applied write cannot wait, so a write that returns pairs waits for their memory here.
     */
    CompletableFuture<ApplyResult> propose(Command command, Caller caller) {
        var call = caller.call();
        var memory = call == null ? null : call.memory();
        var size = memory == null ? null : ResponseSize.of(state.store(), command);
        if (memory == null || size == null || size.isNegligible()) {
            return proposeNow(command, caller);
        }
        var result = new CompletableFuture<ApplyResult>();
        // A single put returns its previous value in memory, however long that is.
        var reserved = command instanceof PutRequest ? memory.reserve(size.bytes(), 0) : size.reserve(memory);
        var _ = reserved.thenCompose(release -> proposeNow(command, caller)).whenComplete((value, failure) -> {
            // In this order, so that the response counts before its reservation ends.
            Futures.complete(result, value, failure);
            var _ = reserved.thenAccept(Runnable::run);
        });
        return runtime.lifecycle().track(result);
    }

    private CompletableFuture<ApplyResult> proposeNow(Command command, Caller caller) {
        var refusal = refusal();
        if (refusal != null) {
            return RequestException.failed(refusal);
        }
        var flaw = RequestChecks.replicable(command);
        if (flaw != null) {
            return RequestException.failed(flaw);
        }
        if (addsMetadata(command) && !hasSpaceForMetadata()) {
            return noSpaceForMetadata();
        }
        return quota.admits(command)
                ? proposeAdmitted(command, caller)
                : overflow.beforeRefusing(Quota.cost(command)).thenCompose(_ -> proposeOrRaiseAlarm(command, caller));
    }

    private CompletableFuture<ApplyResult> proposeOrRaiseAlarm(Command command, Caller caller) {
        var reached = quota.reachedBy(command);
        if (reached != Quota.Limit.NONE) {
            if (!alarm.reportShortage(reached)) {
                return RequestException.failed(ErrorCode.NO_SPACE);
            }
            // Respond only after the alarm is active, so that the client can see it.
            return proposer.propose(new AlarmRequest(AlarmRequest.ACTIVATE, memberId, AlarmRequest.NOSPACE))
                    .handle((raised, failure) -> {
                        throw new RequestException(ErrorCode.NO_SPACE);
                    });
        }
        return proposeAdmitted(command, caller);
    }

    private CompletableFuture<ApplyResult> proposeAdmitted(Command command, Caller caller) {
        if (APPLY_LAG_MAX < proposer.consensus().view().commit() - appliedIndex.getAsLong()) {
            return RequestException.failed(ErrorCode.TOO_MANY_REQUESTS);
        }
        if (command instanceof LeaseGrantRequest grant && grant.id() == 0) {
            var withId =
                    new LeaseGrantRequest(grant.ttlSeconds(), proposer.ids().next() & Long.MAX_VALUE);
            return proposer.propose(withId, caller);
        }
        return command instanceof PutRequest
                ? proposer.propose(command, caller)
                : copies.propose(
                        command,
                        state.store(),
                        runtime.environment().memory(),
                        runtime.options().requestBytesMax(runtime.environment().memory()),
                        checked -> proposer.propose(checked, caller));
    }

    /**
     * Starts a change of a client that is not a command, such as one of the membership, unless this member takes no
     * writes.
     */
    <T> CompletableFuture<T> unlessRefused(Supplier<CompletableFuture<T>> change) {
        var refusal = refusal();
        return refusal == null ? change.get() : RequestException.failed(refusal);
    }

    /** Starts a change of the membership that needs more memory, if there is space for it. */
    <T> CompletableFuture<T> ifMetadataFits(Supplier<CompletableFuture<T>> change) {
        return hasSpaceForMetadata() ? change.get() : noSpaceForMetadata();
    }

    /** The space alarm does not stop these commands, because etcd applies them during one. */
    private static boolean addsMetadata(Command command) {
        return switch (command) {
            case AuthCommand.UserAdd _,
                    AuthCommand.UserGrantRole _,
                    AuthCommand.RoleAdd _,
                    AuthCommand.RoleGrantPermission _ -> true;
            case AuthCommand.UserChangePassword change ->
                HASH_CHARS_MAX < change.hashedPassword().length();
            case AlarmRequest alarm -> alarm.action() == AlarmRequest.ACTIVATE;
            default -> false;
        };
    }

    private boolean hasSpaceForMetadata() {
        return quota.heap().hasSpaceForMetadata(state.metadataBytes());
    }

    private <T> CompletableFuture<T> noSpaceForMetadata() {
        return CompletableFuture.failedFuture(
                new RequestException(ErrorCode.NO_SPACE, quota.heap().shortage() + ", or delete keys, users or roles"));
    }

    /** Returns the reason if this member takes no writes of clients, whatever their entry point. */
    private @Nullable ErrorCode refusal() {
        if (runtime.lifecycle().isStopped()) {
            return ErrorCode.STOPPED;
        }
        if (isLearner()) {
            return ErrorCode.LEARNER_UNSUPPORTED;
        }
        return runtime.watchdog().isCorrupt() ? ErrorCode.MEMBER_CORRUPT : null;
    }

    private boolean isLearner() {
        if (!voter) {
            var self = state.membership().member(memberId);
            if (self.isPresent() && self.get().learner()) {
                return true;
            }
            voter = self.isPresent();
        }
        return false;
    }

    /**
     * Raises the space alarm, which rejects writes on all members, unless this member can free space. Does not wait.
     */
    public void quotaExceeded() {
        overflow.applied(() -> alarm.raise(isLearner()));
    }
}
