// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.lease;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.RequestException;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseCheckpoint;
import org.kvorum.command.LeaseCheckpointRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;

/**
 * Revokes expired leases through the log, renews leases, and keeps the {@link LeaseClock} running. Runs on a loop. Only
 * the lessor of the leader reports expired leases.
 */
public final class LeaseExpiry {
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration RENEWAL_RETRY = Duration.ofMillis(50);
    private static final int EXPIRED_MAX = 250;
    private static final int CHECKPOINTS_MAX = 500;

    private final EventLoop loop;
    private final Ticker ticker;
    private final LeaseClock clock;
    private final Lessor lessor;
    private final Log log;
    private final Duration requestTimeout;
    private final Consumer<Integer> expired;

    /** Whether a linearizable read is running for the clock. */
    private volatile boolean proving;

    /** Proposes commands of the leader itself, without a client request. */
    public interface Log {
        /** Returns the term. */
        long term();

        /**
         * Proposes a command if this member is still the leader of the term, and does not wait for it. A revoke must
         * never be forwarded to a later leader, which may have renewed the lease.
         */
        void propose(long term, Command command);

        /** Completes when all entries that were committed at the time of the call are applied here. */
        CompletableFuture<Void> linearizable();
    }

    /**
     * Creates the task.
     *
     * @param clock the clock of the lessor
     * @param log proposes revokes and checkpoints
     * @param expired called with the number of expired leases
     */
    public LeaseExpiry(
            EventLoop loop,
            Ticker ticker,
            LeaseClock clock,
            Lessor lessor,
            Log log,
            Duration requestTimeout,
            Consumer<Integer> expired) {
        this.loop = loop;
        this.ticker = ticker;
        this.clock = clock;
        this.lessor = lessor;
        this.log = log;
        this.requestTimeout = requestTimeout;
        this.expired = expired;
    }

    public void start() {
        loop.schedule(INTERVAL, this::run);
    }

    private void run() {
        long term = log.term();
        advanceClock();
        if (lessor.isPrimary()) {
            var ended = lessor.takeExpired(EXPIRED_MAX, requestTimeout);
            ended.forEach(id -> log.propose(term, new LeaseRevokeRequest(id)));
            if (!ended.isEmpty()) {
                expired.accept(ended.size());
            }
            var checkpoints = lessor.takeDueCheckpoints(CHECKPOINTS_MAX);
            if (!checkpoints.isEmpty()) {
                log.propose(term, new LeaseCheckpointRequest(checkpoints));
            }
        }
        loop.schedule(INTERVAL, this::run);
    }

    /**
     * A linearizable read shows that this member can work: it needs the loop of the consensus, a quorum, and the
     * applier.
     */
    private void advanceClock() {
        if (proving) {
            return;
        }
        long begun = clock.nanos();
        if (!lessor.isPrimary() || lessor.size() == 0) {
            clock.worked(begun);
            return;
        }
        proving = true;
        var _ = log.linearizable().whenComplete((done, failure) -> {
            if (failure == null) {
                clock.worked(begun);
            }
            proving = false;
        });
    }

    /** Renews a lease; completes with its new TTL, 0 if there is none. Any thread. */
    CompletableFuture<Long> renew(long id) {
        var result = new CompletableFuture<Long>();
        renew(id, ticker.nanos() + requestTimeout.toNanos(), result);
        return result;
    }

    private void renew(long id, long deadlineNanos, CompletableFuture<Long> result) {
        long term = log.term();
        var renewal = lessor.renew(id);
        switch (renewal.state()) {
            case RENEWED -> {
                if (renewal.hadCheckpoint()) {
                    // A later leader would count from the checkpoint. So respond only after it is removed.
                    log.propose(term, new LeaseCheckpointRequest(List.of(new LeaseCheckpoint(id, 0))));
                    renewLater(id, deadlineNanos, result);
                } else {
                    result.complete(renewal.ttlSeconds());
                }
            }
            case NOT_FOUND -> result.complete(0L);
            // The lease will be revoked. Do not respond that it is gone while its keys still exist.
            case EXPIRED -> renewLater(id, deadlineNanos, result);
            case NOT_PRIMARY -> result.completeExceptionally(new RequestException(ErrorCode.NOT_PRIMARY_LESSOR));
        }
    }

    private void renewLater(long id, long deadlineNanos, CompletableFuture<Long> result) {
        if (deadlineNanos - ticker.nanos() < 0) {
            result.completeExceptionally(new RequestException(ErrorCode.TIMEOUT));
        } else {
            loop.schedule(RENEWAL_RETRY, () -> renew(id, deadlineNanos, result));
        }
    }
}
