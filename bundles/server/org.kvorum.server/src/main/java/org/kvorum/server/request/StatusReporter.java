// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.function.LongSupplier;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.command.AlarmRequest;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.state.StateMachine;
import org.kvorum.server.state.StorageVersion;
import org.kvorum.settings.Setting;

/** Reports the state of this member. Thread-safe. */
public record StatusReporter(
        long memberId,
        long clusterId,
        ServerSettings options,
        StateMachine state,
        ConsensusLoop consensus,
        LongSupplier appliedIndex,
        StorageVersion storageVersion) {
    public MemberStatus status() {
        var view = consensus.view();
        var membership = state.membership();
        // Read this size first: both grow, and the part in use must not exceed the whole.
        long sizeInUse = state.backend().sizeInUseBytes();
        return new MemberStatus(
                memberId,
                clusterId,
                view.term(),
                view.leader(),
                membership.member(memberId).map(MemberInfo::learner).orElse(false),
                view.commit(),
                appliedIndex.getAsLong(),
                state.store().revision(),
                membership.clusterVersion(),
                storageVersion.current(),
                state.backend().sizeBytes(),
                sizeInUse,
                options.quotaBytes(),
                state.alarms().list(AlarmRequest.NONE),
                priority());
    }

    /** See {@link MemberStatus#leaderPriority}. */
    public long priority() {
        return consensus.declinesLeadership() ? MemberStatus.CANNOT_LEAD : options.get(Setting.LEADER_PRIORITY);
    }
}
