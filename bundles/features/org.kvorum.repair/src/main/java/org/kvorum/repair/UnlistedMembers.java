// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the members that {@code --members-file} once named and no longer names, after they have stopped. One at a
 * time.
 */
final class UnlistedMembers implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(UnlistedMembers.class);
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private final RepairContext context;
    private final KvorumMember member;
    private final EventLoop loop;
    private final MembersFile file;
    private final Map<Long, Long> silentSince = new HashMap<>();
    private boolean removing;

    UnlistedMembers(RepairContext context, SupervisedMember supervised, MembersFile file) {
        this.context = context;
        this.member = supervised.member();
        this.loop = supervised.loop();
        this.file = file;
    }

    @Override
    public void round(ClusterSample now) {
        var listed = file.read();
        var managed = now.members().stream()
                .filter(each -> MembersFile.has(listed, each.peerUrls())
                        || context.state().get().listed().contains(each.id()))
                .map(MemberInfo::id)
                .collect(Collectors.toSet());
        context.state().note(state -> state.listing(managed));
        var silent = now.members().stream()
                .filter(each -> managed.contains(each.id()))
                .filter(each ->
                        !now.connected().contains(each.id()) && !now.reports().containsKey(each.id()))
                .toList();
        silentSince.keySet().retainAll(silent.stream().map(MemberInfo::id).toList());
        silent.forEach(each -> silentSince.putIfAbsent(each.id(), now.nanos()));
        if (removing || silent.isEmpty() || !isInCharge(now)) {
            return;
        }
        silent.stream()
                .filter(each -> file.namesThisMember(listed) && !MembersFile.has(listed, each.peerUrls()))
                .filter(each -> SILENCE.toNanos() < now.nanos() - silentSince.getOrDefault(each.id(), now.nanos()))
                .findFirst()
                .ifPresent(this::remove);
    }

    /** Returns whether this member is the leader; or if the leader has no {@code --auto-repair}, has the lowest id. */
    private static boolean isInCharge(ClusterSample now) {
        long leader = now.status().leader();
        return now.isLeader()
                || (leader != 0
                        && !now.reports().containsKey(leader)
                        && now.isHealthy(leader)
                        && Collections.min(now.reports().keySet()) == now.ownId());
    }

    private void remove(MemberInfo gone) {
        removing = true;
        var name = RecoveryPolicy.names(Stream.of(gone));
        var _ = member.cluster()
                .removeMember(gone.id(), Caller.process())
                .whenCompleteAsync(
                        (change, failure) -> {
                            removing = false;
                            if (failure == null) {
                                context.journal()
                                        .record(
                                                "remove-unlisted",
                                                "removed " + name + ", which --members-file no longer lists");
                            } else {
                                silentSince.remove(gone.id());
                                LOG.atWarn()
                                        .addKeyValue("member", name)
                                        .addKeyValue(
                                                "error", Futures.unwrap(failure).getMessage())
                                        .log("failed to remove a member that is not listed in --members-file");
                            }
                        },
                        loop);
    }
}
