// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.StartException;
import org.kvorum.command.AlarmRequest;
import org.kvorum.server.apply.Quota;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.state.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides what a member does when its data exceeds the quota or the heap. Thread-safe. */
final class SpaceAlarm {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceAlarm.class);

    private final MemberRuntime runtime;
    private final long memberId;
    private final StateMachine state;
    private final Quota quota;
    private final Proposer proposer;
    private final Supplier<ClusterHealth> health;
    private final AtomicBoolean warnedAsLearner = new AtomicBoolean();

    /** Whether the etcd members can form a quorum on their own. */
    enum Quorum {
        ETCD,
        UNKNOWN,
        NEEDS_KVORUM
    }

    SpaceAlarm(
            MemberRuntime runtime,
            long memberId,
            StateMachine state,
            Quota quota,
            Proposer proposer,
            Supplier<ClusterHealth> health) {
        this.runtime = runtime;
        this.memberId = memberId;
        this.state = state;
        this.quota = quota;
        this.proposer = proposer;
        this.health = health;
    }

    /** A learner's quota is no reason to stop the voters. Its engine may need more space for the same data. */
    void raise(boolean learner) {
        var reached = quota.reached(0);
        if (learner && reached == Quota.Limit.DISK) {
            if (!warnedAsLearner.getAndSet(true)) {
                LOG.atWarn()
                        .addKeyValue("reason", quota.shortage(reached))
                        .log("this learner exceeds its quota; raise it before the promotion, or writes will stop");
            }
        } else if (reached != Quota.Limit.NONE && reportShortage(reached)) {
            proposer.raiseAlarm(memberId, AlarmRequest.NOSPACE);
        }
    }

    /**
     * Returns whether to raise the alarm. Logs the reason once for each alarm, because clients get only etcd's error
     * message. Our heap is no limit for a quorum of etcd members, so this member then stops instead.
     */
    boolean reportShortage(Quota.Limit reached) {
        if (state.alarms().isActive(AlarmRequest.NOSPACE)) {
            return true;
        }
        if (reached == Quota.Limit.HEAP) {
            var quorum = quorumOf(
                    new ClusterHealth(state.membership().members(), health.get().reports()), memberId);
            if (quorum == Quorum.ETCD) {
                runtime.fail(new StartException("stopping, so that the etcd members can continue: "
                        + quota.heap().shortage()));
            }
            if (quorum != Quorum.NEEDS_KVORUM) {
                return false;
            }
        }
        LOG.atWarn()
                .addKeyValue("reason", quota.shortage(reached))
                .log("database space exceeded; raising the NOSPACE alarm");
        return true;
    }

    static Quorum quorumOf(ClusterHealth cluster, long memberId) {
        int etcd = 0;
        int unknown = 0;
        for (long id : cluster.voters()) {
            var report = cluster.reports().get(id);
            if (id != memberId && (report == null || !report.isMeasured())) {
                // One that cannot lead is stuck, or only votes while it repairs itself.
                boolean works = report != null && report.priority() != MemberStatus.CANNOT_LEAD;
                etcd += works ? 1 : 0;
                unknown += works ? 0 : 1;
            }
        }
        if (cluster.quorum() <= etcd) {
            return Quorum.ETCD;
        }
        return cluster.quorum() <= etcd + unknown ? Quorum.UNKNOWN : Quorum.NEEDS_KVORUM;
    }
}
