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
     * Chooses the member that loses the least data. {@code --force-new-cluster} discards the entries that a member does
     * not know to be committed, so the commit index decides, and not the end of the log as in an election. Committed
     * entries are the same on all members: the highest index includes the others.
     */
    static Optional<SurvivingMember> of(ClusterMembers roster) {
        return roster.members().stream()
                .filter(member -> member.condition() == MemberState.Condition.LEADERLESS)
                .flatMap(member -> member.observation().stream()
                        // etcd cannot force a new cluster on a learner
                        .filter(seen ->
                                !member.info().learner() || seen.inspection().isPresent())
                        .map(seen -> new SurvivingMember(member, seen, loss(roster, member, seen))))
                .max(Comparator.<SurvivingMember>comparingLong(
                                each -> each.observation().status().committedIndex())
                        .thenComparing(each -> !each.member().info().learner())
                        .thenComparingLong(each -> each.observation().status().appliedIndex()));
    }

    private static String loss(ClusterMembers roster, MemberState member, Observation seen) {
        var status = seen.status();
        var text = new StringJoiner(" ")
                .add("It has all data up to revision " + status.revision() + " (log index " + status.committedIndex()
                        + ").")
                .add("A recovery loses any later writes, even acknowledged ones; only the data of "
                        + roster.names(roster.members().stream()
                                .filter(other -> other.observation().isEmpty())
                                .map(MemberState::id))
                        + " could show how many there are.");
        long uncommitted = seen.inspection().map(Inspection::lastIndex).orElse(0L) - status.committedIndex();
        if (uncommitted > 0) {
            text.add("The Raft log of " + member.name() + " continues to index "
                    + (status.committedIndex() + uncommitted)
                    + "; those entries are not known to be committed, and would be discarded.");
        }
        roster.observations().stream()
                .filter(other -> other.status().committedIndex() > status.committedIndex())
                .forEach(other -> text.add(roster.name(other.id()) + " has more recent data, up to revision "
                        + other.status().revision() + ", but cannot be used."));
        return text.toString();
    }
}
