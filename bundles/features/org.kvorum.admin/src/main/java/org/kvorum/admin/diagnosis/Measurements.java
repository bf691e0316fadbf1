// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The values from the metrics of a member.
 *
 * @param syncTime the p99 WAL fsync latency; empty if there were too few samples
 * @param roundTrips the median round-trip time to each peer, by id
 * @param connected the members to which it has a connection
 * @param certificates the time until its certificates expire, by port: {@code client} or {@code peer}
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
