// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.Futures;
import org.kvorum.api.member.FeatureGate;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.Setting;
import org.kvorum.api.repair.Repair;
import org.kvorum.api.repair.SupervisedMember;
import org.kvorum.command.AlarmRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the keys of this member with those of the voters: soon after its start, and then regularly. That finds what
 * no checksum can, such as a value that was changed while etcd had the file.
 */
final class HashCheck implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(HashCheck.class);

    /** The time for one answer. A member reads all of its records for it. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final long BYTES_PER_SECOND_MIN = 5 << 20;

    /** A voter that is down gets this time to come back and decide a dispute, before the alarm stops all writes. */
    private static final Duration DISPUTE_MAX = Duration.ofSeconds(30);

    /** The pause is this many times as long as the comparison, for each member that compares. */
    private static final int PAUSE_FACTOR = 100;

    private static final Duration PAUSE_MIN = Duration.ofSeconds(20);
    private static final Duration PAUSE_MAX = Duration.ofHours(6);

    /** The hash of a store without keys changes while it is compacted. So a difference must be seen several times. */
    private static final int SIGHTINGS = 3;

    private static final Duration SECOND_LOOK = Duration.ofSeconds(1);

    /** The revision is read a moment after the index, so the two must disagree for this many rounds. */
    private static final int ROUNDS_APART = 10;

    /** The results of a comparison. */
    enum Verdict {
        /** Too few hashes can be compared. */
        UNKNOWN,
        /** All hashes that can be compared are equal, and they are of a majority. */
        AGREED,
        OTHERS_DIFFER,
        THIS_DIFFERS,
        /** A voter differs from this member, and those that could decide between them have not answered. */
        DISPUTED,
        /** All voters have answered, and no majority of them agrees. */
        SPLIT
    }

    private static final Set<Verdict> DOUBTS = Set.of(Verdict.THIS_DIFFERS, Verdict.DISPUTED, Verdict.SPLIT);

    private final Context context;
    private final SupervisedMember supervised;
    private final Member member;
    private long dueNanos;
    private boolean comparing;
    private Verdict last = Verdict.UNKNOWN;
    private int sightings;
    private int roundsApart;
    private boolean alarmed;
    private boolean everCompared;

    /** The revision at which members differ, until a majority has confirmed this member there or later; else 0. */
    private long disputedRevision;

    private long disputedNanos;

    /** An older revision, of a member that is behind, at which the dispute could not be decided. */
    private long triedRevision;

    private volatile boolean alone;
    private volatile boolean trusted;
    private volatile boolean confirmed;

    HashCheck(Context context, SupervisedMember supervised) {
        this.context = context;
        this.supervised = supervised;
        this.member = supervised.member();
        this.dueNanos = context.nanos();
    }

    /** Judges the hashes of the voters, and of a member that may be a learner. Pure. */
    static Verdict judge(Hashes hashes, long ownId, Set<Long> voters) {
        var ofVoters = new TreeMap<>(hashes.byMember());
        ofVoters.keySet().retainAll(voters);
        var group = new Hashes(ofVoters).largestGroup();
        var comparable = hashes.comparableWith(ownId);
        if (group.size() <= voters.size() / 2) {
            if (comparable.containsAll(voters)) {
                return Verdict.SPLIT;
            }
            return hashes.equalTo(ownId).containsAll(comparable) ? Verdict.UNKNOWN : Verdict.DISPUTED;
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

    /** Returns whether a majority is at the same entry as this member, but at another revision. Pure. */
    static boolean isApart(Situation now) {
        var own = now.status();
        return now.voters().stream()
                .flatMap(voter -> Stream.ofNullable(now.reports().get(voter.id())))
                .filter(report -> report.appliedIndex() == own.appliedIndex() && report.revision() != own.revision())
                .collect(Collectors.groupingBy(RepairReport::revision, Collectors.counting()))
                .values()
                .stream()
                .anyMatch(count -> now.quorum() <= count);
    }

    /** See {@link RepairReport#confirmed}. Any thread. */
    boolean isConfirmed() {
        return confirmed;
    }

    /** See {@link Repair#isTrusted}. Any thread. */
    boolean isTrusted() {
        return trusted || alone;
    }

    @Override
    public void round(Situation now) {
        alone = now.isLeader() && now.members().size() == 1;
        roundsApart = isApart(now) ? roundsApart + 1 : 0;
        if (roundsApart == ROUNDS_APART) {
            supervised.differs("after log index " + now.status().appliedIndex() + ", this member is at revision "
                    + now.status().revision() + ", and the majority is not");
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

    private void compare(Situation now) {
        comparing = true;
        var asked = now.members().stream()
                .filter(each -> each.id() == now.ownId() || (!each.learner() && now.isHealthy(each.id())))
                .toList();
        long revision = revisionOf(asked, now);
        var patience = PATIENCE.plusSeconds(now.status().dbSizeBytes() / BYTES_PER_SECOND_MIN);
        var unused = Hashes.ask(
                        asked,
                        revision,
                        (each, at) -> each.id() == now.ownId()
                                ? member.offload(() -> member.keys().store().hashKv(at))
                                : supervised.peers().hashKv(each.peerUrls(), member.clusterId(), at, patience))
                .thenAccept(hashes -> supervised.loop().execute(() -> compared(hashes, revision, now)));
    }

    /** Returns the newest revision that a majority has. In a dispute, a member that is behind may know the answer. */
    private long revisionOf(List<MemberInfo> asked, Situation now) {
        var revisions = asked.stream()
                .flatMap(each -> Stream.ofNullable(now.reports().get(each.id())))
                .map(RepairReport::revision)
                .sorted()
                .toList();
        if (disputedRevision != 0 && revisions.get(0) != triedRevision) {
            return revisions.get(0);
        }
        if (last == Verdict.UNKNOWN && 0 < sightings) {
            return 0;
        }
        return Math.min(now.status().revision(), revisions.get(Math.max(0, revisions.size() - now.quorum())));
    }

    private void compared(Hashes hashes, long revision, Situation then) {
        var voters = then.voters().stream().map(MemberInfo::id).collect(Collectors.toSet());
        var verdict = judge(hashes, then.ownId(), voters);
        sightings = verdict == last ? sightings + 1 : 1;
        last = verdict;
        comparing = false;
        boolean certain = verdict == Verdict.AGREED || SIGHTINGS <= sightings;
        if (certain) {
            var own = hashes.byMember().get(then.ownId());
            settle(verdict, own == null ? revision : own.hashRevision());
        }
        trusted = everCompared && disputedRevision == 0 && !DOUBTS.contains(verdict);
        confirmed = trusted && verdict == Verdict.AGREED;
        var took = Duration.ofNanos(context.nanos() - then.nanos());
        var pause = disputedRevision == 0
                ? pause(took, then.members().size())
                : SECOND_LOOK.plus(took).plus(took);
        dueNanos = context.nanos() + (certain ? pause : SECOND_LOOK).toNanos();
        if (disputedRevision != 0 && DISPUTE_MAX.toNanos() < context.nanos() - disputedNanos) {
            raise(
                    0,
                    "at revision " + disputedRevision
                            + ", members have different keys, and no majority says which are right");
        }
        if (!certain || verdict == Verdict.DISPUTED || verdict == Verdict.UNKNOWN) {
            return;
        }
        var at = "at revision "
                + Objects.requireNonNull(hashes.byMember().get(then.ownId())).hashRevision();
        switch (verdict) {
            case THIS_DIFFERS -> supervised.differs(at + ", the keys of this member differ from those of the majority");
            case SPLIT -> raise(0, at + ", no majority of the members has the same keys");
            case OTHERS_DIFFER ->
                then.voters().stream()
                        .filter(voter -> hashes.comparableWith(then.ownId()).contains(voter.id()))
                        .filter(voter -> !hashes.equalTo(then.ownId()).contains(voter.id())
                                && !then.reports().containsKey(voter.id()))
                        .forEach(voter -> cannotRepairItself(voter, at));
            default -> disarm(hashes.comparableWith(then.ownId()), then);
        }
    }

    /** Begins or ends a dispute. An agreement about an older revision does not end it. */
    private void settle(Verdict verdict, long revision) {
        everCompared = true;
        if (revision < disputedRevision) {
            triedRevision = revision;
        } else if (verdict == Verdict.AGREED || verdict == Verdict.OTHERS_DIFFER) {
            disputedRevision = 0;
        } else if (disputedRevision == 0 && (verdict == Verdict.DISPUTED || verdict == Verdict.SPLIT)) {
            disputedRevision = revision;
            disputedNanos = context.nanos();
            LOG.atError()
                    .addKeyValue("revision", revision)
                    .log(
                            "this member and another one have different keys; it sends its data to nobody until a majority has confirmed it");
        }
    }

    private Duration pause(Duration took, int members) {
        var configured = context.settings().get(Setting.CORRUPT_CHECK_TIME);
        if (0 < configured.toNanos()) {
            return configured;
        }
        var pause = Duration.ofNanos(took.toNanos() * PAUSE_FACTOR * members);
        return Collections.min(List.of(Collections.max(List.of(pause, PAUSE_MIN)), PAUSE_MAX));
    }

    /** A member without the flag gets etcd's alarm, if the operator has asked for etcd's checks. */
    private void cannotRepairItself(MemberInfo other, String at) {
        var finding = at + ", the keys of " + other.name() + " differ from those of the majority";
        if (0 < context.settings().get(Setting.CORRUPT_CHECK_TIME).toNanos()
                || context.settings().enabled(FeatureGate.COMPACT_HASH_CHECK)) {
            raise(other.id(), finding);
        } else {
            LOG.atError()
                    .addKeyValue("error", finding)
                    .log("a member without --auto-repair has other data; replace it");
        }
    }

    private void raise(long id, String finding) {
        if (member.maintenance().alarms(AlarmRequest.CORRUPT).stream().noneMatch(alarm -> alarm.memberId() == id)) {
            propose(new AlarmRequest(AlarmRequest.ACTIVATE, id, AlarmRequest.CORRUPT), "raise-corrupt-alarm", finding);
        }
    }

    /** Ends the alarm about this member; and when all voters agree, those about no member that exists. */
    private void disarm(Set<Long> agreeing, Situation then) {
        if (disputedRevision != 0) {
            return;
        }
        boolean all = then.voters().stream().allMatch(voter -> agreeing.contains(voter.id()));
        for (var alarm : member.maintenance().alarms(AlarmRequest.CORRUPT)) {
            long id = alarm.memberId();
            if (id == then.ownId() || (all && then.members().stream().noneMatch(each -> each.id() == id))) {
                propose(
                        new AlarmRequest(AlarmRequest.DEACTIVATE, id, AlarmRequest.CORRUPT),
                        "disarm-corrupt-alarm",
                        "the members have the same keys");
            }
        }
    }

    private void propose(AlarmRequest request, String action, String reason) {
        context.journal().record(action, reason);
        var unused = member.propose(request, Caller.process()).exceptionally(failure -> {
            LOG.atWarn()
                    .addKeyValue("error", Futures.unwrap(failure).getMessage())
                    .log("failed to change an alarm");
            return null;
        });
    }
}
