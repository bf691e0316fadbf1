// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.util.Comparator;
import java.util.Optional;
import java.util.StringJoiner;
import org.kvorum.api.member.Inspection;

/**
 * The member from which a cluster without a quorum can be recovered.
 *
 * @param member the member
 * @param observation its responses
 * @param loss what may be lost then, in complete sentences
 */
public record SurvivingMember(MemberState member, Observation observation, String loss) {
    /**
     * Chooses the member that loses the least data. It must have all entries that any candidate knows to be committed.
     * Among those, the end of the log decides, as in an election: {@code --force-new-cluster} keeps the whole log.
     */
    static Optional<SurvivingMember> of(ClusterMembers roster) {
        var candidates = roster.members().stream()
                .filter(member -> member.condition() == MemberState.Condition.LEADERLESS)
                .flatMap(member -> member.observation().stream()
                        // etcd cannot force a new cluster on a learner
                        .filter(seen ->
                                !member.info().learner() || seen.inspection().isPresent())
                        .map(seen -> new SurvivingMember(member, seen, loss(roster, member, seen))))
                .toList();
        long committed = candidates.stream()
                .mapToLong(each -> each.observation().status().committedIndex())
                .max()
                .orElse(0);
        return candidates.stream()
                .filter(each -> candidates.stream()
                        .map(SurvivingMember::observation)
                        .anyMatch(other ->
                                other.status().committedIndex() == committed && keeps(each.observation(), other)))
                .max(Comparator.<SurvivingMember>comparingLong(each -> lastTerm(each.observation()))
                        .thenComparingLong(each -> keptIndex(each.observation()))
                        .thenComparing(each -> !each.member().info().learner())
                        .thenComparingLong(each -> each.observation().status().appliedIndex()));
    }

    /** Returns whether a recovery from a member is known to keep all that the other one has committed. */
    private static boolean keeps(Observation seen, Observation other) {
        long committed = other.status().committedIndex();
        // A log agrees with that of the leader of its last term. Leaders of other terms may have lacked the entries.
        boolean agrees = lastTerm(seen) == lastTerm(other) || other.status().term() <= lastTerm(seen);
        return committed <= (agrees ? keptIndex(seen) : seen.status().committedIndex());
    }

    /** Returns 0 for a member that discards the entries after its commit index, such as etcd. */
    private static long lastTerm(Observation seen) {
        return seen.inspection().map(Inspection::lastTerm).orElse(0L);
    }

    /** Returns the last index that a recovery from the member keeps. */
    private static long keptIndex(Observation seen) {
        long last = lastTerm(seen) == 0 ? 0 : seen.inspection().orElseThrow().lastIndex();
        return Math.max(last, seen.status().committedIndex());
    }

    private static String loss(ClusterMembers roster, MemberState member, Observation seen) {
        var status = seen.status();
        var text = new StringJoiner(" ")
                .add("It has all data up to revision " + status.revision() + " (log index " + status.committedIndex()
                        + ").");
        if (status.committedIndex() < keptIndex(seen)) {
            text.add("The Raft log of " + member.name() + " continues to index " + keptIndex(seen)
                    + "; those entries may have been acknowledged, and a recovery applies them too.");
        }
        text.add("A recovery loses any later writes, even acknowledged ones; only the data of "
                + roster.names(roster.members().stream()
                        .filter(other -> other.observation().isEmpty())
                        .map(MemberState::id))
                + " could show how many there are.");
        roster.observations().stream()
                .filter(other -> other.status().committedIndex() > keptIndex(seen))
                .forEach(other -> text.add(roster.name(other.id()) + " has more recent data, up to revision "
                        + other.status().revision() + ", but cannot be used."));
        return text.toString();
    }
}
