// SPDX-License-Identifier: Apache-2.0
package org.kvorum.checker;

import org.kvorum.checker.history.History;

/**
 * Decides whether a history is linearizable as one store with revisions. The package description explains the method.
 *
 * <p>At first, serializable reads, watches and revokes are used as evidence. If there is no valid order with them,
 * there may still be one without; then their own checkers report which of them was wrong.
 */
public final class LinearizabilityChecker {
    private static final long STEPS_MAX = 3_000_000;

    private final long stepsMax;

    /** Creates a checker that stops after 3 million candidates, which takes about ten seconds. */
    public LinearizabilityChecker() {
        this(STEPS_MAX);
    }

    /** Creates a checker that stops after this many candidates. */
    public LinearizabilityChecker(long stepsMax) {
        this.stepsMax = stepsMax;
    }

    /**
     * Returns the verdict. {@link Verdict.Linearizable} does not exclude a lease that ended too early:
     * {@link LeaseChecker} checks that.
     */
    public Verdict check(History history) {
        Verdict best = search(new Claims(history, true));
        if (best instanceof Verdict.Linearizable) {
            return best;
        }
        Verdict plain = search(new Claims(history, false));
        // Without the evidence, a search can only prove violations: an order that it finds may differ from the real
        // one.
        return best instanceof Verdict.NotLinearizable || plain instanceof Verdict.NotLinearizable ? plain : best;
    }

    private Verdict search(Claims claims) {
        Verdict strict = new GapSearch(claims, false, stepsMax).search();
        return strict instanceof Verdict.NotLinearizable ? new GapSearch(claims, true, stepsMax).search() : strict;
    }
}
