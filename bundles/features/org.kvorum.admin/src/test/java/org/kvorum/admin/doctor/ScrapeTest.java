// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.admin.diagnosis.ClockOffset;
import org.kvorum.admin.diagnosis.Measurements;
import org.kvorum.api.env.CpuDelays.Cause;
import org.kvorum.api.member.MemberHealth.Link;
import org.kvorum.api.member.MemberHealth.Quality;
import org.kvorum.client.net.HttpGetResponse;

final class ScrapeTest {
    private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");

    private static Scrape of(String body) {
        return Scrape.of(HttpGetResponse.of(body), NOON, NOON);
    }

    private static Scrape syncs(int fast, int slow) {
        return of("""
                etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 0
                etcd_disk_wal_fsync_duration_seconds_bucket{le="0.128"} %d
                etcd_disk_wal_fsync_duration_seconds_bucket{le="0.256"} %2$d
                etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} %2$d
                etcd_disk_wal_fsync_duration_seconds_count %2$d
                """.formatted(fast, fast + slow));
    }

    @ParameterizedTest
    @CsvSource({
        // fast and slow syncs at the first scrape, and at the second; the result in ms
        "     9,   1,      9,   1,  -1", // too few
        "  1000,   9,   1000,   9,  -1",
        "  1000, 500,   1000, 500,  -1", // slow only earlier, and idle now
        "  1000,   0,   1050,   1,   1", // an outlier
        "  1000,   0,   1300,   4, 128",
        "100000,   0, 100000,   2, 128", // so slow that there are few
        "100000,   0, 100000,   5, 128", // slow only lately
        "  1000, 500,   1050, 500,   1", // slow only earlier
    })
    void onlyRecentSyncsCount(int fastBefore, int slowBefore, int fast, int slow, long millis) {
        var measured = syncs(fast, slow).measurements(Optional.of(syncs(fastBefore, slowBefore)));

        assertThat(measured.syncTime().map(Duration::toMillis).orElse(-1L)).isEqualTo(millis);
    }

    @Test
    void readsPeersAndCertificates() {
        var measured = of("""
                # HELP etcd_network_active_peers The current number of active peer connections.
                etcd_network_active_peers{Local="1",Remote="fa00000000000002"} 1
                etcd_network_active_peers{Local="1",Remote="3"} 0
                etcd_network_peer_round_trip_time_seconds_bucket{To="3",le="0.1024"} 4
                etcd_network_peer_round_trip_time_seconds_bucket{To="3",le="0.2048"} 6
                etcd_network_peer_round_trip_time_seconds_count{To="3"} 10
                etcd_network_peer_round_trip_time_seconds_bucket{To="4",le="0.2048"} 0
                etcd_network_peer_round_trip_time_seconds_count{To="4"} 1
                kvorum_tls_certificate_expiry_seconds{endpoint="peer"} 8.64e+04
                kvorum_peer_link_fault{To="3"} 3
                kvorum_peer_link_fault{To="4"} 0
                etcd_other NaN
                """).measurements(Optional.empty());

        assertThat(measured)
                .isEqualTo(new Measurements(
                        Optional.empty(),
                        Map.of(3L, Duration.ofNanos(102_400_000)),
                        false,
                        Map.of(),
                        Set.of(0xfa00000000000002L),
                        Set.of(),
                        Map.of(3L, new Link(Quality.DROPS_LARGE, 0)),
                        Map.of("peer", Duration.ofDays(1)),
                        false));
    }

    @Test
    void prefersTheCurrentValuesOfKvorumToTheHistograms() {
        var measured = of("""
                etcd_network_peer_round_trip_time_seconds_bucket{To="3",le="0.2048"} 0
                etcd_network_peer_round_trip_time_seconds_count{To="3"} 10
                etcd_network_peer_round_trip_time_seconds_count{To="4"} 10
                kvorum_network_peer_recent_round_trip_seconds{To="3"} 0.002
                kvorum_network_peer_recent_round_trip_seconds{To="4"} NaN
                kvorum_disk_wal_recent_fsync_seconds 0.004
                kvorum_cpu_recent_delay_ratio{cause="gc"} 0.5
                """).measurements(Optional.empty());

        assertThat(measured.syncTime()).contains(Duration.ofMillis(4));
        assertThat(measured.roundTrips()).isEqualTo(Map.of(3L, Duration.ofMillis(2)));
        assertThat(measured.cpuDelays()).isEqualTo(Map.of(Cause.GC, 0.5));
    }

    @Test
    void theHeadOfThePageTellsTheClockAndTheCertificate() {
        var page = new HttpGetResponse("", Optional.of(NOON.plusSeconds(60)), Optional.of(NOON.plusSeconds(100)));
        var scrape = Scrape.of(page, NOON, NOON.plusSeconds(2));

        assertThat(scrape.clock()).contains(new ClockOffset(Duration.ofSeconds(58), Duration.ofSeconds(61)));
        assertThat(scrape.measurements(Optional.empty()).certificates())
                .isEqualTo(Map.of("client", Duration.ofSeconds(40)));
    }
}
