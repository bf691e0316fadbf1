// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.admin.diagnosis.ClockOffset;
import org.kvorum.admin.diagnosis.Measurements;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.api.env.CpuDelays.Cause;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.api.member.MemberHealth.Link;
import org.kvorum.api.member.MemberHealth.Quality;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.client.net.HttpGetResponse;

/**
 * The metrics of a member at one time. They need neither a user nor a quorum.
 *
 * @param clock by the header {@code Date}
 * @param certificateLeft by the handshake
 */
record Scrape(MetricsPage metrics, Optional<ClockOffset> clock, Optional<Duration> certificateLeft) {
    private static final String BUILD = "kvorum_build_info";
    private static final String LINK_FAULT = "kvorum_peer_link_fault";
    private static final String SYNCS = "etcd_disk_wal_fsync_duration_seconds";
    private static final String ROUND_TRIPS = "etcd_network_peer_round_trip_time_seconds";
    private static final double SLOWEST_SYNCS = 0.01;
    private static final double HALF = 0.5;

    /** A slow disk makes few syncs between two pages, but a single slow one is no evidence. */
    private static final int SYNCS_MIN = 2;

    /** With fewer, the slowest hundredth would be a single sync. */
    private static final int SYNCS_FOR_P99 = 200;

    private static final int ROUND_TRIPS_MIN = 5;

    static Scrape of(HttpGetResponse page, Instant sent, Instant answered) {
        return new Scrape(
                MetricsPage.parse(page.body()),
                page.date().map(date -> ClockOffset.of(date, Duration.ofSeconds(1), sent, answered)),
                page.certificateEnd().map(end -> Duration.between(page.date().orElse(answered), end)));
    }

    /** Returns the id of the member; 0 if the page is not that of a member. */
    long memberId() {
        return metrics.ids("etcd_server_id", "server_id").stream().findFirst().orElse(0L);
    }

    String version() {
        return metrics.active("etcd_server_version", "server_version")
                .findFirst()
                .orElse("");
    }

    String build() {
        return Observation.buildOf(metrics.active(BUILD, "version")
                .findFirst()
                .map(version -> new KvorumBuild(
                        version, metrics.active(BUILD, "commit").findFirst().orElse(""))));
    }

    /** Returns the part of the status that the metrics have. */
    MemberStatus status() {
        long leader = metrics.number("etcd_server_has_leader") == 0 ? 0 : Observation.UNNAMED_LEADER;
        return new MemberStatus(
                memberId(),
                0,
                0,
                metrics.number("etcd_server_is_leader") == 0 ? leader : memberId(),
                metrics.number("etcd_server_is_learner") != 0,
                metrics.number("etcd_server_proposals_committed_total"),
                metrics.number("etcd_server_proposals_applied_total"),
                metrics.number("etcd_debugging_mvcc_current_revision"),
                "",
                "",
                metrics.number("etcd_mvcc_db_total_size_in_bytes"),
                metrics.number("etcd_mvcc_db_total_size_in_use_in_bytes"),
                metrics.number("etcd_server_quota_backend_bytes"),
                List.of(),
                MemberStatus.DEFAULT_PRIORITY);
    }

    /** Returns the members, of which the metrics have only the ids. */
    List<MemberInfo> members() {
        return metrics.ids("etcd_network_known_peers", "Remote").stream()
                .map(id -> new MemberInfo(id, "", List.of(), List.of(), false))
                .toList();
    }

    /** Returns the current values. Kvorum reports them; for etcd, they come from the change since an earlier scrape. */
    Measurements measurements(Optional<Scrape> earlier) {
        var recentSync = metrics.seconds("kvorum_disk_wal_recent_fsync_seconds", Map.of());
        var roundTrips = new HashMap<Long, Duration>();
        for (long id : metrics.ids(ROUND_TRIPS + "_count", "To")) {
            var peer = Map.of("To", Long.toHexString(id));
            var time = recentSync.isPresent()
                    ? metrics.seconds("kvorum_network_peer_recent_round_trip_seconds", peer)
                    : metrics.exceeded(ROUND_TRIPS, peer, HALF, ROUND_TRIPS_MIN);
            time.ifPresent(known -> roundTrips.put(id, known));
        }
        var ratios = metrics.by("kvorum_cpu_recent_delay_ratio", "cause");
        var cpuDelays = Stream.of(Cause.values())
                .filter(cause -> ratios.containsKey(cause.label()))
                .collect(Collectors.toMap(cause -> cause, cause -> ratios.getOrDefault(cause.label(), 0.0)));
        var certificates = new HashMap<String, Duration>();
        metrics.by("kvorum_tls_certificate_expiry_seconds", "endpoint")
                .forEach((port, seconds) -> certificates.put(port, Duration.ofSeconds(seconds.longValue())));
        certificateLeft.ifPresent(
                left -> certificates.merge("client", left, BinaryOperator.minBy(Duration::compareTo)));
        return new Measurements(
                recentSync.or(() -> earlier.flatMap(this::syncTimeSince)),
                roundTrips,
                recentSync.isPresent(),
                cpuDelays,
                Set.copyOf(metrics.ids("etcd_network_active_peers", "Remote")),
                Set.copyOf(metrics.ids("kvorum_network_peer_url_failing", "To")),
                faultyLinks(),
                certificates,
                metrics.number("kvorum_watch_bundle_missing") != 0);
    }

    private Map<Long, Link> faultyLinks() {
        var faults = metrics.by(LINK_FAULT, "To");
        var qualities = Map.of(1.0, Quality.LOSSY, 2.0, Quality.DOWN, 3.0, Quality.DROPS_LARGE);
        var links = new HashMap<Long, Link>();
        for (long id : metrics.ids(LINK_FAULT, "To")) {
            var fault = faults.getOrDefault(Long.toHexString(id), 0.0);
            links.put(id, new Link(qualities.getOrDefault(fault, Quality.UNKNOWN), 0));
        }
        return links;
    }

    private Optional<Duration> syncTimeSince(Scrape earlier) {
        var recent = metrics.since(earlier.metrics);
        return recent.exceeded(SYNCS, Map.of(), SLOWEST_SYNCS, SYNCS_FOR_P99)
                .or(() -> recent.exceeded(SYNCS, Map.of(), HALF, SYNCS_MIN));
    }
}
