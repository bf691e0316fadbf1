// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import java.util.List;
import java.util.Set;
import org.kvorum.console.member.MetricValues.Selector;

/**
 * A value that the console keeps for some hours. Times are in milliseconds.
 *
 * @param label its name in the responses
 */
record ChartSeries(String label, Reading reading) {
    /** From the arrival of a request at this member to its response. */
    private static final String REQUEST_TIMES = "etcd_server_request_duration_seconds";

    private static final Selector WRITES = new Selector(REQUEST_TIMES, "type", Set.of("Put", "DeleteRange", "Txn"));
    private static final Selector READS = new Selector(REQUEST_TIMES, "type", Set.of("Range", "ReadonlyTxn"));

    /** Only requests for keys: a cancellation is the normal end of a watch, or of the wait for a lock. */
    private static final Selector FAILURES = new Selector(
            "grpc_server_handled_total",
            labels -> "etcdserverpb.KV".equals(labels.get("grpc_service")) && !"OK".equals(labels.get("grpc_code")));

    static final List<ChartSeries> ALL = List.of(
            calls("puts", "Put"),
            calls("ranges", "Range", "RangeStream"),
            calls("deletes", "DeleteRange"),
            calls("transactions", "Txn"),
            new ChartSeries("failed", (before, now) -> now.rate(before, FAILURES)),
            quantile("write p50", WRITES, 0.5),
            quantile("write p99", WRITES, 0.99),
            quantile("read p50", READS, 0.5),
            quantile("read p99", READS, 0.99),
            quantile("WAL fsync p99", Selector.all("etcd_disk_wal_fsync_duration_seconds"), 0.99),
            quantile("backend commit p99", Selector.all("etcd_disk_backend_commit_duration_seconds"), 0.99),
            quantile("apply p99", Selector.all("etcd_server_apply_duration_seconds"), 0.99),
            delay("CPU starvation", "starvation"),
            delay("CPU throttling", "throttling"),
            delay("JVM pauses", "gc", "suspension"),
            gauge("memory", "process_resident_memory_bytes"),
            gauge("heap", "go_memstats_heap_inuse_bytes"),
            gauge("database", "etcd_mvcc_db_total_size_in_bytes"),
            gauge("database in use", "etcd_mvcc_db_total_size_in_use_in_bytes"),
            gauge("watches", "etcd_debugging_mvcc_watcher_total"),
            gauge("open files", "process_open_fds"));

    /** Reads a value from the metrics at the end of an interval, and at its beginning; NaN if there is none. */
    interface Reading {
        double of(MetricValues before, MetricValues now);
    }

    /** Counts the calls of this member's clients. The counters of the store would count a write on every member. */
    private static ChartSeries calls(String label, String... methods) {
        var calls = new Selector("grpc_server_started_total", "grpc_method", Set.of(methods));
        return new ChartSeries(label, (before, now) -> now.rate(before, calls));
    }

    /** The percentage of the time in which the member could not run. */
    private static ChartSeries delay(String label, String... causes) {
        var seconds = new Selector("kvorum_cpu_delay_seconds_total", "cause", Set.of(causes));
        return new ChartSeries(label, (before, now) -> 100 * now.rate(before, seconds));
    }

    private static ChartSeries quantile(String label, Selector times, double quantile) {
        return new ChartSeries(label, (before, now) -> now.quantile(before, times, quantile));
    }

    private static ChartSeries gauge(String label, String metric) {
        return new ChartSeries(label, (before, now) -> now.value(Selector.all(metric)));
    }
}
