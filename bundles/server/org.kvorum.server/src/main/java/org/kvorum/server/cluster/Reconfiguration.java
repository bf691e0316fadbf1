// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.MemberChange;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Outcome;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.log.RequestIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the membership: checks the guard, proposes the change, and completes when it is applied here. The consensus
 * accepts one change at a time; others are retried until their requests time out. Thread-safe.
 *
 * @param loop runs the retries
 * @param clock the ids of new members are derived from the time
 */
public record Reconfiguration(
        Membership membership,
        MembershipFactory changes,
        QuorumGuard guard,
        Proposer proposer,
        Proposals<ApplyResult> proposals,
        RequestIds ids,
        EventLoop loop,
        InstantSource clock,
        FailPoints failPoints) {
    private static final Logger LOG = LoggerFactory.getLogger(Reconfiguration.class);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    /** Proposes membership changes. */
    @FunctionalInterface
    public interface Proposer {
        /** Proposes the change and passes the outcome to the consumer. An accepted change may still be lost. */
        void propose(ConfChange change, Consumer<Outcome> outcome);
    }

    /** Adds a member. */
    public CompletableFuture<MemberChange> add(List<String> peerUrls, boolean learner) {
        return unless(
                guard.againstAddition(learner),
                () -> changes.addition(
                        ids.next(), peerUrls, learner, clock.instant().getEpochSecond()));
    }

    /** Removes a member. */
    public CompletableFuture<MemberChange> remove(long id) {
        var refusal = guard.againstRemoval(id);
        failPoints.reach(FailPoint.AFTER_IS_MEMBER_EXIST);
        return unless(refusal, () -> new ConfChange(ids.next(), ConfChangeType.REMOVE_NODE, id, Bytes.EMPTY));
    }

    /** Changes the peer URLs of a member. */
    public CompletableFuture<MemberChange> update(long id, List<String> peerUrls) {
        return unless(Optional.empty(), () -> changes.update(ids.next(), id, peerUrls));
    }

    /** Makes a learner a voter. The caller has checked that it has caught up. */
    public CompletableFuture<MemberChange> promote(long id) {
        return unless(guard.againstPromotion(), () -> changes.promotion(ids.next(), id));
    }

    private CompletableFuture<MemberChange> unless(Optional<ErrorCode> refusal, Supplier<ConfChange> change) {
        return refusal.<CompletableFuture<MemberChange>>map(error -> RequestException.failed(error))
                .orElseGet(() -> configure(change.get()));
    }

    private CompletableFuture<MemberChange> configure(ConfChange change) {
        LOG.atInfo()
                .addKeyValue("change", change.type())
                .addKeyValue("member-id", Long.toHexString(change.nodeId()))
                .log("proposing a membership change");
        var applied = proposals.register(change.id());
        propose(change);
        return applied.thenApply(done -> new MemberChange(membership.member(change.nodeId()), membership.members()));
    }

    private void propose(ConfChange change) {
        proposer.propose(change, outcome -> {
            switch (outcome) {
                case ACCEPTED -> {}
                case NO_LEADER, LEADER_TRANSFER, CONF_CHANGE_REFUSED, CONF_CHANGE_NOT_APPLIED ->
                    loop.schedule(RETRY_INTERVAL, () -> {
                        if (proposals.isWaiting(change.id())) {
                            propose(change);
                        }
                    });
                case TOO_MUCH_UNCOMMITTED -> proposals.fail(change.id(), ErrorCode.TOO_MANY_REQUESTS);
                case IGNORED, NOT_A_VOTER -> proposals.fail(change.id(), ErrorCode.PROPOSAL_DROPPED);
            }
        });
    }
}
