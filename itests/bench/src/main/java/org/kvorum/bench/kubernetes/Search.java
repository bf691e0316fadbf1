// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.util.OptionalInt;

/**
 * The state of a search for the largest number of nodes: it doubles the number until one fails, and then narrows the
 * interval to a tenth of its lower end.
 *
 * @param held the largest number that has held, or 0
 * @param failed the smallest number that has failed, or 0
 */
public record Search(int first, int max, int held, int failed) {

    private static final double PRECISION = 1.1;

    /** Returns a search that begins with {@code first} nodes and tries at most {@code max}. */
    public static Search of(int first, int max) {
        return new Search(first, max, 0, 0);
    }

    /** Returns the number to try; empty at the end. */
    public OptionalInt next() {
        if (failed == 0) {
            return held == max ? OptionalInt.empty() : OptionalInt.of(Math.min(max, held == 0 ? first : 2 * held));
        }
        int between = held == 0 ? failed / 2 : (int) Math.sqrt((double) held * failed);
        return between == held || failed <= held * PRECISION ? OptionalInt.empty() : OptionalInt.of(between);
    }

    /** Returns the state after a try. */
    public Search after(int nodes, boolean holds) {
        return holds ? new Search(first, max, nodes, failed) : new Search(first, max, held, nodes);
    }
}
