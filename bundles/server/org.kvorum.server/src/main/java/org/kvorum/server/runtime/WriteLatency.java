// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.time.Duration;

/**
 * How long a member takes to write entries to its log, and to apply them.
 *
 * @param delay the time for the latest entries, in the slower of the two steps; zero if there were none for a while
 * @param slowFor how long all entries have been slow in one step, that is, have taken a tenth of a second or more
 */
public record WriteLatency(Duration delay, Duration slowFor) {
    /** Returns the latency of a member with this step and another one. */
    public WriteLatency and(WriteLatency other) {
        return new WriteLatency(
                delay.compareTo(other.delay) < 0 ? other.delay : delay,
                slowFor.compareTo(other.slowFor) < 0 ? other.slowFor : slowFor);
    }
}
