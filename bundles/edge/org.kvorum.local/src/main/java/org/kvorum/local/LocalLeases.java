// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LeaseState;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.client.spi.AbstractLeases;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.concurrent.Uninterruptible;

/** Passes requests to the member. */
final class LocalLeases extends AbstractLeases {
    private final KvorumMember member;
    private final RandomGenerator random;
    private final ApplicationCalls application;
    private final Set<CompletableFuture<?>> revocations = ConcurrentHashMap.newKeySet();

    LocalLeases(KvorumMember member, ApplicationCalls application) {
        super(application.runtime());
        this.member = member;
        this.application = application;
        this.random = application.runtime().scheduler().random();
    }

    @Override
    public CompletableFuture<LeaseState> grant(Duration ttl) {
        return application.start(() -> grantHeld(ttl));
    }

    @Override
    protected CompletableFuture<LeaseState> grantHeld(Duration ttl) {
        long id = random.nextLong(1, Long.MAX_VALUE);
        return propose(new LeaseGrantRequest(seconds(ttl), id)).thenApply(applied -> {
            var granted = Duration.ofSeconds(((ApplyResult.LeaseGranted) applied).ttlSeconds());
            return new LeaseState(id, granted, granted, List.of());
        });
    }

    @Override
    public CompletableFuture<Duration> renew(long id) {
        return application.start(() -> renewal(id));
    }

    @Override
    protected CompletableFuture<Duration> renewHeld(LeaseState lease, Duration timeout) {
        return renewal(lease.id());
    }

    /** Does not use the storage engine, and must not wait for reads that do. */
    private CompletableFuture<Duration> renewal(long id) {
        return ClientExceptions.convert(
                member.leases().renewLease(id, Caller.process()).thenApply(ttl -> {
                    if (ttl <= 0) {
                        throw gone();
                    }
                    return Duration.ofSeconds(ttl);
                }));
    }

    @Override
    public CompletableFuture<Void> revoke(long id) {
        return application.start(() -> revokeHeld(id));
    }

    @Override
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    protected CompletableFuture<Void> revokeHeld(long id) {
        var revocation = propose(new LeaseRevokeRequest(id));
        revocations.add(revocation);
        var _ = revocation.whenComplete((applied, failure) -> revocations.remove(revocation));
        return revocation.thenApply(applied -> null);
    }

    /** Blocks until the running revocations have ended, or the time has passed. */
    void awaitRevocations(Duration limit) {
        Uninterruptible.await(CompletableFuture.allOf(revocations.toArray(CompletableFuture<?>[]::new)), limit);
    }

    @Override
    public CompletableFuture<LeaseState> state(long id, boolean keys) {
        return application.start(() -> member.leases()
                .leaseTimeToLive(id, keys, Caller.process())
                .thenApply(info -> {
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
        return application.start(() -> member.leases().leaseIds(Caller.process()));
    }

    private CompletableFuture<ApplyResult> propose(Command command) {
        return ClientExceptions.convert(member.keys().submit(() -> member.propose(command, Caller.process())));
    }

    private static KvorumException gone() {
        return new KvorumException(ErrorCode.LEASE_NOT_FOUND);
    }
}
