// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.diagnosis;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The facts in the metrics of a member.
 *
 * @param syncTime the time that the slowest hundredth of the syncs of its log exceeds; empty if there were too few
 * @param roundTrips the time that half of the round trips to a member exceed, by id
 * @param connected the members to which it has a connection
 * @param certificates the time that its certificates have left, by port: {@code client} or {@code peer}
 */
public record Measurements(
        Optional<Duration> syncTime,
        Map<Long, Duration> roundTrips,
        Set<Long> connected,
        Map<String, Duration> certificates) {
    /** Copies the collections. */
    public Measurements {
        roundTrips = Map.copyOf(roundTrips);
        connected = Set.copyOf(connected);
        certificates = Collections.unmodifiableMap(new TreeMap<>(certificates));
    }
}
