// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StepProgress;
import org.kvorum.concurrent.Futures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a corrupt member for its repair, and promotes a learner that a repair has added. */
final class RecoveryTask implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryTask.class);

    /** A corrupt leader transfers leadership by itself; it gets this many rounds for that. */
    private static final int TRANSFER_ROUNDS = 6;

    /** A learner has caught up if it has all committed entries within this time. */
    private static final Duration CAUGHT_UP = Duration.ofSeconds(1);

    /** Under load, the leader may reject some promotions of a learner that is only just behind. */
    private static final int TRANSIENT_REJECTIONS_MAX = 10;

    private final RepairContext context;
    private final SupervisedMember supervised;
    private int roundsAsLeader;
    private boolean promoting;
    private final AtomicInteger rejections = new AtomicInteger();
    private volatile String promotionError = "";

    RecoveryTask(RepairContext context, SupervisedMember supervised) {
        this.context = context;
        this.supervised = supervised;
    }

    @Override
    public void round(ClusterSample now) {
        var corruption = supervised.corruption();
        // While the others are not a quorum, they need the vote of this member, and could not repair it.
        if (!now.othersHaveQuorum(corruption.isEmpty() ? now::isIntact : now::isHealthy)) {
            return;
        }

        if (corruption.isEmpty()) {
            promoteIfDue(now);
        } else if (!now.isLeader() || TRANSFER_ROUNDS < ++roundsAsLeader) {
            supervised.restart(corruption.get());
        }
    }

    /** Returns whether a member is a learner that is to promote itself. */
    static boolean isCatchingUp(RepairContext context, SupervisedMember supervised) {
        long id = supervised.member().memberId();
        var membership = supervised.membership();
        var mark =
                membership.replacements().getOrDefault(id, context.state().get().replacement());
        return mark != null
                && mark.voter()
                && membership.member(id).map(MemberInfo::learner).orElse(true);
    }

    private void promoteIfDue(ClusterSample now) {
        var member = supervised.member();
        if (promoting
                || !isCatchingUp(context, supervised)
                || now.members().stream().noneMatch(each -> each.id() == now.ownId())) {
            return;
        }
        promoting = true;
        var _ = member.linearizableRead()
                .thenComposeAsync(
                        read -> CAUGHT_UP.toNanos() < context.nanos() - now.nanos()
                                ? CompletableFuture.completedFuture(null)
                                : supervised
                                        .promote()
                                        .whenComplete((done, failure) -> count(failure))
                                        .thenRunAsync(this::promoted, supervised.loop()),
                        supervised.loop())
                .whenCompleteAsync(
                        (done, failure) -> {
                            promoting = false;
                            if (failure != null) {
                                LOG.atWarn()
                                        .addKeyValue(
                                                "error", Futures.unwrap(failure).getMessage())
                                        .log("failed to promote this learner; retrying");
                            }
                        },
                        supervised.loop());
    }

    /** Returns how far this learner has come. Any thread. */
    StepProgress progress() {
        return supervised.incomingSnapshot().orError(promotionError);
    }

    private void count(@Nullable Throwable failure) {
        if (failure != null && TRANSIENT_REJECTIONS_MAX < rejections.incrementAndGet()) {
            promotionError = "promoting the learner: " + Futures.unwrap(failure).getMessage();
        }
    }

    private void promoted() {
        var id = Long.toHexString(supervised.member().memberId());
        context.journal().record("promote", "learner " + id + " has caught up and was promoted to a voting member");
    }
}
