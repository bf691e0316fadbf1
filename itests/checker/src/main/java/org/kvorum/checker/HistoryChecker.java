// SPDX-License-Identifier: Apache-2.0
package org.kvorum.checker;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.checker.history.History;

/** Runs all checkers over a history. */
public final class HistoryChecker {
    private static final String UNDECIDED = "undecided after ";

    private final LinearizabilityChecker linearizability;
    private final LeaseChecker leases;

    /** Uses the default limits. */
    public HistoryChecker() {
        this(new LinearizabilityChecker(), new LeaseChecker());
    }

    /** Uses the given checkers. */
    public HistoryChecker(LinearizabilityChecker linearizability, LeaseChecker leases) {
        this.linearizability = linearizability;
        this.leases = leases;
    }

    /** Returns whether a result of {@link #check} says only that the search for an order was stopped. */
    public static boolean isUndecided(Violation violation) {
        return violation.message().startsWith(UNDECIDED);
    }

    /**
     * Returns all violations; the list is empty if the history is correct.
     *
     * @param ends the members' states after the last operation; may be empty
     */
    public List<Violation> check(History history, List<FinalState> ends) {
        Verdict verdict = linearizability.check(history);
        if (verdict instanceof Verdict.NotLinearizable not) {
            var violations = new ArrayList<Violation>();
            violations.add(not.violation());
            violations.addAll(new WatchChecker().check(history, null));
            return violations;
        }
        if (verdict instanceof Verdict.Undecided undecided) {
            // An undecided search counts as a failure: the test must be made smaller.
            var violations = new ArrayList<Violation>();
            violations.add(Violation.of(
                    "linearizability",
                    undecided.farthest().revision(),
                    UNDECIDED + undecided.candidates() + " candidates; the best attempt ended with: "
                            + undecided.farthest().message()));
            violations.addAll(new WatchChecker().check(history, null));
            return violations;
        }
        RevisionLog log = ((Verdict.Linearizable) verdict).log();
        var violations = new ArrayList<Violation>();
        violations.addAll(new SerializableReadChecker().check(history, log));
        violations.addAll(new WatchChecker().check(history, log));
        violations.addAll(leases.check(history, log));
        for (FinalState end : ends) {
            violations.addAll(new DurabilityChecker(linearizability).check(history, log, end));
        }
        return violations;
    }
}
