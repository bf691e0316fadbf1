// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.List;
import java.util.SplittableRandom;

/** The part of a long search that a build runs. With {@code -Dkvorum.cases.every=1}, it runs all cases. */
final class Sample {
    /** One in so many cases runs. */
    static final int EVERY = Integer.getInteger("kvorum.cases.every", 4);

    private Sample() {}

    /** Draws the same sequences in every build. */
    static boolean has(List<String> sequence) {
        return has(sequence, 1);
    }

    /** Draws fewer by a factor, for a search that only {@code simulate} completes. */
    static boolean has(List<String> sequence, int factor) {
        return new SplittableRandom(sequence.hashCode()).nextInt(EVERY * factor) == 0;
    }
}
