// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.RequestException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership to a given voter. Thread-safe.
 *
 * <p>Raft aborts a transfer after an election timeout, and a voter that has not yet applied its own promotion ignores
 * it. So the transfer is tried a few times, but not more, because no writes are possible in the meantime.
 *
 * @param leader returns the leader, 0 for none
 * @param transfer starts a transfer to a voter
 * @param loop runs the checks for the new leader
 * @param electionTimeout how long Raft tries one transfer
 * @param timeout how long the request may take
 */
public record LeaderTransfer(
        long memberId,
        LongSupplier leader,
        Membership membership,
        LongConsumer transfer,
        EventLoop loop,
        Ticker ticker,
        Duration electionTimeout,
        Duration timeout) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTransfer.class);
    private static final Duration INTERVAL = Duration.ofMillis(10);
    private static final int ATTEMPTS_MAX = 3;

    /** Transfers the leadership. Completes when the member is the leader. */
    public CompletableFuture<Void> to(long transferee) {
        if (leader.getAsLong() != memberId) {
            return RequestException.failed(ErrorCode.NOT_LEADER);
        }
        var member = membership.member(transferee);
        if (member.isEmpty() || member.get().learner()) {
            return RequestException.failed(ErrorCode.BAD_LEADER_TRANSFEREE);
        }
        var done = new CompletableFuture<Void>();
        if (transferee != memberId) {
            LOG.atInfo()
                    .addKeyValue("local-member-id", Long.toHexString(memberId))
                    .addKeyValue("current-leader-member-id", Long.toHexString(memberId))
                    .addKeyValue("transferee-member-id", Long.toHexString(transferee))
                    .log("leadership transfer starting");
        }
        new Transfer(transferee, done).attempt(1);
        return done;
    }

    /** A running transfer. */
    private final class Transfer {
        private final long transferee;
        private final CompletableFuture<Void> done;
        private final long begunNanos = ticker.nanos();
        private final long deadlineNanos = begunNanos + timeout.toNanos();

        Transfer(long transferee, CompletableFuture<Void> done) {
            this.transferee = transferee;
            this.done = done;
        }

        void attempt(int number) {
            if (leader.getAsLong() == memberId && transferee != memberId) {
                transfer.accept(transferee);
            }
            await(number, ticker.nanos() + electionTimeout.toNanos());
        }

        private void await(int number, long nextNanos) {
            long now = ticker.nanos();
            if (leader.getAsLong() == transferee) {
                if (transferee != memberId) {
                    LOG.atInfo()
                            .addKeyValue("local-member-id", Long.toHexString(memberId))
                            .addKeyValue("old-leader-member-id", Long.toHexString(memberId))
                            .addKeyValue("new-leader-member-id", Long.toHexString(transferee))
                            .addKeyValue("took", Duration.ofNanos(now - begunNanos))
                            .log("leadership transfer finished");
                }
                done.complete(null);
            } else if (deadlineNanos - now < 0) {
                done.completeExceptionally(new RequestException(ErrorCode.LEADER_TRANSFER_TIMEOUT));
            } else if (number < ATTEMPTS_MAX && nextNanos - now < 0) {
                loop.schedule(INTERVAL, () -> attempt(number + 1));
            } else {
                loop.schedule(INTERVAL, () -> await(number, nextNanos));
            }
        }
    }
}
