// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Searches for sequences of operator actions after which self-repair has done harm. The oracle is the same sequence
 * without automation. At the end of each sequence, the operator {@linkplain OperatedCluster#undoMistakes undoes the
 * mistakes}. itests/README.md describes the actions and the checks.
 */
final class OperatorSearch implements Search {
    private static final List<String> MEMBERS = List.of("m1", "m2", "m3");
    private static final List<String> VERBS = List.of(
            "stop",
            "start",
            "snapshot",
            "earlier",
            "empty",
            "other",
            "original",
            "deny",
            "cut",
            "auto-repair",
            "replace-if-empty");
    private static final Set<String> DISKS = Set.of("earlier", "empty", "other", "original");
    private static final Set<String> POWER =
            Set.of("stop", "start", "earlier", "empty", "other", "original", "auto-repair");

    /** What Raft keeps after a rollback depends on who wins the elections, so the oracle must agree with all seeds. */
    private static final int ORACLE_SEEDS = 12;

    @Override
    public List<String> next(List<String> before) {
        if (before.isEmpty()) {
            return List.of("bootstrap kvorum", "bootstrap etcd");
        }
        var actions = new ArrayList<>(List.of("write few", "write many"));
        // m1 is the leader. The followers are symmetric until an action has named one.
        boolean symmetric = before.stream().noneMatch(action -> action.endsWith("m2"));
        for (var verb : VERBS) {
            var affected = MEMBERS.stream()
                    .filter(member -> hasEffect(verb, member, before))
                    .toList();
            affected.stream()
                    .filter(member -> !(symmetric && member.equals("m3")))
                    .forEach(member -> actions.add(verb + " " + member));
            if (1 < affected.size()) {
                actions.add(verb + " all");
            }
        }
        return actions;
    }

    private static boolean hasEffect(String verb, String member, List<String> before) {
        return switch (verb) {
            case "start" -> last(POWER, member, before).equals("stop");
            case "stop", "deny" -> !last(POWER, member, before).equals("stop");
            case "original" -> !last(DISKS, member, before).equals("original");
            default -> true;
        };
    }

    private static String last(Set<String> verbs, String member, List<String> before) {
        return before.stream()
                .filter(action -> action.endsWith(member) || action.endsWith("all"))
                .map(action -> action.substring(0, action.indexOf(' ')))
                .filter(verbs::contains)
                .reduce("original", (earlier, later) -> later);
    }

    @Override
    public boolean isValid(List<String> sequence) {
        return !sequence.isEmpty() && sequence.get(0).startsWith("bootstrap");
    }

    @Override
    public Optional<String> check(List<String> sequence) {
        // The original disks return in turn, or together.
        var together =
                Stream.concat(sequence.stream(), Stream.of("original all")).toList();
        return harm(sequence)
                .or(() -> next(sequence).contains("original all")
                        ? harm(together).map(text -> "after 'original all', " + text)
                        : Optional.empty());
    }

    private Optional<String> harm(List<String> sequence) {
        var cluster = run(sequence, 0, true);
        // The oracle runs only if its result matters.
        var lost = cluster.acknowledged();
        lost.removeAll(cluster.kept());
        for (int seed = 0; seed < ORACLE_SEEDS && !lost.isEmpty(); seed++) {
            lost.retainAll(run(sequence, seed, false).kept());
        }
        if (!lost.isEmpty()) {
            return Optional.of("acknowledged writes have left the data directories: " + lost);
        }
        if (cluster.hasMerged() && sequence.stream().noneMatch(action -> action.startsWith("auto-repair"))) {
            return Optional.of("two histories were merged");
        }
        // No action corrupts a file.
        boolean replaced = 0 < cluster.steps("proposePendingReplacement");
        if (0 < cluster.steps("quarantine") + cluster.steps("fetchStore")) {
            return Optional.of("intact files were replaced without an approval");
        }
        if (replaced && sequence.stream().noneMatch(action -> action.startsWith("replace-if-empty"))) {
            return Optional.of("a member was removed without an approval");
        }
        if (cluster.isAvailable()) {
            return cluster.recoversWithApprovals() || cluster.hasTwoHistories()
                    ? Optional.empty()
                    : Optional.of("approvals do not bring all members back");
        }
        // --replace-if-empty gives up the disk that was missing. Between two histories, only an operator chooses.
        boolean excused = replaced || cluster.hasTwoHistories();
        return !excused
                        && LongStream.range(0, ORACLE_SEEDS)
                                .allMatch(seed -> run(sequence, seed, false).isAvailable())
                ? Optional.of("the cluster is unavailable, but available without automation")
                : Optional.empty();
    }

    private static OperatedCluster run(List<String> sequence, long seed, boolean automation) {
        var cluster = new OperatedCluster(sequence.hashCode() + seed, automation);
        sequence.forEach(cluster::perform);
        cluster.undoMistakes();
        return cluster;
    }
}
