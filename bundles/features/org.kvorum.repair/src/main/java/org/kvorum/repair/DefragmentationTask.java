// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MaintenanceStatus.Defragmentation;
import org.kvorum.api.member.MemberInfo;

/**
 * Defragments the database when that is worthwhile, one member at a time.
 *
 * <p>The reports of a round may be old. So a member first reports that it is active, then polls all others again, and
 * begins only if none of them is active. Of two members that do this at the same time, at least one sees the other.
 */
final class DefragmentationTask implements MaintenanceTask {
    /** A member waits this long, so that the others can report that they wait, too. */
    private static final Duration NOTICE = Duration.ofMillis(1500);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final RepairContext context;
    private final SupervisedMember supervised;
    private final KvorumMember member;
    private volatile Defragmentation step = Defragmentation.NONE;

    // These fields belong to the loop.
    private DefragmentationPolicy policy;
    private long waitingSinceNanos;

    DefragmentationTask(RepairContext context, SupervisedMember supervised) {
        this.context = context;
        this.supervised = supervised;
        this.member = supervised.member();
        this.policy = DefragmentationPolicy.at(context.nanos());
    }

    /** Any thread. */
    Defragmentation step() {
        return step;
    }

    @Override
    public void round(ClusterSample now) {
        if (step == Defragmentation.ACTIVE) {
            return;
        }
        var room = room();
        policy = policy.seeing(room, now.nanos());
        var reason = policy.reason(room, now.nanos());
        if (reason.isEmpty() || !now.isHealthy(now.ownId())) {
            step = Defragmentation.NONE;
        } else if (step == Defragmentation.NONE) {
            step = Defragmentation.WAITING;
            waitingSinceNanos = now.nanos();
        } else if (NOTICE.toNanos() <= now.nanos() - waitingSinceNanos && DefragmentationPolicy.isNext(now)) {
            claim(now, reason.get());
        }
    }

    private void claim(ClusterSample now, String reason) {
        step = Defragmentation.ACTIVE;
        // A member that hangs must not keep the cluster from accepting writes again.
        var asked = SpaceUsage.alarmed(now.status()).isEmpty()
                ? now.connected()
                : now.reports().keySet();
        var others = now.members().stream()
                .filter(other -> other.id() != now.ownId() && asked.contains(other.id()))
                .toList();
        var _ = PeerQueries.of(others, this::isActive)
                .thenAccept(responses -> supervised.loop().execute(() -> {
                    if (responses.size() == others.size() && !responses.containsValue(true)) {
                        defragment(reason);
                    } else {
                        step = Defragmentation.WAITING;
                    }
                }));
    }

    private CompletionStage<Optional<Boolean>> isActive(MemberInfo other) {
        return supervised
                .peers()
                .inspect(other.peerUrls(), TIMEOUT)
                .thenApply(Inspection::report)
                .thenApply(report -> Optional.of(
                        report.isPresent() && report.get().maintenance().defragmentation() == Defragmentation.ACTIVE));
    }

    private void defragment(String reason) {
        var before = room();
        context.journal().record("defragment", "defragmenting, because " + reason);
        // The member logs the result, also a failure. The sizes show whether it has helped.
        var _ = member.maintenance()
                .defragment(Caller.process())
                .whenComplete((done, failure) -> supervised.loop().execute(() -> {
                    policy = policy.after(before, room(), context.nanos());
                    step = Defragmentation.NONE;
                }));
    }

    private SpaceUsage room() {
        return SpaceUsage.of(member.status(), member.diagnostics().space());
    }
}
