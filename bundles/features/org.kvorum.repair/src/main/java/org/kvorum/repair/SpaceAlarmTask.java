// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.command.AlarmRequest;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Clears the alarm {@code NOSPACE} of a member that has space again, or that was removed. It never compacts. */
final class SpaceAlarmTask implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceAlarmTask.class);

    private final RepairContext context;
    private final SupervisedMember supervised;
    private volatile boolean hasSpace;

    // These fields belong to the loop.
    private SpaceAlarmPolicy policy;
    private boolean clearing;

    SpaceAlarmTask(RepairContext context, SupervisedMember supervised) {
        this.context = context;
        this.supervised = supervised;
        this.policy = SpaceAlarmPolicy.at(context.nanos(), context.settings().get(Setting.MAX_REQUEST_BYTES));
    }

    /** Any thread. */
    boolean hasSpace() {
        return hasSpace;
    }

    @Override
    public void round(ClusterSample now) {
        var memory = context.environment().memory();
        var room = SpaceUsage.of(now.status(), supervised.member().diagnostics().space());
        policy = policy.seeing(room, (double) memory.dataBytes() / memory.bytes(Share.DATA), now.nanos());
        hasSpace = policy.hasSpace(now.nanos());
        if (!clearing && now.status().leader() != 0) {
            SpaceAlarmPolicy.toClear(now).stream()
                    .findFirst()
                    .ifPresent(id ->
                            clear(id, SpaceAlarmPolicy.isRemoved(id, now) ? "was removed" : "has free space again"));
        }
    }

    private void clear(long id, String why) {
        clearing = true;
        var _ = supervised
                .member()
                .propose(new AlarmRequest(AlarmRequest.DEACTIVATE, id, AlarmRequest.NOSPACE), Caller.process())
                .whenComplete((done, failure) -> supervised.loop().execute(() -> ended(id, why, done, failure)));
    }

    private void ended(long id, String why, @Nullable ApplyResult result, @Nullable Throwable failure) {
        clearing = false;
        if (failure != null) {
            LOG.atDebug().addKeyValue("reason", failure).log("cannot clear the alarm yet");
            return;
        }
        if (id == supervised.member().memberId()) {
            // The alarm may be back before the next round.
            policy = policy.withoutAlarm(context.nanos());
            hasSpace = false;
        }
        if (result instanceof ApplyResult.Alarms cleared && cleared.alarms().isEmpty()) {
            // Another member was faster. Until they have each other's reports, several can be the first.
            return;
        }
        var reason = "cleared the NOSPACE alarm, because member " + Long.toHexString(id) + " " + why;
        context.journal().record("clear-nospace", reason);
    }
}
