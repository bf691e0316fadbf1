// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.List;
import java.util.function.IntSupplier;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.Uninterruptible;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.FeatureGate;

/** Publishes the metrics of a member under etcd's names. Most values are read from the member at each scrape. */
final class MemberMetrics {
    private static final List<String> NO_LABELS = List.of();

    private final Metrics metrics;

    MemberMetrics(KvorumMember member, Backend backend, IntSupplier pendingProposals, ServerSettings options) {
        this.metrics = member.diagnostics().metrics();
        metrics.gauge(
                "etcd_server_has_leader",
                "1 if this member knows a leader, else 0.",
                NO_LABELS,
                () -> member.leader() == 0 ? 0 : 1);
        metrics.gauge(
                "etcd_server_is_leader",
                "1 if this member is the leader, else 0.",
                NO_LABELS,
                () -> member.isLeader() ? 1 : 0);
        metrics.gauge(
                "etcd_server_id",
                "Always 1; the label has the member ID in hexadecimal.",
                List.of("server_id", Long.toHexString(member.memberId())),
                () -> 1);
        showConstants();
        showUnused();
        showFeatures(options);
        metrics.gauge(
                "etcd_server_proposals_committed_total",
                "The committed Raft index.",
                NO_LABELS,
                () -> member.status().committedIndex());
        metrics.gauge(
                "etcd_server_proposals_applied_total",
                "The applied Raft index.",
                NO_LABELS,
                () -> member.status().appliedIndex());
        metrics.gauge(
                "etcd_server_proposals_pending",
                "Proposals of this member that wait for their result.",
                NO_LABELS,
                pendingProposals::getAsInt);
        metrics.gauge(
                "etcd_server_quota_backend_bytes",
                "The quota of the database, in bytes.",
                NO_LABELS,
                () -> member.status().quotaBytes());
        metrics.gauge(
                "etcd_mvcc_db_total_size_in_bytes",
                "Size of the database, including free space.",
                NO_LABELS,
                () -> backend.sizeBytes());
        metrics.gauge(
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "Size of the database, without free space.",
                NO_LABELS,
                () -> backend.sizeInUseBytes());
        metrics.gauge(
                "kvorum_storage_disk_bytes",
                "Disk space used by the storage engine, in bytes.",
                NO_LABELS,
                // Any bundle may read the metrics.
                () -> Uninterruptible.call(backend::diskBytes));
        metrics.gauge(
                "etcd_debugging_mvcc_keys_total",
                "Keys in the key-value store.",
                NO_LABELS,
                () -> member.keys().count());
        metrics.gauge(
                "etcd_debugging_mvcc_current_revision",
                "The newest revision of the key-value store.",
                NO_LABELS,
                () -> member.keys().revision());
        metrics.gauge(
                "etcd_debugging_mvcc_compact_revision",
                "The revision up to which the history is compacted.",
                NO_LABELS,
                () -> member.keys().compactRevision());
        metrics.gauge(
                "etcd_debugging_mvcc_watch_stream_total",
                "Open watch streams.",
                NO_LABELS,
                () -> member.keys().watches().counts().streams());
        metrics.gauge(
                "etcd_debugging_mvcc_watcher_total",
                "Watchers on all streams.",
                NO_LABELS,
                () -> member.keys().watches().counts().watchers());
        metrics.gauge(
                "etcd_debugging_mvcc_slow_watcher_total",
                "Watchers that lag behind the current revision.",
                NO_LABELS,
                () -> member.keys().watches().counts().slowWatchers());
        metrics.gauge(
                "etcd_debugging_mvcc_pending_events_total",
                "Events that wait to be sent to watchers.",
                NO_LABELS,
                () -> member.keys().watches().counts().pendingEvents());
        metrics.gauge(
                "etcd_debugging_auth_revision",
                "The revision of users and roles.",
                NO_LABELS,
                () -> member.users().auth().revision());
    }

    private void showConstants() {
        metrics.gauge(
                "etcd_server_go_version",
                "Always 1; the label names the runtime.",
                List.of("server_go_version", "java" + Runtime.version()),
                () -> 1);
    }

    /** Publishes the features of {@code --feature-gates}. */
    private void showFeatures(ServerSettings options) {
        var features =
                metrics.gauge("etcd_server_feature_enabled", "1 if the feature gate is on, else 0.", "name", "stage");
        for (var gate : FeatureGate.values()) {
            features.set(options.enabled(gate) ? 1 : 0, gate.key(), gate.stage().name());
        }
    }

    /** Publishes metrics that dashboards expect but that never change here, for example those of etcd's gRPC proxy. */
    private void showUnused() {
        var _ = metrics.histogram("etcd_snap_db_fsync_duration_seconds", "Never observed.", 0.001, 2, 14)
                .with();
        var _ = metrics.histogram("etcd_snap_db_save_total_duration_seconds", "Never observed.", 0.1, 2, 10)
                .with();
        zeroLevel("etcd_grpc_proxy_cache_hits_total");
        zeroLevel("etcd_grpc_proxy_cache_keys_total");
        zeroLevel("etcd_grpc_proxy_cache_misses_total");
        zero("etcd_grpc_proxy_events_coalescing_total");
        zeroLevel("etcd_grpc_proxy_watchers_coalescing_total");
        zero("etcd_debugging_store_expires_total");
        zero("etcd_debugging_store_watch_requests_total");
        zeroLevel("etcd_debugging_store_watchers");
    }

    private void zero(String name) {
        var _ = metrics.counter(name, "Always 0.");
    }

    private void zeroLevel(String name) {
        var _ = metrics.gauge(name, "Always 0.");
    }

    /** Removes the metrics that are read from the member, before it closes its store. */
    void close() {
        List.of(
                        "etcd_server_has_leader",
                        "etcd_server_is_leader",
                        "etcd_server_id",
                        "etcd_server_proposals_committed_total",
                        "etcd_server_proposals_applied_total",
                        "etcd_server_proposals_pending",
                        "etcd_server_quota_backend_bytes",
                        "etcd_mvcc_db_total_size_in_bytes",
                        "etcd_mvcc_db_total_size_in_use_in_bytes",
                        "kvorum_storage_disk_bytes",
                        "etcd_debugging_mvcc_keys_total",
                        "etcd_debugging_mvcc_current_revision",
                        "etcd_debugging_mvcc_compact_revision",
                        "etcd_debugging_mvcc_watch_stream_total",
                        "etcd_debugging_mvcc_watcher_total",
                        "etcd_debugging_mvcc_slow_watcher_total",
                        "etcd_debugging_mvcc_pending_events_total")
                .forEach(metrics::remove);
    }
}
