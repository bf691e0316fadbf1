// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.lease;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;

/**
 * Renews and looks up leases at the leader, which counts their time. Other members forward to the leader, and retry
 * until it responds or the request times out. Thread-safe.
 */
public final class LeaderLeases {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);
    private final Cluster cluster;
    private final EventLoop loop;
    private final Executor reads;
    private final Ticker ticker;
    private final Lessor lessor;
    private final LeaseExpiry expiry;
    private final Barriers barriers;
    private final Duration requestTimeout;
    private final FailPoints failPoints;

    /** For the last leader. Requests that hang at an earlier one do not delay those to the next. */
    private @Nullable LeaseForwarder forwarder;

    /** Creates the object; {@code loop} forwards and retries, and {@code reads} handles the keys of a lease. */
    public LeaderLeases(
            Cluster cluster,
            EventLoop loop,
            Executor reads,
            Ticker ticker,
            Lessor lessor,
            LeaseExpiry expiry,
            Barriers barriers,
            Duration requestTimeout,
            FailPoints failPoints) {
        this.cluster = cluster;
        this.loop = loop;
        this.reads = reads;
        this.ticker = ticker;
        this.lessor = lessor;
        this.expiry = expiry;
        this.barriers = barriers;
        this.requestTimeout = requestTimeout;
        this.failPoints = failPoints;
    }

    /**
     * The access to the leader.
     *
     * @param memberId this member
     * @param leader returns the leader, 0 for none
     * @param membership the members
     * @param client sends requests to other members
     */
    public record Cluster(long memberId, LongSupplier leader, Membership membership, Supplier<PeerClient> client) {}

    /**
     * Read barriers, which confirm the leader at the time of the call. If that was another member, they wait for the
     * first entry of its term, so the lessor is demoted by then.
     *
     * @param allApplied completes when it has also applied everything that was committed then
     * @param revokesApplied completes when it has applied at least the revokes that were committed then
     */
    public record Barriers(
            Supplier<CompletableFuture<Void>> allApplied, Supplier<CompletableFuture<Void>> revokesApplied) {}

    /** Renews a lease; completes with the new TTL in seconds, 0 if there is no such lease. */
    public CompletableFuture<Long> renew(long id) {
        return ask(() -> renewHere(id), leader -> leader.renew(id))
                .thenApply(reply -> reply instanceof PeerLeaseResponse.Renewed renewed ? renewed.ttlSeconds() : 0L);
    }

    /** Looks up a lease; completes with TTL -1 if there is no such lease. */
    public CompletableFuture<Lessor.LeaseInfo> timeToLive(long id, boolean withKeys) {
        failPoints.reach(FailPoint.BEFORE_LOOKUP_WHEN_LEASE_TIME_TO_LIVE);
        return ask(
                        () -> timeToLiveHere(id, withKeys),
                        leader -> withKeys ? leader.timeToLive(id).thenCompose(this::addKeys) : leader.timeToLive(id))
                .thenApply(reply -> reply instanceof PeerLeaseResponse.Alive alive
                        ? new Lessor.LeaseInfo(id, alive.grantedSeconds(), alive.remainingSeconds(), alive.keys())
                        : new Lessor.LeaseInfo(id, 0, -1, List.of()));
    }

    /** Adds the keys from a linearizable read. Those of the leader would be copied into the heap of both members. */
    private CompletionStage<PeerLeaseResponse> addKeys(PeerLeaseResponse reply) {
        if (!(reply instanceof PeerLeaseResponse.Alive alive)) {
            return CompletableFuture.completedFuture(reply);
        }
        return barriers.allApplied()
                .get()
                .thenApplyAsync(applied -> find(alive.leaseId(), true, lease -> alive.remainingSeconds()), reads);
    }

    /** Renews a lease if this member is the leader. */
    public CompletionStage<PeerLeaseResponse> renewHere(long id) {
        failPoints.reach(FailPoint.BEFORE_CHECKPOINT_IN_LEASE_RENEW);
        // The grant of an unknown lease may not be applied yet.
        return here(
                lessor.exists(id) ? barriers.revokesApplied() : barriers.allApplied(),
                () -> expiry.renew(id)
                        .thenApply(ttl ->
                                ttl == 0 ? new PeerLeaseResponse.NotFound() : new PeerLeaseResponse.Renewed(id, ttl)));
    }

    /** See {@link org.kvorum.api.transport.PeerService#renewLeases}. */
    public CompletionStage<List<Long>> renewAllHere(List<Long> ids) {
        failPoints.reach(FailPoint.BEFORE_CHECKPOINT_IN_LEASE_RENEW);
        var undecided = Collections.nCopies(ids.size(), 0L);
        if (cluster.leader().getAsLong() != cluster.memberId()) {
            return CompletableFuture.completedFuture(undecided);
        }
        // Whatever has failed here, the request for a single lease reports it.
        return barriers.revokesApplied()
                .get()
                .handle((confirmed, failure) -> failure != null
                        ? undecided
                        : ids.stream()
                                .map(lessor::renew)
                                .map(renewal -> renewal.hadCheckpoint() ? 0 : renewal.ttlSeconds())
                                .toList());
    }

    /** Looks up a lease if this member is the leader. */
    public CompletionStage<PeerLeaseResponse> timeToLiveHere(long id, boolean withKeys) {
        return here(
                barriers.allApplied(),
                () -> CompletableFuture.supplyAsync(() -> lookUp(id, withKeys), withKeys ? reads : Runnable::run));
    }

    private PeerLeaseResponse lookUp(long id, boolean withKeys) {
        if (!lessor.isPrimary()) {
            throw new RequestException(ErrorCode.NOT_PRIMARY_LESSOR);
        }
        return find(id, withKeys, Lessor.LeaseInfo::remainingSeconds);
    }

    private PeerLeaseResponse find(long id, boolean withKeys, ToLongFunction<Lessor.LeaseInfo> remaining) {
        return lessor.lookup(id, withKeys)
                .<PeerLeaseResponse>map(lease -> new PeerLeaseResponse.Alive(
                        id, remaining.applyAsLong(lease), lease.grantedTtlSeconds(), lease.keys()))
                .orElseGet(PeerLeaseResponse.NotFound::new);
    }

    private CompletableFuture<PeerLeaseResponse> here(
            Supplier<CompletableFuture<Void>> barrier, Supplier<CompletableFuture<PeerLeaseResponse>> job) {
        if (cluster.leader().getAsLong() != cluster.memberId()) {
            return CompletableFuture.completedFuture(refused());
        }
        return barrier.get().thenCompose(confirmed -> job.get()).exceptionally(LeaderLeases::refusal);
    }

    private static PeerLeaseResponse refusal(Throwable failure) {
        var cause = Futures.unwrap(failure);
        if (cause instanceof RequestException refusal) {
            return refusal.error() == ErrorCode.TIMEOUT ? new PeerLeaseResponse.Behind() : refused();
        }
        throw new IllegalStateException("failed to renew or look up a lease", cause);
    }

    private static PeerLeaseResponse refused() {
        return new PeerLeaseResponse.Refused("not a primary lessor");
    }

    private CompletableFuture<PeerLeaseResponse> ask(
            Supplier<CompletionStage<PeerLeaseResponse>> askHere,
            Function<LeaseForwarder, CompletionStage<PeerLeaseResponse>> askLeader) {
        var query = new Query(askHere, askLeader);
        query.ask();
        return query.response;
    }

    /** Retries the requests that were forwarded to the previous leader. */
    public synchronized void leaderChanged() {
        if (forwarder != null) {
            forwarder.abandon();
            forwarder = null;
        }
    }

    private synchronized LeaseForwarder forwarderTo(List<String> urls) {
        if (forwarder == null || !forwarder.urls().equals(urls)) {
            forwarder = new LeaseForwarder(urls, cluster.client().get(), loop, ticker);
        }
        return forwarder;
    }

    /** A request that is sent to the current leader until one responds. */
    private final class Query {
        private final Supplier<CompletionStage<PeerLeaseResponse>> askHere;
        private final Function<LeaseForwarder, CompletionStage<PeerLeaseResponse>> askLeader;
        private final long deadlineNanos = ticker.nanos() + requestTimeout.toNanos();
        private final CompletableFuture<PeerLeaseResponse> response = new CompletableFuture<>();

        Query(
                Supplier<CompletionStage<PeerLeaseResponse>> askHere,
                Function<LeaseForwarder, CompletionStage<PeerLeaseResponse>> askLeader) {
            this.askHere = askHere;
            this.askLeader = askLeader;
        }

        void ask() {
            long asked = cluster.leader().getAsLong();
            if (asked == cluster.memberId()) {
                var _ = askHere.get().whenComplete(this::answered);
                return;
            }
            var urls =
                    cluster.membership().member(asked).map(MemberInfo::peerUrls).orElse(List.of());
            if (urls.isEmpty()) {
                again(ErrorCode.NO_LEADER);
            } else {
                var _ = askLeader.apply(forwarderTo(urls)).whenComplete(this::answered);
            }
        }

        private void answered(@Nullable PeerLeaseResponse reply, @Nullable Throwable failure) {
            switch (reply) {
                case null -> again(ErrorCode.TIMEOUT);
                case PeerLeaseResponse.Behind _ -> again(ErrorCode.TIMEOUT_WAIT_APPLIED);
                case PeerLeaseResponse.Refused _ -> again(ErrorCode.NOT_PRIMARY_LESSOR);
                case PeerLeaseResponse.Renewed _, PeerLeaseResponse.Alive _, PeerLeaseResponse.NotFound _ ->
                    response.complete(reply);
            }
        }

        private void again(ErrorCode reason) {
            if (deadlineNanos - ticker.nanos() < 0) {
                response.completeExceptionally(new RequestException(reason));
            } else {
                loop.schedule(RETRY_INTERVAL, this::ask);
            }
        }
    }
}
