// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Marks a member that {@code --auto-repair} has added. It is stored with the member in the replicated member list, in a
 * field that etcd ignores.
 *
 * @param voter whether the learner promotes itself when it has caught up
 * @param repairs the number of consecutive repairs that have led to this member
 * @param time the time of the last one, in whole seconds
 */
public record Replacement(boolean voter, int repairs, Instant time) {
    public Replacement {
        time = time.truncatedTo(ChronoUnit.SECONDS);
    }
}
