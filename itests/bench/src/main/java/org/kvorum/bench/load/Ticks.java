// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

/** The only place that reads the clock. */
public final class Ticks {

    private Ticks() {}

    /** Returns nanoseconds since an arbitrary fixed time. */
    public static long nanos() {
        return System.nanoTime();
    }
}
