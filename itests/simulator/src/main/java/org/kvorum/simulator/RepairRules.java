// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.kvorum.simulator.Interception.wrap;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.member.Corruption.Part;

/**
 * Checks what the repair of a member does, against what really is the case. The main rule is <b>no harm</b>:
 *
 * <ul>
 *   <li>every committed entry on a disk is still on a disk after an action, outside the quarantine or reported;
 *   <li>no action takes away a vote that a quorum may need: an ID is removed only while a quorum runs without it, and
 *       never while its intact WAL is in place; a member with an intact WAL votes during the repair of its store.
 * </ul>
 */
final class RepairRules {
    private static final Set<String> CHANGES =
            Set.of("quarantine", "fetchStore", "proposePendingReplacement", "proposeLearner", "proposeStart");

    private RepairRules() {}

    /** Returns repairs that are checked. The check sees what a mutant inside of them does to the real member. */
    static MemberExtensionFactory checked(
            Run run, SimNetwork network, Machine machine, MemberExtensionFactory repairs) {
        return Interception.extensions(repairs, (method, arguments, call) -> {
            if (!method.equals("recover")) {
                return call.with(arguments);
            }
            var idle = (RecoveringMember) Objects.requireNonNull(arguments[0]);
            idle.corruption().ifPresent(corruption -> {
                run.trace.add(() -> machine.name() + " waits for a repair: " + corruption);
                machine.complain();
                if (!machine.isCorrupt()) {
                    run.violation("repair", machine.name() + " finds corruption where there is none: " + corruption);
                }
            });
            checkVoting(run, machine, idle);
            return call.with(checked(run, network, machine, idle));
        });
    }

    private static void checkVoting(Run run, Machine machine, RecoveringMember idle) {
        if (idle.corruption()
                .filter(corruption -> corruption.part() == Part.STORE)
                .isEmpty()) {
            return;
        }
        if (idle.term() != 0) {
            run.trace.count("votes without a store");
        } else if (!machine.disk().hasFailed()
                && !machine.environment().disk().isPowerOff()
                && WalCopy.of(machine.files())
                        .filter(wal -> wal.hasMembers() && 1 < wal.commit())
                        .isPresent()) {
            run.violation("no harm", machine.name() + " does not vote, although its WAL is intact");
        }
    }

    private static void checkNoHarm(Run run, Machine machine, String method, @Nullable Object[] arguments) {
        var own = WalCopy.of(machine.files()).orElse(null);
        if (own == null) {
            return;
        }
        if (method.equals("proposePendingReplacement")
                && Objects.equals(arguments[2], own.identity().memberId())) {
            run.violation("no harm", machine.name() + " removes its ID, although the WAL of that ID is in place");
        }
        boolean reported = method.equals("quarantine")
                ? Objects.equals(arguments[1], true)
                : machine.files().containsKey(Path.of("/data/member/kvorum/finding"));
        if ((method.equals("quarantine") || method.equals("installStore"))
                && !reported
                && run.machines.stream()
                        .filter(other -> other != machine)
                        .flatMap(other -> WalCopy.of(other.files()).stream())
                        .noneMatch(other -> other.covers(own))) {
            run.violation(
                    "no harm", machine.name() + " quarantines the only copy of entries up to index " + own.commit());
        }
    }

    private static RecoveringMember checked(Run run, SimNetwork network, Machine machine, RecoveringMember idle) {
        var name = machine.name();
        // The others must have run at some time during the wait: the member cannot know more than that.
        var seen = new HashSet<String>();
        var voters = new AtomicLong(run.scenario.get(Scenario.MEMBERS));
        return wrap(RecoveringMember.class, idle, (method, arguments, call) -> {
            for (var other : network.everybody()) {
                seen.add(other.machine());
                long listed = other.service().members().stream()
                        .filter(each -> !each.learner())
                        .count();
                // A member that is catching up has only the beginning of the list.
                voters.accumulateAndGet(Math.max(listed, run.scenario.get(Scenario.MEMBERS) / 2 + 1), Math::min);
            }
            if (method.equals("proposeStart")) {
                network.forgetVoteIfDecided(name);
            }
            if (CHANGES.contains(method) || method.equals("installStore")) {
                checkNoHarm(run, machine, method, arguments);
            }
            if (CHANGES.contains(method)) {
                if (machine.isForeign()) {
                    run.violation("no harm", name + " does " + method + " with the flags of another cluster");
                }
                run.trace.add(() -> name + " repairs itself: " + method + Arrays.toString(arguments));
                run.trace.count("repair: " + method);
                if (seen.size() <= voters.get() / 2) {
                    run.violation("repair", name + " does " + method + " although only " + seen + " run");
                }
            }
            return call.with(arguments);
        });
    }
}
