// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.time.Duration;
import java.time.Instant;

/**
 * How far the clock of a member is ahead of the observer's. The round-trip time of the request makes that a range.
 *
 * @param least the lower bound; negative for a clock that is behind
 * @param most the upper bound
 */
public record ClockOffset(Duration least, Duration most) {
    /**
     * Returns the offset of a clock that was read during a request.
     *
     * @param reading the member's time, rounded down to the resolution
     * @param sent the observer's time before the request
     * @param answered the observer's time after it
     */
    public static ClockOffset of(Instant reading, Duration resolution, Instant sent, Instant answered) {
        return new ClockOffset(Duration.between(answered, reading), Duration.between(sent, reading.plus(resolution)));
    }
}
