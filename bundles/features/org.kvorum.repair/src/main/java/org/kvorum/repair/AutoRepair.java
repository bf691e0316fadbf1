// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.EventLog;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairApproval;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairStatus;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.settings.Setting;

/** The self-repair of one member, through its restarts. */
final class AutoRepair implements MemberExtension {
    private final RepairContext context;
    private final MembersFile membersFile;
    private final Flags flags;
    private final PartSource parts;
    private final OfflineTools tools;
    private volatile @Nullable Supervisor supervisor;
    private volatile @Nullable HashCheck hashes;
    private volatile Supplier<CompletableFuture<RepairReport>> reporter = CompletableFuture::new;

    AutoRepair(RepairContext context, PartSource parts, OfflineTools tools) {
        var memberships = parts.part(MembershipFactory.class);
        this.parts = parts;
        this.tools = tools;
        this.context = context;
        this.membersFile = new MembersFile(context, memberships);
        this.flags = Flags.of(context.settings(), memberships);
    }

    @Override
    public CompletableFuture<RecoveryOutcome> recover(RecoveringMember member) {
        var before = supervisor;
        var known = before == null ? List.<MemberInfo>of() : before.members();
        reload(member.eventLog());
        var recovery = new RecoveryDriver(
                context, member, membersFile, flags, known, new LastBackup(context.settings(), parts, tools, member));
        supervisor = null;
        reporter = () -> CompletableFuture.completedFuture(recovery.report());
        return recovery.start();
    }

    @Override
    public void checkFiles() {
        context.state().reload();
    }

    private void reload(EventLog eventLog) {
        context.journal().open(eventLog);
        checkFiles();
    }

    @Override
    public void start(SupervisedMember member) {
        requireOwnData(member);
        supervise(member);
    }

    /** Throws {@link RestartException} before a second process takes part in Raft under the ID of another member. */
    private void requireOwnData(SupervisedMember member) {
        var settings = context.settings();
        IdentityPolicy.otherOwner(
                        member.membership().members(),
                        member.member().memberId(),
                        settings.get(Setting.NAME),
                        settings.get(Setting.INITIAL_ADVERTISE_PEER_URLS))
                .filter(owner -> !settings.get(Setting.FORCE_NEW_CLUSTER))
                .ifPresent(owner -> {
                    throw new RestartException(new Corruption(
                            Corruption.Part.IDENTITY,
                            "the WAL is that of the member at " + String.join(",", owner.peerUrls())));
                });
    }

    private void supervise(SupervisedMember member) {
        reload(member.member().diagnostics().eventLog());
        context.state()
                .note(state -> state.running(
                        member.member().clusterId(), member.member().memberId()));
        var defragmentation = new DefragmentationTask(context, member);
        var alarm = new SpaceAlarmTask(context, member);
        Supplier<MaintenanceStatus> maintenance = () -> new MaintenanceStatus(defragmentation.step(), alarm.hasSpace());
        var check = new HashCheck(context, member);
        hashes = check;
        var recovery = new RecoveryTask(context, member);
        var tasks = List.of(
                new RepairLog(),
                recovery,
                check,
                new UnlistedMembers(context, member, membersFile),
                defragmentation,
                alarm);
        var next = new Supervisor(
                context,
                member,
                tasks,
                maintenance,
                recovery::progress,
                check::isConfirmed,
                flags.token(),
                membersFile);
        supervisor = next;
        reporter = next::report;
        next.start();
    }

    @Override
    public CompletableFuture<?> approve(RepairApproval approval) {
        var now = supervisor;
        return now == null ? RequestException.failed(ErrorCode.STALE_APPROVAL) : now.approve(approval);
    }

    @Override
    public CompletableFuture<RepairReport> report() {
        return reporter.get();
    }

    @Override
    public <T> Optional<T> status(Class<T> type) {
        return type == RepairStatus.class ? Optional.of(type.cast(status())) : Optional.empty();
    }

    private RepairStatus status() {
        var now = supervisor;
        return new RepairStatus(
                true, now == null ? Map.of() : now.reports(), now == null ? List.of() : now.quarantined());
    }

    @Override
    public boolean isTrusted() {
        var check = hashes;
        return check != null && check.isTrusted();
    }
}
