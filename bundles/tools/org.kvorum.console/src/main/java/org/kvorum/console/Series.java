// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import java.util.List;

/**
 * A value that the console keeps for some hours. Times are in milliseconds.
 *
 * @param label its name in the answers
 */
record Series(String label, Reading reading) {
    static final List<Series> ALL = List.of(
            new Series("puts", (before, now) -> now.rate(before, "etcd_mvcc_put_total")),
            new Series("ranges", (before, now) -> now.rate(before, "etcd_mvcc_range_total")),
            new Series("deletes", (before, now) -> now.rate(before, "etcd_mvcc_delete_total")),
            new Series("transactions", (before, now) -> now.rate(before, "etcd_mvcc_txn_total")),
            new Series("write p50", (before, now) -> now.quantile(before, "etcd_server_request_duration_seconds", 0.5)),
            new Series(
                    "write p99", (before, now) -> now.quantile(before, "etcd_server_request_duration_seconds", 0.99)),
            new Series("read p50", (before, now) -> now.quantile(before, "etcd_server_range_duration_seconds", 0.5)),
            new Series("read p99", (before, now) -> now.quantile(before, "etcd_server_range_duration_seconds", 0.99)),
            new Series(
                    "log sync p99",
                    (before, now) -> now.quantile(before, "etcd_disk_wal_fsync_duration_seconds", 0.99)),
            new Series(
                    "store commit p99",
                    (before, now) -> now.quantile(before, "etcd_disk_backend_commit_duration_seconds", 0.99)),
            new Series("apply p99", (before, now) -> now.quantile(before, "etcd_server_apply_duration_seconds", 0.99)),
            new Series("memory", (before, now) -> now.value("process_resident_memory_bytes")),
            new Series("heap", (before, now) -> now.value("go_memstats_heap_inuse_bytes")),
            new Series("database", (before, now) -> now.value("etcd_mvcc_db_total_size_in_bytes")),
            new Series("database in use", (before, now) -> now.value("etcd_mvcc_db_total_size_in_use_in_bytes")),
            new Series("watches", (before, now) -> now.value("etcd_debugging_mvcc_watcher_total")),
            new Series("open files", (before, now) -> now.value("process_open_fds")));

    /** Reads a value from the metrics at the end of an interval, and at its beginning. */
    interface Reading {
        double of(Readings before, Readings now);
    }
}
