// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftRole;
import org.kvorum.raft.RaftStatus;
import org.kvorum.raft.SoftState;
import org.kvorum.server.Stub;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.log.RequestIds;

/**
 * Promotions on a leader that has removed itself, and is still the leader until the others have received the removal.
 */
final class PromotionTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long ID = 1;

    private final ArrayDeque<Runnable> scheduled = new ArrayDeque<>();
    private final EventLoop loop = new EventLoop() {
        @Override
        public boolean inLoop() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Cancellable schedule(Duration delay, Runnable task) {
            scheduled.add(task);
            return () -> scheduled.remove(task);
        }

        @Override
        public void close() {}
    };

    private long now;
    private int asked;

    @Test
    void retriesWithADelayUntilTheTimeout() {
        var promotion = promotion();
        scheduled.clear();

        var response = promotion.promote(7, "");

        assertThat(asked).isOne();
        assertThat(scheduled).hasSize(1);
        assertThat(response).isNotDone();
        scheduled.remove().run();
        assertThat(asked).isEqualTo(2);
        now = TIMEOUT.toNanos() + 1;
        scheduled.remove().run();
        assertThat(scheduled).isEmpty();
        assertThat(response)
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(ExecutionException.class)
                .havingCause()
                .isInstanceOfSatisfying(
                        RequestException.class,
                        refused -> assertThat(refused.error()).isEqualTo(ErrorCode.TIMEOUT));
    }

    /** The first attempt has promoted the learner, but its response is lost. */
    @Test
    void aRefusalAfterALostResponseIsAnUnknownOutcome() {
        var replies = new ArrayDeque<CompletableFuture<PromoteReply>>(List.of(
                CompletableFuture.failedFuture(new IOException("connection reset")),
                CompletableFuture.completedFuture(new PromoteReply.NotReady("can only promote a learner member"))));
        var leader = new MemberInfo(2, "b", List.of("http://b:2380"), List.of(), false);
        var promotion =
                promotion(Optional.of(leader), () -> Stub.of(PeerClient.class, Map.of("promote", replies.remove())));
        scheduled.clear();

        var response = promotion.promote(7, "");
        scheduled.remove().run();

        assertThat(response.exceptionNow()).hasMessage(ErrorCode.TIMEOUT.text());
    }

    private Promotion promotion() {
        return promotion(Optional.empty(), () -> Stub.of(PeerClient.class, Map.of()));
    }

    private Promotion promotion(Optional<MemberInfo> otherLeader, Supplier<PeerClient> client) {
        var membership = Stub.of(Membership.class, Map.of("members", List.of(), "member", otherLeader));
        var proposals =
                new Proposals<ApplyResult>(() -> now, loop, TIMEOUT, begun -> ErrorCode.TIMEOUT, Metrics.none());
        var reconfiguration = new Reconfiguration(
                membership,
                Stub.of(MembershipFactory.class, Map.of()),
                new QuorumGuard(false, ID, membership, id -> OptionalLong.empty(), () -> now),
                (change, outcome) -> {},
                proposals,
                new RequestIds(ID, () -> Instant.EPOCH),
                loop,
                () -> Instant.EPOCH,
                FailPoints.NONE);
        return new Promotion(
                new Promotion.RaftView(
                        ID, () -> otherLeader.map(MemberInfo::id).orElse(ID), this::status, () -> 0, () -> 0),
                reconfiguration,
                membership,
                client,
                loop,
                () -> now,
                TIMEOUT,
                Metrics.none());
    }

    private CompletableFuture<RaftStatus> status() {
        asked++;
        return CompletableFuture.completedFuture(new RaftStatus(
                ID,
                new HardState(1, ID, 1),
                new SoftState(ID, RaftRole.LEADER),
                1,
                1,
                1,
                1,
                0,
                ConfState.EMPTY,
                new TreeMap<>()));
    }
}
