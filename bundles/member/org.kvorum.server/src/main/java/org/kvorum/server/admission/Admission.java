// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.Futures;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Request;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StartException;
import org.kvorum.api.member.Usage;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.server.auth.Permissions;
import org.kvorum.text.FileFailure;

/**
 * Takes every request through the same steps, by whichever way it has arrived. The caller is known, and the
 * {@link Request} states the keys.
 *
 * <pre>
 *   may it? ──► is it within its limits? ──► do it ──► record it
 *      └─ no ───────────┴─ no ──────────────────────────────▲
 * </pre>
 *
 * Nothing is counted or looked up for a caller before the first step has passed. Thread-safe; blocks only if the audit
 * policy says so.
 */
public final class Admission implements AutoCloseable {
    private final Permissions permissions;
    private final Supplier<CompletableFuture<Void>> catchUp;
    private final Accounts accounts;
    private final LimitsFile limits;
    private final @Nullable AuditLog audit;

    /**
     * Reads the files of the limits and of the audit policy, and opens the audit log.
     *
     * @param catchUp completes when this member has applied everything that was acknowledged before
     * @throws StartException if one of these files cannot be used
     */
    public Admission(
            Permissions permissions,
            KvStore store,
            Supplier<CompletableFuture<Void>> catchUp,
            MemberSettings settings,
            Environment environment,
            Metrics metrics) {
        this.permissions = permissions;
        this.catchUp = catchUp;
        this.accounts = new Accounts(
                permissions, store, environment.ticker(), metrics, settings.get(Setting.METRICS_WITH_NAMES));
        this.limits = new LimitsFile(accounts::limit, environment);
        try {
            limits.open(settings.get(Setting.LIMITS_FILE));
            var file = settings.get(Setting.AUDIT_LOG);
            this.audit = file.isEmpty()
                    ? null
                    : openAudit(file, AuditPolicy.parse(settings.get(Setting.AUDIT_POLICY)), environment, metrics);
        } catch (IOException | UncheckedIOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private AuditLog openAudit(String file, AuditPolicy policy, Environment environment, Metrics metrics) {
        try {
            return new AuditLog(file, policy, permissions, metrics, environment);
        } catch (IOException e) {
            throw new StartException("cannot write the audit log " + file + ": " + FileFailure.reason(e), e);
        }
    }

    /**
     * Admits a request and runs it.
     *
     * @param linearizable whether the request must see all acknowledged changes of users and roles. Then it is refused
     *     only after this member has caught up. Whether it is still permitted at that time is for the action to check:
     *     writes are checked again when they are applied
     * @param action gets the caller as it was permitted; may throw
     */
    public <T> CompletableFuture<T> run(
            Request request, Caller caller, boolean linearizable, Function<Caller, CompletableFuture<T>> action) {
        var entry = audit == null ? null : audit.begin(request, caller);
        var refusal = permissions.check(request, caller);
        CompletableFuture<T> answer;
        if (refusal == null) {
            answer = withinLimits(request, caller, action);
        } else if (linearizable && refusal != ErrorCode.INVALID_AUTH_TOKEN) {
            answer = catchUp.get().thenCompose(done -> secondAttempt(request, caller, action));
        } else {
            answer = secondAttempt(request, caller, action);
        }
        return entry == null ? answer : after(answer, entry::end);
    }

    /**
     * Identifies the caller again, because any change of a user or role since the first time makes it look outdated.
     */
    private <T> CompletableFuture<T> secondAttempt(
            Request request, Caller first, Function<Caller, CompletableFuture<T>> action) {
        var caller = permissions.renewed(first);
        var refusal = permissions.check(request, caller);
        return refusal == null
                ? withinLimits(request, caller, action)
                : CompletableFuture.failedFuture(new RequestException(refusal));
    }

    private <T> CompletableFuture<T> withinLimits(
            Request request, Caller caller, Function<Caller, CompletableFuture<T>> action) {
        Accounts.Hold hold = null;
        CompletableFuture<T> answer;
        try {
            hold = accounts.charge(request, caller);
            answer = action.apply(caller);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        return hold == null ? answer : after(answer, hold::end);
    }

    /** Returns a hub whose watches are admitted. */
    public WatchHub guard(WatchHub hub) {
        return new AdmittedWatches(hub, this, accounts);
    }

    /** Returns the counts by user and by prefix. */
    public List<Usage> usage() {
        return accounts.usage();
    }

    /** Applies the settings that can change while the member runs. */
    public void reconfigure(MemberSettings settings) {
        limits.change(settings.get(Setting.LIMITS_FILE));
    }

    /** Writes the last lines of the audit log. */
    @Override
    public void close() {
        limits.close();
        if (audit != null) {
            audit.close();
        }
    }

    /**
     * Returns a future that completes like the answer, but only after the step. So a client never learns the outcome
     * before its limits and the audit log do.
     */
    private static <T> CompletableFuture<T> after(
            CompletableFuture<T> answer, BiConsumer<@Nullable Object, @Nullable Throwable> step) {
        var later = new CompletableFuture<T>();
        var unused = answer.whenComplete(step).whenComplete((result, failure) -> {
            if (failure == null) {
                later.complete(result);
            } else {
                later.completeExceptionally(Futures.unwrap(failure));
            }
        });
        return later;
    }
}
