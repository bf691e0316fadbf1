// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.time.Instant;

/**
 * A position in the history of a cluster.
 *
 * @param index the last log entry before it
 * @param revision the revision after that entry; 0 if that is not known
 * @param time the time of that entry, to the millisecond; see {@link RecoveryTarget.Time}
 */
public record Position(long index, long revision, Instant time) {
    /** Returns the revision and the time, for humans. */
    public String text() {
        return (revision == 0 ? "log index " + index : "revision " + revision) + " at " + time;
    }
}
