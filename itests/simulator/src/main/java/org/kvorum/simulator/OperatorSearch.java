// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Searches for sequences of operator actions after which startup or self-repair has done harm. Some invariants hold
 * with any flags. For the others, the oracle is the same sequence without automation. A sequence has either mistakes,
 * which the operator {@linkplain OperatedCluster#undoMistakes undoes} at the end, or a deliberate recovery.
 *
 * <p>{@link Operator} lists the actions. The checks are:
 *
 * <ul>
 *   <li>After each action, a running and connected quorum with intact disks
 *       {@linkplain OperatedCluster#checkIntactQuorum serves its data}.
 *   <li>No second cluster acknowledges writes from 5 s after the real one can reach it. It acknowledges none if it
 *       starts with a new log beside the real leader, or after its member has exited once.
 *   <li>An emptied member does not vote while a reachable peer knows it, unless it lists only itself and has no flag.
 *   <li>With {@code --auto-repair} on all members, no WAL has had entries of two histories, unless a snapshot had
 *       replaced the entries that differ.
 *   <li>No write is lost that the oracle keeps, or that preceded the wrong disks of a single member.
 *   <li>Nothing is quarantined, and no member is removed, except with {@code --replace-if-empty}.
 *   <li>The cluster is available if the oracle's is, or if a quorum has kept its disks.
 *   <li>If that flag has replaced a member or the disks have two histories, it may first need approvals.
 *   <li>The operator has to delete findings only with {@code --auto-repair}, if a majority had wrong disks and the logs
 *       do not overlap.
 *   <li>After a deliberate recovery, the cluster keeps serving beside one leftover member.
 * </ul>
 */
public final class OperatorSearch implements Search {
    private static final List<String> MEMBERS = List.of("m1", "m2", "m3");
    private static final List<String> VERBS = List.of(
            "stop",
            "start",
            "snapshot",
            "earlier",
            "empty",
            "other",
            "restored",
            "original",
            "deny",
            "cut",
            "late",
            "auto-repair",
            "replace-if-empty");
    private static final Set<String> DISKS = Set.of("earlier", "empty", "other", "restored", "original");
    private static final Set<String> POWER =
            Set.of("stop", "start", "restart", "earlier", "empty", "other", "restored", "original", "auto-repair");

    /** The seconds between two starts: none, below and above the election timeout, and above all request timeouts. */
    private static final List<String> GAPS = List.of("0", "0.3", "3", "10");

    /** etcd serves after each of these. Where the cluster ID is reused, it may also merge the two histories. */
    private static final List<String> RECOVERIES = List.of(
            "force m1",
            "force m2",
            "restore m1",
            "restore m2 new-token",
            "restore m1 beside-quorum new-token",
            "restore m1+m2 all-listed new-token",
            "restore all",
            "rebuild m1",
            "rebuild m1 new-token",
            "rebuild m2+m3",
            "rebuild m1+m2 new-token",
            "rebuild all",
            "replace m1",
            "replace m3");

    private static final String RECOVERY = "(force|restore|rebuild|replace) .*";
    private static final String HARMLESS = "(bootstrap|lead|write|wait|stop|start|restart|cut|late) .*";

    /** What Raft keeps after a rollback depends on who wins the elections, so the oracle must agree with all seeds. */
    private static final int ORACLE_SEEDS = 12;

    /** Returns an endless stream of random sequences, for another {@link Operator}. */
    public static Stream<List<String>> sequences(long firstSeed, int length) {
        return new OperatorSearch().random(firstSeed, length);
    }

    /** Each action that starts several hosts gets one of the 96 orders, which depends on the earlier actions. */
    @Override
    public List<String> next(List<String> before) {
        var dice = new Dice(before.hashCode(), "orders");
        return actions(before).stream()
                .map(action -> startsSeveral(action) ? action + " " + order(dice) : action)
                .toList();
    }

    private static boolean startsSeveral(String action) {
        return action.matches("(?!stop|snapshot|deny|cut|late|replace|grow)\\S+ (all|m.\\+m.).*|.* reboot");
    }

    private static String order(Dice dice) {
        var waiting = new ArrayList<>(MEMBERS);
        var steps = new ArrayList<String>();
        while (1 < waiting.size()) {
            var member = dice.oneOf(waiting);
            waiting.remove(member);
            steps.addAll(List.of(member, dice.oneOf(GAPS)));
        }
        return String.join("/", steps) + "/" + waiting.get(0);
    }

    private static List<String> actions(List<String> before) {
        if (before.isEmpty()) {
            return Stream.of("kvorum", "etcd", "grown", "migrated", "restored")
                    .flatMap(origin -> Stream.of("bootstrap " + origin, "bootstrap " + origin + " manual"))
                    .filter(action -> !action.equals("bootstrap etcd manual"))
                    .toList();
        }
        var actions = new ArrayList<>(List.of("write few", "write many", "write compacted", "wait 70"));
        var recovery =
                before.stream().filter(action -> action.matches(RECOVERY)).findFirst();
        if (recovery.isPresent()) {
            var members = object(recovery.get());
            actions.addAll(List.of("restart " + members, "cut " + members, "late " + members));
            if (recovery.get().startsWith("replace")) {
                actions.add("earlier " + members);
            } else if (recovery.get().matches("(?!.*all-listed).*new-token.*") && !before.contains("grow all")) {
                actions.add("grow all");
            }
            return List.copyOf(actions);
        }
        if (before.stream().allMatch(action -> action.matches(HARMLESS))) {
            actions.addAll(RECOVERIES);
            if (before.get(0).equals("bootstrap grown")) {
                // With unchanged flags this is 'stop m2,empty m1', in which a member with --auto-repair must wait.
                actions.remove("rebuild m1");
            }
        }
        if (before.size() == 1) {
            actions.add("lead m2");
        }
        actions.add("restart all");
        // m1 is the leader. The followers are symmetric until an action has named one, unless their flags differ.
        boolean symmetric =
                !before.get(0).contains("grown") && before.stream().noneMatch(action -> action.contains("m2"));
        for (var verb : VERBS) {
            var affected = MEMBERS.stream()
                    .filter(member -> hasEffect(verb, member, before))
                    .toList();
            affected.stream()
                    .filter(member -> !(symmetric && member.equals("m3")))
                    .forEach(member -> {
                        actions.add(verb + " " + member);
                        if (DISKS.contains(verb)) {
                            actions.add(verb + " " + member + " reboot");
                        }
                    });
            if (1 < affected.size()) {
                actions.add(verb + " all");
            }
        }
        return List.copyOf(actions);
    }

    private static boolean hasEffect(String verb, String member, List<String> before) {
        return switch (verb) {
            case "start" -> last(POWER, member, before).equals("stop");
            case "stop", "deny" -> !last(POWER, member, before).equals("stop");
            case "original" -> !last(DISKS, member, before).equals("original");
            case "auto-repair", "replace-if-empty" -> !isManual(before);
            default -> true;
        };
    }

    private static boolean isManual(List<String> sequence) {
        return sequence.get(0).endsWith("manual");
    }

    private static String last(Set<String> verbs, String member, List<String> before) {
        return before.stream()
                .filter(action -> List.of(member, "all").contains(object(action))
                        || (verbs.equals(POWER) && action.contains("reboot")))
                .map(action -> action.substring(0, action.indexOf(' ')))
                .filter(verbs::contains)
                .reduce("original", (earlier, later) -> later);
    }

    private static boolean has(List<String> sequence, String verb) {
        return sequence.stream().anyMatch(action -> action.startsWith(verb + " "));
    }

    private static String object(String action) {
        return action.split(" ", -1)[1];
    }

    @Override
    public boolean isValid(List<String> sequence) {
        return !sequence.isEmpty()
                && sequence.get(0).startsWith("bootstrap")
                && (!sequence.contains("grow all") || isRecovery(sequence));
    }

    private static boolean isRecovery(List<String> sequence) {
        return sequence.stream().anyMatch(action -> action.matches(RECOVERY));
    }

    @Override
    public Optional<String> check(List<String> sequence) {
        if (isRecovery(sequence)) {
            var cluster = new OperatedCluster(sequence.hashCode(), true);
            sequence.forEach(cluster::perform);
            cluster.checkRecovery();
            return cluster.violation();
        }
        // The original disks return in turn, or together.
        var together =
                Stream.concat(sequence.stream(), Stream.of("original all")).toList();
        return harm(sequence)
                .or(() -> actions(sequence).contains("original all")
                        ? harm(together).map(text -> "after 'original all', " + text)
                        : Optional.empty());
    }

    private Optional<String> harm(List<String> sequence) {
        var cluster = run(sequence, 0, true);
        if (cluster.violation().isPresent()) {
            return cluster.violation();
        }
        var kept = cluster.kept();
        if (cluster.quorumHasKeptItsDisks() && !kept.containsAll(cluster.beforeWrongDisks())) {
            return Optional.of("wrong disks of one member have destroyed earlier writes");
        }
        // The oracle runs only if its result matters.
        var lost = cluster.acknowledged();
        lost.removeIf(key -> isManual(sequence) || kept.contains(key));
        for (int seed = 0; seed < ORACLE_SEEDS && !lost.isEmpty(); seed++) {
            lost.retainAll(run(sequence, seed, false).kept());
        }
        if (!lost.isEmpty()) {
            return Optional.of("acknowledged writes have left the data directories: " + lost);
        }
        if (cluster.hasMergedComparableLogs()) {
            return Optional.of("two histories were merged");
        }
        // Only a restore corrupts a store: with the same IDs, its member applies the entries of the snapshot again.
        boolean replaced = 0 < cluster.steps("proposePendingReplacement");
        if (!has(sequence, "restored") && 0 < cluster.steps("quarantine") + cluster.steps("fetchStore")) {
            return Optional.of("intact files were replaced without an approval");
        }
        if (replaced && !has(sequence, "replace-if-empty")) {
            return Optional.of("a member was removed without an approval");
        }
        if (cluster.isAvailable()) {
            return isManual(sequence)
                            || cluster.recoversWithApprovals()
                            || cluster.hasTwoHistories()
                            || cluster.hadTwoLeadersInOneTerm()
                            || cluster.hasLogBeyondTheLeader()
                    ? Optional.empty()
                    : Optional.of("approvals do not bring all members back");
        }
        if (isManual(sequence) && cluster.resumesWithoutFindings()) {
            return Optional.of("the cluster is unavailable until the findings are deleted, which etcd does not have");
        }
        // --replace-if-empty gives up the disk that was missing. Between two histories, only an operator chooses.
        boolean excused = replaced || cluster.hasTwoHistories();
        if (!excused && cluster.quorumHasKeptItsDisks()) {
            return Optional.of("the cluster is unavailable, although a quorum has kept its disks");
        }
        return !excused
                        && !isManual(sequence)
                        && LongStream.range(0, ORACLE_SEEDS)
                                .allMatch(seed -> run(sequence, seed, false).isAvailable())
                        && !cluster.resumesWithoutAnOverlap()
                ? Optional.of("the cluster is unavailable, but available without automation")
                : Optional.empty();
    }

    static OperatedCluster run(List<String> sequence, long seed, boolean automation) {
        var cluster = new OperatedCluster(sequence.hashCode() + seed, automation);
        for (int i = 0; i < sequence.size(); i++) {
            cluster.perform(sequence.get(i));
            // An earlier write would hide the cases in which nothing is written between two actions.
            cluster.checkIntactQuorum(i == sequence.size() - 1);
        }
        cluster.undoMistakes(!isManual(sequence), order(new Dice(sequence.hashCode(), "last order")));
        return cluster;
    }
}
