// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LeaseState;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.client.spi.AbstractLeases;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;

/** Passes requests to the member. */
final class LocalLeases extends AbstractLeases {
    private final KvorumMember member;
    private final RandomGenerator random;
    private final Set<CompletableFuture<?>> revocations = ConcurrentHashMap.newKeySet();

    LocalLeases(KvorumMember member, ClientRuntime runtime) {
        super(runtime);
        this.member = member;
        this.random = runtime.scheduler().random();
    }

    @Override
    public CompletableFuture<LeaseState> grant(Duration ttl) {
        long id = random.nextLong(1, Long.MAX_VALUE);
        return propose(new LeaseGrantRequest(seconds(ttl), id)).thenApply(applied -> {
            var granted = Duration.ofSeconds(((ApplyResult.LeaseGranted) applied).ttlSeconds());
            return new LeaseState(id, granted, granted, List.of());
        });
    }

    @Override
    public CompletableFuture<Duration> renew(long id) {
        return ClientExceptions.convert(
                member.leases().renewLease(id, Caller.process()).thenApply(ttl -> {
                    if (ttl <= 0) {
                        throw gone();
                    }
                    return Duration.ofSeconds(ttl);
                }));
    }

    @Override
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    public CompletableFuture<Void> revoke(long id) {
        var revocation = propose(new LeaseRevokeRequest(id));
        revocations.add(revocation);
        var unused = revocation.whenComplete((applied, failure) -> revocations.remove(revocation));
        return revocation.thenApply(applied -> null);
    }

    /** Blocks until the running revocations have ended, or the time has passed. */
    void awaitRevocations(Duration limit) {
        CompletableFuture.allOf(revocations.toArray(CompletableFuture<?>[]::new))
                .exceptionally(reportedToCaller -> null)
                .completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    @Override
    public CompletableFuture<LeaseState> state(long id, boolean keys) {
        return ClientExceptions.convert(
                member.leases().leaseTimeToLive(id, keys, Caller.process()).thenApply(info -> {
                    if (info.remainingSeconds() < 0) {
                        throw gone();
                    }
                    return new LeaseState(
                            id,
                            Duration.ofSeconds(info.grantedTtlSeconds()),
                            Duration.ofSeconds(info.remainingSeconds()),
                            info.keys());
                }));
    }

    @Override
    public CompletableFuture<List<Long>> all() {
        return ClientExceptions.convert(member.leases().leaseIds(Caller.process()));
    }

    private CompletableFuture<ApplyResult> propose(Command command) {
        return ClientExceptions.convert(member.propose(command, Caller.process()));
    }

    private static KvorumException gone() {
        return new KvorumException(ErrorCode.LEASE_NOT_FOUND);
    }
}
