// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;
import org.kvorum.api.member.Upkeep;
import org.kvorum.api.repair.IdleMember;
import org.kvorum.api.repair.Recovered;
import org.kvorum.api.repair.Repair;
import org.kvorum.api.repair.SupervisedMember;

/** The repair of one member, through its restarts. */
final class AutoRepair implements Repair {
    private final Context context;
    private final MembersFile membersFile;
    private final AtomicInteger vainRebuilds = new AtomicInteger();
    private volatile @Nullable Supervisor supervisor;
    private volatile @Nullable HashCheck hashes;
    private volatile Supplier<CompletableFuture<RepairReport>> reporter = CompletableFuture::new;

    AutoRepair(Context context, MembershipFactory memberships) {
        this.context = context;
        this.membersFile = new MembersFile(context, memberships);
    }

    @Override
    public CompletableFuture<Recovered> recover(IdleMember member) {
        var before = supervisor;
        var known = before == null ? List.<MemberInfo>of() : before.members();
        var recovery = new Recovery(context, member, membersFile, known, vainRebuilds.getAndIncrement());
        supervisor = null;
        reporter = () -> CompletableFuture.completedFuture(recovery.report());
        return recovery.start();
    }

    @Override
    public void supervise(SupervisedMember member) {
        var defragmentation = new DefragmentationDuty(context, member);
        var alarm = new SpaceAlarmDuty(context, member);
        var slowLeader = new SlowLeaderDuty(context, member);
        Supplier<Upkeep> upkeep = () -> new Upkeep(
                defragmentation.step(), alarm.hasRoom(), member.pace().delay().toMillis(), slowLeader.isResting());
        var check = new HashCheck(context, member);
        hashes = check;
        var duties = List.of(
                new OwnRecovery(context, member),
                check,
                new UnlistedMembers(context, member, membersFile),
                defragmentation,
                alarm,
                slowLeader);
        var next = new Supervisor(context, member, duties, upkeep, check::isConfirmed);
        vainRebuilds.set(0);
        supervisor = next;
        reporter = next::report;
        next.start();
    }

    @Override
    public CompletableFuture<RepairReport> report() {
        return reporter.get();
    }

    @Override
    public RepairStatus status() {
        var now = supervisor;
        return new RepairStatus(
                true, now == null ? Map.of() : now.reports(), context.journal().history());
    }

    @Override
    public boolean isTrusted() {
        var check = hashes;
        return check != null && check.isTrusted();
    }

    @Override
    public boolean isWanted() {
        return membersFile.namesThisMember(membersFile.read());
    }
}
