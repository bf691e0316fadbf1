// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.api.telemetry.Metrics.Histogram.HistogramSeries;
import org.kvorum.concurrent.Ticker;
import org.kvorum.raft.Message;
import org.kvorum.server.runtime.LatencyMeter;
import org.kvorum.server.runtime.RecentPeaks;
import org.slf4j.Logger;

/** Logs warnings about slow WAL fsyncs and late heartbeats, which are signs of a slow disk or an overloaded machine. */
public final class SlowDisk {
    private static final Duration SYNC_MAX = Duration.ofSeconds(1);
    private static final int WINDOW_SECONDS = 10;

    /** By then, the CPU delays of the same time are known. */
    private static final long REPORT_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

    private final Logger log;
    private final Ticker ticker;
    private final Duration heartbeat;
    private final HistogramSeries syncSeconds;
    private final CounterSeries lateHeartbeats;
    private final LatencyMeter writes;
    private final RecentPeaks recentSyncs = new RecentPeaks(WINDOW_SECONDS);

    /** When each member was last sent a heartbeat; raft loop only. */
    private final Map<Long, Long> heartbeatNanos = new HashMap<>();

    public SlowDisk(Logger log, Ticker ticker, Duration heartbeat, Metrics metrics) {
        this.log = log;
        this.ticker = ticker;
        this.heartbeat = heartbeat;
        this.writes = new LatencyMeter(ticker);
        this.syncSeconds = metrics.histogram(
                        "etcd_disk_wal_fsync_duration_seconds", "Duration of an fsync of the WAL.", 0.001, 2, 14)
                .with();
        this.lateHeartbeats = metrics.counter(
                        "etcd_server_heartbeat_send_failures_total", "Heartbeats that the leader sent late.")
                .with();
        metrics.gauge(
                "kvorum_disk_wal_recent_fsync_seconds",
                "The WAL fsync latency that was reached in 3 of the last 10 seconds.",
                List.of(),
                () -> recentSyncs.level(ticker.nanos() - REPORT_DELAY_NANOS));
    }

    /** Returns the meter for the writes to the log that end with a sync. */
    public LatencyMeter writes() {
        return writes;
    }

    /** Called after each WAL fsync, on its loop. */
    void synced(long nanos) {
        probed(nanos);
        syncSeconds.observe(nanos / 1e9);
        if (SYNC_MAX.toNanos() < nanos) {
            log.atWarn()
                    .addKeyValue("took", Duration.ofNanos(nanos))
                    .addKeyValue("expected-duration", SYNC_MAX)
                    .log("slow fdatasync");
        }
    }

    /** Called after an fsync that only tests the disk, and so is not in etcd's histogram. */
    void probed(long nanos) {
        long now = ticker.nanos();
        recentSyncs.add(nanos / 1e9, now - nanos, now);
    }

    /** Called before messages are sent; raft loop. */
    public void sending(List<Message> messages) {
        for (var message : messages) {
            if (message instanceof Message.Heartbeat) {
                beat(message.to());
            }
        }
    }

    private void beat(long to) {
        long now = ticker.nanos();
        var before = heartbeatNanos.put(to, now);
        var expected = heartbeat.plus(heartbeat);
        if (before != null && expected.toNanos() < now - before) {
            lateHeartbeats.increment();
            log.atWarn()
                    .addKeyValue("to", Long.toHexString(to))
                    .addKeyValue("heartbeat-interval", heartbeat)
                    .addKeyValue("expected-duration", expected)
                    .addKeyValue(
                            "exceeded-duration", Duration.ofNanos(now - before).minus(expected))
                    .log(
                            "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk");
        }
    }

    /** Forgets earlier heartbeats: the new leader has sent none yet. Raft loop. */
    public void leaderChanged() {
        heartbeatNanos.clear();
    }
}
