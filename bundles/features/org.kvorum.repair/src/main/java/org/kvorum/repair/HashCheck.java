// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.HashComparison;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.Futures;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the keys of this member with those of the voters: soon after its start, and then regularly. That finds what
 * no checksum can, such as a value that was changed while etcd had the file.
 */
final class HashCheck implements MaintenanceTask {
    private static final Logger LOG = LoggerFactory.getLogger(HashCheck.class);

    /** The time for one response. A member reads all of its records for it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long BYTES_PER_SECOND_MIN = 5 << 20;

    /** A voter that is down gets this time to come back and resolve a mismatch, before the alarm stops all writes. */
    private static final Duration DISPUTE_MAX = Duration.ofSeconds(30);

    /** The interval is this many times as long as the comparison, for each member that compares. */
    private static final int INTERVAL_FACTOR = 100;

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(20);
    private static final Duration INTERVAL_MAX = Duration.ofHours(6);

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** The results of a comparison. */
    enum Verdict {
        /** Too few hashes can be compared. */
        UNKNOWN,
        /** All hashes that can be compared are equal, and they are of a quorum. */
        AGREED,
        OTHERS_DIFFER,
        THIS_DIFFERS,
        /** A voter differs from this member, and those that could decide between them have not responded. */
        DISPUTED,
        /** All voters have responded, and no quorum of them agrees. */
        SPLIT
    }

    private final RepairContext context;
    private final SupervisedMember supervised;
    private final KvorumMember member;

    private volatile HashCheckState trust = new HashCheckState.Unverified(0);
    private volatile boolean alone;

    // These fields belong to the loop.
    private long dueNanos;
    private boolean comparing;
    private boolean alarmed;

    HashCheck(RepairContext context, SupervisedMember supervised) {
        this.context = context;
        this.supervised = supervised;
        this.member = supervised.member();
        this.dueNanos = context.nanos();
    }

    /** Compares the hashes of the voters, and of a member that may be a learner. Pure. */
    static Verdict judge(HashComparison hashes, long ownId, Set<Long> voters) {
        var group = hashes.among(voters).largestGroup();
        var comparable = hashes.comparableWith(ownId);
        if (group.size() < MemberInfo.quorum(voters.size())) {
            if (comparable.containsAll(voters)) {
                return Verdict.SPLIT;
            }
            return hashes.differentFrom(ownId).isEmpty() ? Verdict.UNKNOWN : Verdict.DISPUTED;
        }
        if (!comparable.containsAll(group)) {
            return Verdict.UNKNOWN;
        }
        var same = hashes.equalTo(ownId);
        if (!same.containsAll(group)) {
            return Verdict.THIS_DIFFERS;
        }
        return same.containsAll(comparable) ? Verdict.AGREED : Verdict.OTHERS_DIFFER;
    }

    /** Returns whether a quorum is at the same entry as this member, but at another revision. Pure. */
    static boolean isApart(ClusterSample now) {
        var own = Objects.requireNonNull(now.reports().get(now.ownId())).data();
        return own.exact()
                && now.voters().stream()
                        .flatMap(voter -> Stream.ofNullable(now.reports().get(voter.id())))
                        .filter(report -> report.cluster().id() == now.status().clusterId())
                        .map(RepairReport::data)
                        .filter(data -> data.exact()
                                && data.appliedIndex() == own.appliedIndex()
                                && data.revision() != own.revision())
                        .collect(Collectors.groupingBy(RepairReport.Data::revision, Collectors.counting()))
                        .values()
                        .stream()
                        .anyMatch(count -> now.quorum() <= count);
    }

    /** See {@link RepairReport#confirmed}. Any thread. */
    boolean isConfirmed() {
        return trust instanceof HashCheckState.Trusted trusted && trusted.confirmed();
    }

    /** See {@link MemberExtension#isTrusted}. Any thread. */
    boolean isTrusted() {
        return trust instanceof HashCheckState.Trusted || alone;
    }

    @Override
    public void round(ClusterSample now) {
        alone = now.isLeader() && now.members().size() == 1;
        if (!(trust instanceof HashCheckState.Differs) && isApart(now)) {
            trust = new HashCheckState.Differs();
            supervised.differs("at log index " + now.status().appliedIndex() + ", this member is at revision "
                    + now.status().revision() + ", which differs from the majority");
        }
        boolean alarm = !member.maintenance().alarms(AlarmRequest.CORRUPT).isEmpty();
        dueNanos = alarm && !alarmed ? now.nanos() : dueNanos;
        alarmed = alarm;
        if (!comparing
                && 0 <= now.nanos() - dueNanos
                && 1 < now.members().size()
                && now.status().leader() != 0
                && member.fault().isEmpty()) {
            compare(now);
        }
    }

    private void compare(ClusterSample now) {
        comparing = true;
        var asked = now.members().stream()
                .filter(each -> each.id() == now.ownId() || (!each.learner() && now.isIntact(each.id())))
                .toList();
        long revision = revisionOf(asked, now);
        var timeout = TIMEOUT.plusSeconds(now.status().dbSizeBytes() / BYTES_PER_SECOND_MIN);
        var _ = HashComparison.collect(
                        asked,
                        revision,
                        (each, at) -> each.id() == now.ownId()
                                ? member.offload(() -> member.keys().hashKv(at))
                                : supervised.peers().hashKv(each.peerUrls(), member.clusterId(), at, timeout))
                .thenAccept(hashes -> supervised.loop().execute(() -> compared(hashes, revision, now)));
    }

    /** Returns the newest revision that a quorum has. After a mismatch, a member that is behind may resolve it. */
    private long revisionOf(List<MemberInfo> asked, ClusterSample now) {
        var revisions = asked.stream()
                .flatMap(each -> Stream.ofNullable(now.reports().get(each.id())))
                .map(report -> report.data().revision())
                .sorted()
                .toList();
        if (trust instanceof HashCheckState.Disputed dispute && revisions.get(0) != dispute.triedRevision()) {
            return revisions.get(0);
        }
        if (0 < trust.unknown()) {
            return 0;
        }
        return Math.min(now.status().revision(), revisions.get(Math.max(0, revisions.size() - now.quorum())));
    }

    private void compared(HashComparison hashes, long revision, ClusterSample then) {
        var voters = then.voters().stream().map(MemberInfo::id).collect(Collectors.toSet());
        var own = hashes.byMember().get(then.ownId());
        var judged = judge(hashes, then.ownId(), voters);
        var verdict = judged == Verdict.AGREED || (own != null && isStable(own)) ? judged : Verdict.UNKNOWN;
        long hashed = own == null ? revision : own.hashRevision();
        var before = trust;
        trust = before.after(verdict, hashed, context.nanos());
        comparing = false;
        var took = Duration.ofNanos(context.nanos() - then.nanos());
        boolean retry = 0 < trust.unknown() && trust.unknown() < HashCheckState.UNKNOWN_MAX;
        dueNanos = context.nanos() + (retry ? RETRY : pause(took, then.members().size())).toNanos();
        if (trust instanceof HashCheckState.Disputed dispute) {
            dueNanos = context.nanos() + RETRY.plus(took).plus(took).toNanos();
            if (!(before instanceof HashCheckState.Disputed)) {
                LOG.atError()
                        .addKeyValue("revision", hashed)
                        .log("hash mismatch between this member and another one; this member sends no snapshots until a"
                                + " majority has confirmed its hash");
            } else if (DISPUTE_MAX.toNanos() < context.nanos() - dispute.sinceNanos()) {
                raise(0, "hash mismatch at revision " + dispute.revision() + ": no hash has a majority");
            }
        }
        if (verdict == Verdict.DISPUTED || verdict == Verdict.UNKNOWN) {
            return;
        }
        var at = "at revision " + hashed;
        switch (verdict) {
            case THIS_DIFFERS -> supervised.differs(at + ", the hash of this member differs from the majority");
            case SPLIT -> raise(0, at + ", no majority of the members has the same hash");
            case OTHERS_DIFFER ->
                then.voters().stream()
                        .filter(voter -> hashes.differentFrom(then.ownId()).contains(voter.id())
                                && !then.reports().containsKey(voter.id()))
                        .forEach(voter -> cannotRepairItself(voter, at));
            default -> disarm(hashes.comparableWith(then.ownId()), then);
        }
    }

    /**
     * Returns whether healthy members must have this hash. If no key exists at its revision, etcd's hash includes the
     * compacted records that a member has not deleted yet. Blocks.
     */
    private boolean isStable(KvHash.Value hash) {
        if (hash.compactRevision() <= 0) {
            return true;
        }
        var all = KeyRange.prefix(Bytes.EMPTY);
        var count = new RangeRequest(
                all.key(), all.rangeEnd(), 0, hash.hashRevision(), 0, 0, true, false, true, 0, 0, 0, 0);
        return supervised.store().range(count) instanceof RangeResult.Rows rows && 0 < rows.count();
    }

    private Duration pause(Duration took, int members) {
        var configured = context.settings().get(Setting.CORRUPT_CHECK_TIME);
        if (0 < configured.toNanos()) {
            return configured;
        }
        var pause = Duration.ofNanos(took.toNanos() * INTERVAL_FACTOR * members);
        return Collections.min(List.of(Collections.max(List.of(pause, INTERVAL_MIN)), INTERVAL_MAX));
    }

    /** A member without the flag gets etcd's alarm, if the operator has enabled etcd's checks. */
    private void cannotRepairItself(MemberInfo other, String at) {
        var finding = at + ", the hash of " + other.name() + " differs from the majority";
        if (0 < context.settings().get(Setting.CORRUPT_CHECK_TIME).toNanos()
                || context.settings().enabled(FeatureGate.COMPACT_HASH_CHECK)) {
            raise(other.id(), finding);
        } else {
            LOG.atError()
                    .addKeyValue("error", finding)
                    .log("a member with inconsistent data sends no repair report; without --auto-repair, replace it");
        }
    }

    private void raise(long id, String finding) {
        if (member.maintenance().alarms(AlarmRequest.CORRUPT).stream().noneMatch(alarm -> alarm.memberId() == id)) {
            propose(new AlarmRequest(AlarmRequest.ACTIVATE, id, AlarmRequest.CORRUPT), "raise-corrupt-alarm", finding);
        }
    }

    /**
     * Clears this member's alarm. When all voters agree, also clears the alarms that name no current member. A
     * recovering voter does not count: it serves no clients, and may wait for an operator.
     */
    private void disarm(Set<Long> agreeing, ClusterSample then) {
        if (!(trust instanceof HashCheckState.Trusted)) {
            return;
        }
        boolean all = then.voters().stream()
                .allMatch(voter -> agreeing.contains(voter.id()) || then.isRecovering(voter.id()));
        for (var alarm : member.maintenance().alarms(AlarmRequest.CORRUPT)) {
            long id = alarm.memberId();
            if (id == then.ownId() || (all && then.members().stream().noneMatch(each -> each.id() == id))) {
                propose(
                        new AlarmRequest(AlarmRequest.DEACTIVATE, id, AlarmRequest.CORRUPT),
                        "disarm-corrupt-alarm",
                        "the hashes of all running voters match");
            }
        }
    }

    private void propose(AlarmRequest request, String action, String reason) {
        context.journal().record(action, reason);
        var _ = member.propose(request, Caller.process()).exceptionally(failure -> {
            LOG.atWarn()
                    .addKeyValue("error", Futures.unwrap(failure).getMessage())
                    .log("failed to change an alarm");
            return null;
        });
    }
}
