// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import java.util.HashMap;
import java.util.Map;
import org.kvorum.api.telemetry.Metrics;

/** The metrics of the traffic between members, under etcd's names. */
public final class Traffic {
    private final String local;
    private final Map<Long, Metrics.Counter.CounterSeries> sentTo = new HashMap<>();
    private final Map<Long, Metrics.Counter.CounterSeries> receivedFrom = new HashMap<>();
    private final Metrics.Gauge active;
    private final Metrics.Counter disconnected;
    private final Metrics.Counter sentBytes;
    private final Metrics.Counter receivedBytes;
    private final Metrics.Counter sentFailures;
    private final Metrics.Counter receivedFailures;
    private final Metrics.Histogram roundTrip;
    private final Metrics.Gauge recentRoundTrip;
    private final Metrics.Gauge urlFailing;
    private final SnapshotTraffic sent;
    private final SnapshotTraffic received;

    /** Creates the metrics, or uses the existing ones. */
    public Traffic(Metrics metrics, long localId) {
        local = Long.toHexString(localId);
        active = metrics.gauge("etcd_network_active_peers", "1 for each peer that is connected.", "Local", "Remote");
        disconnected = metrics.counter(
                "etcd_network_disconnected_peers_total", "Lost connections to a peer.", "Local", "Remote");
        sentBytes = metrics.counter("etcd_network_peer_sent_bytes_total", "Bytes sent to a peer.", "To");
        receivedBytes =
                metrics.counter("etcd_network_peer_received_bytes_total", "Bytes received from a peer.", "From");
        sentFailures =
                metrics.counter("etcd_network_peer_sent_failures_total", "Failures to send a message to a peer.", "To");
        receivedFailures = metrics.counter(
                "etcd_network_peer_received_failures_total", "Failures to receive a message from a peer.", "From");
        roundTrip = metrics.histogram(
                "etcd_network_peer_round_trip_time_seconds", "Round-trip time to a peer.", 0.0001, 2, 16, "To");
        recentRoundTrip = metrics.gauge(
                "kvorum_network_peer_recent_round_trip_seconds",
                "The shortest round-trip time of the last three probes of a peer; NaN unless all have succeeded.",
                "To");
        urlFailing = metrics.gauge(
                "kvorum_network_peer_url_failing",
                "1 if a peer is connected, but the last two probes of its peer URL have failed.",
                "To");
        sent = new SnapshotTraffic(
                metrics.gauge(
                        "etcd_network_snapshot_send_inflights_total", "Snapshots that are being sent to a peer.", "To"),
                metrics.counter("etcd_network_snapshot_send_success", "Snapshots sent to a peer.", "To"),
                metrics.counter("etcd_network_snapshot_send_failures", "Failures to send a snapshot to a peer.", "To"),
                metrics.histogram(
                        "etcd_network_snapshot_send_total_duration_seconds",
                        "Time to send a snapshot to a peer.",
                        0.1,
                        2,
                        10,
                        "To"));
        received = new SnapshotTraffic(
                metrics.gauge(
                        "etcd_network_snapshot_receive_inflights_total",
                        "Snapshots that are being received from a peer.",
                        "From"),
                metrics.counter("etcd_network_snapshot_receive_success", "Snapshots received from a peer.", "From"),
                metrics.counter(
                        "etcd_network_snapshot_receive_failures",
                        "Failures to receive a snapshot from a peer.",
                        "From"),
                metrics.histogram(
                        "etcd_network_snapshot_receive_total_duration_seconds",
                        "Time to receive a snapshot from a peer.",
                        0.1,
                        2,
                        10,
                        "From"));
    }

    /** Snapshots in one direction. */
    public static final class SnapshotTraffic {
        private final Metrics.Gauge inflights;
        private final Metrics.Counter successes;
        private final Metrics.Counter failures;
        private final Metrics.Histogram duration;

        private SnapshotTraffic(
                Metrics.Gauge inflights,
                Metrics.Counter successes,
                Metrics.Counter failures,
                Metrics.Histogram duration) {
            this.inflights = inflights;
            this.successes = successes;
            this.failures = failures;
            this.duration = duration;
        }

        /** Called when a transfer starts. */
        public void begun(long peer) {
            inflights.add(1, Long.toHexString(peer));
        }

        /** Called when a transfer has ended. */
        public void over(long peer, boolean whole, long nanos) {
            var id = Long.toHexString(peer);
            inflights.add(-1, id);
            if (whole) {
                successes.add(1, id);
                duration.observe(nanos / 1e9, id);
            } else {
                failures.add(1, id);
            }
        }
    }

    SnapshotTraffic sentSnapshots() {
        return sent;
    }

    /** Returns the counters of received snapshots. */
    public SnapshotTraffic receivedSnapshots() {
        return received;
    }

    void activated(long peer) {
        active.set(1, local, Long.toHexString(peer));
    }

    void deactivated(long peer) {
        active.set(0, local, Long.toHexString(peer));
        disconnected.add(1, local, Long.toHexString(peer));
    }

    void sent(long peer, long bytes) {
        series(sentTo, sentBytes, peer).add((double) bytes);
    }

    private static Metrics.Counter.CounterSeries series(
            Map<Long, Metrics.Counter.CounterSeries> known, Metrics.Counter counter, long peer) {
        // no computeIfAbsent: a capturing lambda is slow until the optimizing compiler has run
        var series = known.get(peer);
        if (series == null) {
            series = counter.with(Long.toHexString(peer));
            known.put(peer, series);
        }
        return series;
    }

    void sendFailed(long peer) {
        sentFailures.add(1, Long.toHexString(peer));
    }

    /** Counts bytes from a peer. */
    public void received(long peer, long bytes) {
        series(receivedFrom, receivedBytes, peer).add((double) bytes);
    }

    /** Counts a message from a peer that was dropped. */
    public void receiveFailed(long peer) {
        receivedFailures.add(1, Long.toHexString(peer));
    }

    void recentRoundTrip(long peer, double seconds) {
        recentRoundTrip.set(seconds, Long.toHexString(peer));
    }

    void urlFailing(long peer, boolean failing) {
        urlFailing.set(failing ? 1 : 0, Long.toHexString(peer));
    }

    void roundTrip(long peer, long nanos) {
        roundTrip.observe(nanos / 1e9, Long.toHexString(peer));
    }
}
