// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.kvorum.simulator.Interception.wrap;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.api.repair.IdleMember;
import org.kvorum.api.repair.Repair;
import org.kvorum.api.repair.RepairFactory;

/** Checks what the repair of a member does, against what really is the case. */
final class RepairRules {
    private static final Set<String> CHANGES =
            Set.of("setAside", "fetchStore", "proposeVacancy", "proposeLearner", "proposeStart");

    private RepairRules() {}

    /** Returns repairs that are checked. The check sees what a mutant inside of them does to the real member. */
    static RepairFactory checked(Run run, SimNetwork network, Machine machine, RepairFactory repairs) {
        return (settings, environment, memberships, metrics) -> wrap(
                Repair.class, repairs.open(settings, environment, memberships, metrics), (method, arguments, call) -> {
                    if (!method.equals("recover")) {
                        return call.with(arguments);
                    }
                    var idle = (IdleMember) Objects.requireNonNull(arguments[0]);
                    idle.damage().ifPresent(damage -> {
                        run.trace.add(() -> machine.name() + " waits for a repair: " + damage);
                        machine.complain();
                        if (!machine.isDamaged()) {
                            run.violation("repair", machine.name() + " finds damage where there is none: " + damage);
                        }
                    });
                    return call.with(checked(run, network, machine.name(), idle));
                });
    }

    private static IdleMember checked(Run run, SimNetwork network, String name, IdleMember idle) {
        // The others must have run at some time during the wait: the member cannot know more than that.
        var seen = new HashSet<String>();
        var voters = new AtomicLong(run.scenario.get(Scenario.MEMBERS));
        return wrap(IdleMember.class, idle, (method, arguments, call) -> {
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
            if (CHANGES.contains(method)) {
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
