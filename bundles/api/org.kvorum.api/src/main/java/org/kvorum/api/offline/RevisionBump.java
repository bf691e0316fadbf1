// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.offline;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Chooses the revision at which a cluster continues after a recovery. Clients may have seen later revisions than the
 * recovered data has, also those of earlier recoveries. Watchers and fencing tokens need them never to be used again.
 */
public final class RevisionBump {
    /** More revisions than a recovery loses. etcd recommends this number. */
    public static final long MARGIN = 1_000_000_000;

    private RevisionBump() {}

    /**
     * Returns the amount that raises a revision to the time in microseconds. No cluster writes a million revisions per
     * second, so this is also above earlier recoveries of which the data has no trace. Until the year 2255, the result
     * is exact as a {@code double}. If the clock is behind the revision, the amount is {@link #MARGIN}.
     */
    public static long byClock(long revision, Instant now) {
        long micros = 1000 * ChronoUnit.MILLIS.between(Instant.EPOCH, now);
        return revision < micros ? micros - revision : MARGIN;
    }
}
