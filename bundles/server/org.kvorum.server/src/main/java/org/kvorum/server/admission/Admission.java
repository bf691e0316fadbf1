// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.policy.RequestPolicy;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.concurrent.Futures;
import org.kvorum.server.auth.PermissionChecker;

/**
 * Admission control: takes every request through the same steps, whatever its entry point. The caller is known, and the
 * {@link AdmissionRequest} states the keys.
 *
 * <pre>
 *   may it? ──► is it within its limits? ──► do it ──► record it
 *      └─ no ───────────┴─ no ──────────────────────────────▲
 * </pre>
 *
 * Nothing is counted or looked up for a caller before the first step has passed. Thread-safe; blocks only if the audit
 * policy says so.
 *
 * @param catchUp completes when this member has applied everything that was acknowledged before
 */
public record Admission(
        PermissionChecker permissions,
        RequestPolicy policy,
        Supplier<AuthFreshness> freshness,
        Supplier<CompletableFuture<Void>> catchUp) {

    /**
     * Admits a request and runs it.
     *
     * @param linearizable whether the request must see all acknowledged changes of users and roles. Then it is rejected
     *     only after this member has caught up. Whether it is still permitted at that time is for the action to check:
     *     writes are checked again when they are applied
     * @param action gets the caller as it was permitted; may throw
     */
    public <T> CompletableFuture<T> run(
            AdmissionRequest request,
            Caller caller,
            boolean linearizable,
            Function<Caller, CompletableFuture<T>> action) {
        var entry = policy.audit(request, caller);
        // Before the permissions: otherwise the member could join after an outdated check has passed.
        boolean decidable =
                caller.kind() == Caller.Kind.PROCESS || freshness.get().sufficesFor(request);
        var refusal = permissions.check(request, caller);
        CompletableFuture<T> response;
        if (!decidable) {
            response = CompletableFuture.failedFuture(
                    new RequestException(ErrorCode.NOT_CAPABLE, "this member has not joined its cluster yet"));
        } else if (refusal == null) {
            response = withinLimits(request, caller, action);
        } else if (linearizable && refusal != ErrorCode.INVALID_AUTH_TOKEN) {
            response = catchUp.get().thenCompose(done -> secondAttempt(request, caller, action));
        } else {
            response = secondAttempt(request, caller, action);
        }
        return entry == null ? response : after(response, entry);
    }

    /**
     * Identifies the caller again, because any change of a user or role since the first time makes it look outdated.
     */
    private <T> CompletableFuture<T> secondAttempt(
            AdmissionRequest request, Caller first, Function<Caller, CompletableFuture<T>> action) {
        var caller = permissions.renewed(first);
        var refusal = permissions.check(request, caller);
        return refusal == null ? withinLimits(request, caller, action) : RequestException.failed(refusal);
    }

    private <T> CompletableFuture<T> withinLimits(
            AdmissionRequest request, Caller caller, Function<Caller, CompletableFuture<T>> action) {
        RequestPolicy.Completion hold = null;
        CompletableFuture<T> response;
        try {
            hold = policy.charge(request, caller);
            response = action.apply(caller);
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        return hold == null ? response : after(response, hold);
    }

    /** Returns a hub whose watches are admitted. */
    public WatchHub guard(WatchHub hub) {
        return new AdmittedWatches(hub, this, policy);
    }

    /**
     * Returns a future that completes like the response, but only after the step. So a client never learns the outcome
     * before its limits and the audit log do.
     */
    private static <T> CompletableFuture<T> after(CompletableFuture<T> response, RequestPolicy.Completion step) {
        var later = new CompletableFuture<T>();
        var _ = response.whenComplete(step::end).whenComplete((result, failure) -> {
            if (failure == null) {
                later.complete(result);
            } else {
                later.completeExceptionally(Futures.unwrap(failure));
            }
        });
        return later;
    }
}
