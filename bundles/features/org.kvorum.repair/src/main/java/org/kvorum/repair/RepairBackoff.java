// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.time.Instant;
import org.kvorum.concurrent.Backoff;

/**
 * The repairs of one member in quick succession. From the fourth on, each waits twice as long as the one before, so
 * that a bad disk causes an alert and not a loop.
 *
 * @param last the time of the last one
 */
record RepairBackoff(int repairs, Instant last) {
    static final RepairBackoff NONE = new RepairBackoff(0, Instant.EPOCH);

    /** After this time without a repair, the count begins again. */
    private static final Duration CALM = Duration.ofHours(6);

    private static final int AT_ONCE = 3;
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(15), Duration.ofHours(1));

    /** Returns the state with one more repair. */
    RepairBackoff plus(Instant now) {
        return new RepairBackoff(isOver(now) ? 1 : repairs + 1, now);
    }

    private boolean isOver(Instant now) {
        return CALM.toSeconds() < Math.abs(now.getEpochSecond() - last.getEpochSecond());
    }

    /** Returns the time from the last repair to the next. */
    Duration pause() {
        return repairs < AT_ONCE ? Duration.ZERO : BACKOFF.delay(repairs - AT_ONCE);
    }

    /** Returns whether the next repair must wait. {@code waited} ends the backoff also if the clock was set back. */
    boolean holdsBack(Instant now, Duration waited) {
        return !isOver(now) && now.isBefore(last.plus(pause())) && waited.compareTo(pause()) < 0;
    }
}
