// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kvorum.api.env.CpuDelays;
import org.kvorum.api.member.MemberHealth;

/**
 * The values from the metrics of a member.
 *
 * @param syncTime the current WAL fsync latency; empty if there were too few samples
 * @param roundTrips the round-trip time to each peer, by id
 * @param roundTripsCurrent false if they are the medians since the member's start, which is all that etcd reports
 * @param cpuDelays the share of the last seconds in which it could not run, from 0 to 1; empty for etcd
 * @param connected the members to which it has a connection
 * @param failingUrls the connected members whose peer URL does not respond to it; empty for etcd
 * @param faultyLinks its faulty links, by the id of the peer; empty for etcd
 * @param certificates the time until its certificates expire, by port: {@code client} or {@code peer}
 * @param lacksWatches whether its bundle for watches is not active
 */
public record Measurements(
        Optional<Duration> syncTime,
        Map<Long, Duration> roundTrips,
        boolean roundTripsCurrent,
        Map<CpuDelays.Cause, Double> cpuDelays,
        Set<Long> connected,
        Set<Long> failingUrls,
        Map<Long, MemberHealth.Link> faultyLinks,
        Map<String, Duration> certificates,
        boolean lacksWatches) {
    /** Copies the collections. */
    public Measurements {
        roundTrips = Map.copyOf(roundTrips);
        cpuDelays = Map.copyOf(cpuDelays);
        connected = Set.copyOf(connected);
        failingUrls = Set.copyOf(failingUrls);
        faultyLinks = Map.copyOf(faultyLinks);
        certificates = Collections.unmodifiableMap(new TreeMap<>(certificates));
    }
}
