// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.api.telemetry.Metrics.Histogram.HistogramSeries;
import org.kvorum.concurrent.Ticker;

/** The metrics of stores, with etcd's names. Thread-safe. */
final class StoreSeries {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MILLISECOND = 1e6;

    private final Ticker ticker;
    private final InstantSource clock;
    private final CounterSeries ranges;
    private final CounterSeries puts;
    private final CounterSeries deletes;
    private final CounterSeries txns;
    private final LongAdder putBytes = new LongAdder();
    private final HistogramSeries hash;
    private final HistogramSeries hashByRevision;
    private final CounterSeries compactedRecords;
    private final AtomicLong lastCompaction = new AtomicLong();
    private final HistogramSeries compactionPause;
    private final HistogramSeries compaction;
    private final HistogramSeries indexCompactionPause;

    StoreSeries(Metrics metrics, Ticker ticker, InstantSource clock) {
        this.ticker = ticker;
        this.clock = clock;
        ranges = counter(metrics, "etcd_mvcc_range_total", "Range operations on the store.");
        puts = counter(metrics, "etcd_mvcc_put_total", "Put operations on the store.");
        deletes = counter(metrics, "etcd_mvcc_delete_total", "Delete operations on the store.");
        txns = counter(metrics, "etcd_mvcc_txn_total", "Transactions with several operations.");
        metrics.gauge(
                "etcd_debugging_mvcc_total_put_size_in_bytes",
                "Bytes of all keys and values that were put.",
                List.of(),
                putBytes::sum);
        hash = histogram(
                metrics, "etcd_mvcc_hash_duration_seconds", "Time to compute the hash of the database.", 0.01, 15);
        hashByRevision = histogram(
                metrics,
                "etcd_mvcc_hash_rev_duration_seconds",
                "Time to compute the hash of the keys at a revision.",
                0.01,
                15);
        compactedRecords = counter(
                metrics, "etcd_debugging_mvcc_db_compaction_keys_total", "Records that compactions have deleted.");
        metrics.gauge(
                "etcd_debugging_mvcc_db_compaction_last",
                "End of the last compaction in Unix time; 0 if none since startup.",
                List.of(),
                lastCompaction::get);
        compactionPause = histogram(
                metrics,
                "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
                "Time to collect one batch of a compaction.",
                1,
                13);
        compaction = histogram(
                metrics,
                "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
                "Duration of a whole compaction of the database.",
                100,
                14);
        indexCompactionPause = histogram(
                metrics,
                "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds",
                "Duration of one batch of an index compaction.",
                0.5,
                14);
    }

    static StoreSeries none() {
        return new StoreSeries(Metrics.none(), () -> 0, InstantSource.fixed(Instant.EPOCH));
    }

    private static CounterSeries counter(Metrics metrics, String name, String help) {
        return metrics.counter(name, help).with();
    }

    private static HistogramSeries histogram(Metrics metrics, String name, String help, double start, int count) {
        return metrics.histogram(name, help, start, 2, count).with();
    }

    long now() {
        return ticker.nanos();
    }

    void ranged() {
        ranges.increment();
    }

    void put(long bytes) {
        puts.increment();
        putBytes.add(bytes);
    }

    void deleted() {
        deletes.increment();
    }

    /** Counts a request as a transaction if it had more than one operation. */
    void ended(int operations) {
        if (operations > 1) {
            txns.increment();
        }
    }

    void hashed(long sinceNanos) {
        hash.observe((ticker.nanos() - sinceNanos) / NANOS_PER_SECOND);
    }

    void hashedByRevision(long sinceNanos) {
        hashByRevision.observe((ticker.nanos() - sinceNanos) / NANOS_PER_SECOND);
    }

    /** Records one slice of a compaction; its duration is how long other work may have waited for the processor. */
    void compactedSlice(int records, long sinceNanos) {
        compactedRecords.add(records);
        compactionPause.observe(milliseconds(sinceNanos));
    }

    void compacted(long sinceNanos) {
        compaction.observe(milliseconds(sinceNanos));
        lastCompaction.set(clock.instant().getEpochSecond());
    }

    void compactedIndex(long sinceNanos) {
        indexCompactionPause.observe(milliseconds(sinceNanos));
    }

    private double milliseconds(long sinceNanos) {
        return (ticker.nanos() - sinceNanos) / NANOS_PER_MILLISECOND;
    }
}
