// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Command;
import org.kvorum.command.KeyGroup;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.Touch;
import org.kvorum.command.TxnRequest;
import org.kvorum.server.apply.Transactions;

/**
 * Answers read-only requests; every read of keys by a client comes through here. A linearizable read first waits until
 * this member has applied all entries that were committed when the read arrived. Refuses everything once the member
 * stops, because another process may change the data then. Thread-safe.
 */
final class Reads {
    /** Reads of more keys run on the read loops, smaller ones on the thread of the caller. */
    private static final int KEYS_AT_ONCE_MAX = 64;

    private final MemberAssembly member;

    /**
     * The large reads of a user in one group of keys share a place in the queue, so that they do not delay those of
     * others.
     */
    private record Owner(String username, Bytes keys) {}

    Reads(MemberAssembly member) {
        this.member = member;
    }

    CompletableFuture<RangeResult> range(RangeRequest request, Caller caller) {
        var times = member.requestTimes;
        var store = member.state.store();
        long begun = times.now();
        return times.read(
                request,
                begun,
                member.unanswered.keep(read(
                        request.serializable(),
                        store.estimateKeys(request),
                        new Owner(caller.username(), KeyGroup.of(request.key())),
                        () -> permitted(request, caller, () -> times.range(() -> store.range(request))))));
    }

    /** Runs a transaction without writes. */
    CompletableFuture<WriteResult> txn(TxnRequest request, Caller caller) {
        var store = member.state.store();
        long begun = member.requestTimes.now();
        var answer = member.unanswered.keep(read(
                Transactions.isSerializable(request),
                Transactions.estimateKeys(store, request),
                new Owner(caller.username(), Bytes.EMPTY),
                () -> {
                    var result = permitted(request, caller, () -> store.readTxn(request));
                    if (result instanceof WriteResult.Refused refused) {
                        throw new RequestException(refused.error());
                    }
                    return result;
                }));
        return member.requestTimes.read(request, begun, answer);
    }

    /** Reads if the caller has the permissions. Refuses the result if users or roles have changed meanwhile. */
    private <T> T permitted(Command request, Caller caller, Supplier<T> read) {
        var auth = member.state.auth();
        if (!auth.isEnabled() || caller.kind() == Caller.Kind.PROCESS) {
            return read.get();
        }
        long revision = auth.revision();
        // The admission may be long ago. Identify the user again, as etcd does after the wait for the leader.
        require(member.permissions.check(request.touches(), member.permissions.renewed(caller)));
        var result = read.get();
        require(auth.revision() == revision ? null : ErrorCode.AUTH_OLD_REVISION);
        return result;
    }

    /** Looks up a lease; the leader may know keys that the admission has not seen. */
    CompletableFuture<Lessor.LeaseInfo> lease(long id, boolean keys, Caller caller) {
        if (member.isOver()) {
            return stopped();
        }
        return member.leaseKeeping.timeToLive(id, keys).thenApply(lease -> {
            require(member.permissions.checkReads(lease.keys(), caller));
            return lease;
        });
    }

    CompletableFuture<Long> renewLease(long id) {
        return member.isOver() ? stopped() : member.leaseKeeping.renew(id);
    }

    /** Returns the ids of all leases, if the caller may read their keys. */
    CompletableFuture<List<Long>> leaseIds(Caller caller) {
        if (member.isOver()) {
            return stopped();
        }
        var lessor = member.state.lessor();
        var ids = lessor.leases();
        if (member.state.auth().checkRoot(caller) != null) {
            require(member.permissions.check(
                    ids.stream()
                            .flatMap(id -> Touch.ofLease(Touch.Kind.READ, id).stream())
                            .toList(),
                    caller));
        }
        return CompletableFuture.completedFuture(ids);
    }

    private static <T> CompletableFuture<T> stopped() {
        return CompletableFuture.failedFuture(new RequestException(ErrorCode.STOPPED));
    }

    private static void require(@Nullable ErrorCode refusal) {
        if (refusal != null) {
            throw new RequestException(refusal);
        }
    }

    /** Completes when all entries that were committed at the time of the call are applied here. */
    CompletableFuture<Void> linearizable() {
        if (member.isOver()) {
            return stopped();
        }
        return isLocal() ? CompletableFuture.completedFuture(null) : member.unanswered.keep(member.readIndexes.read());
    }

    /**
     * Like {@link #linearizable}, but does not wait long for entries that revoke no lease. So a slow applier does not
     * hold up renewals.
     */
    CompletableFuture<Void> leasesCurrent() {
        return member.isOver() || isLocal() ? linearizable() : member.unanswered.keep(member.readIndexes.readLeases());
    }

    private <T> CompletableFuture<T> read(boolean serializable, long keys, Owner owner, Callable<T> job) {
        if (member.isOver()) {
            return stopped();
        }
        if (!serializable && member.watchdog.isDamaged()) {
            // Serializable reads go on, so that an operator can save the keys that are intact.
            return CompletableFuture.failedFuture(new RequestException(ErrorCode.MEMBER_DAMAGED));
        }
        if (serializable || isLocal()) {
            return run(keys, owner, job);
        }
        return member.readIndexes.read().thenCompose(done -> run(keys, owner, job));
    }

    /**
     * Returns whether a linearizable read needs no waiting. Other members acknowledge writes, too, so all that is
     * committed must be applied here.
     */
    private boolean isLocal() {
        var view = member.consensus.view();
        return view.decidesAlone() && view.commit() <= member.applier.appliedIndex();
    }

    private <T> CompletableFuture<T> run(long keys, Owner owner, Callable<T> job) {
        var result = new CompletableFuture<T>();
        if (KEYS_AT_ONCE_MAX < keys) {
            member.readTurns.execute(owner, () -> complete(result, job));
        } else {
            complete(result, job);
        }
        return result;
    }

    /** Runs the job on the loop and completes with its result. */
    static <T> CompletableFuture<T> on(EventLoop loop, Callable<T> job) {
        var result = new CompletableFuture<T>();
        loop.execute(() -> complete(result, job));
        return result;
    }

    private static <T> void complete(CompletableFuture<T> result, Callable<T> job) {
        T value;
        try {
            value = job.call();
        } catch (Exception e) {
            result.completeExceptionally(e);
            return;
        }
        result.complete(value);
    }
}
