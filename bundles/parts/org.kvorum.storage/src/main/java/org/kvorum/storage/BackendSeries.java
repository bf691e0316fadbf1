// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Histogram.HistogramSeries;
import org.kvorum.concurrent.Ticker;

/** The metrics of backends, with etcd's names. Thread-safe. */
final class BackendSeries {
    private static final double NANOS_PER_SECOND = 1e9;

    private final Ticker ticker;
    private final HistogramSeries commit;
    private final HistogramSeries write;
    private final HistogramSeries defragment;
    private final AtomicInteger defragmenting = new AtomicInteger();
    private final LongAdder views = new LongAdder();

    BackendSeries(Metrics metrics, Ticker ticker) {
        this.ticker = ticker;
        commit = quick(metrics, "etcd_disk_backend_commit", "commit called by backend");
        write = quick(metrics, "etcd_debugging_disk_backend_commit_write", "commit.write called by the backend");
        // Engines here do not have these two steps; the metrics stay empty.
        var _ = quick(
                metrics, "etcd_debugging_disk_backend_commit_rebalance", "commit.rebalance called by the backend");
        var _ = quick(metrics, "etcd_debugging_disk_backend_commit_spill", "commit.spill called by the backend");
        // The backend does not write snapshots itself; the metric stays empty.
        var _ = metrics.histogram("etcd_disk_backend_snapshot_duration_seconds", "Never observed.", 0.01, 2, 17)
                .with();
        defragment = metrics.histogram(
                        "etcd_disk_backend_defrag_duration_seconds", "Duration of a defragmentation.", 0.1, 2, 13)
                .with();
        metrics.gauge(
                "etcd_disk_defrag_inflight",
                "1 during a defragmentation, else 0.",
                List.of(),
                () -> defragmenting.get() > 0 ? 1 : 0);
        metrics.gauge(
                "etcd_mvcc_db_open_read_transactions",
                "Open read transactions of the database.",
                List.of(),
                views::sum);
    }

    static BackendSeries none() {
        return new BackendSeries(Metrics.none(), () -> 0);
    }

    private static HistogramSeries quick(Metrics metrics, String name, String what) {
        return metrics.histogram(name + "_duration_seconds", "The latency distributions of " + what + ".", 0.001, 2, 14)
                .with();
    }

    long now() {
        return ticker.nanos();
    }

    void written(long sinceNanos) {
        write.observe(seconds(sinceNanos));
    }

    void committed(long sinceNanos) {
        commit.observe(seconds(sinceNanos));
    }

    void defragmentationBegun() {
        defragmenting.incrementAndGet();
    }

    void defragmentationOver(long sinceNanos) {
        defragmenting.decrementAndGet();
        defragment.observe(seconds(sinceNanos));
    }

    void viewOpened() {
        views.increment();
    }

    void viewClosed() {
        views.decrement();
    }

    private double seconds(long sinceNanos) {
        return (ticker.nanos() - sinceNanos) / NANOS_PER_SECOND;
    }
}
