# SPDX-License-Identifier: Apache-2.0
# Alerts for a cluster of Kvorum or etcd. Add this file to rule_files of Prometheus; each cluster needs a job of its
# own, with "kvorum" or "etcd" in its name.
# The thresholds and durations of KvorumNoLeader, KvorumManyLeaderChanges, KvorumHighFsyncLatency and
# KvorumFailingProposals, and the percentile and durations of KvorumHighCommitLatency, are from etcd's monitoring mixin.
groups:
  - name: kvorum
    rules:
      - alert: KvorumIsNotMonitored
        expr: absent(up{job=~".*(kvorum|etcd).*"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Prometheus has no job with "kvorum" or "etcd" in its name.
          description: None of the other alerts can fire. Add the members as targets, or rename their job.
      - alert: KvorumMemberDown
        expr: up{job=~".*(kvorum|etcd).*"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} is unreachable.'
          description: The cluster stays available as long as a quorum of its members is healthy.
      - alert: KvorumNoLeader
        expr: etcd_server_has_leader{job=~".*(kvorum|etcd).*"} != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} has no leader.'
          description: Writes fail. Check that a quorum of members is running, and that they can reach each other.
      - alert: KvorumCannotCommit
        expr: max by (cluster, namespace, job) (avg_over_time(kvorum_cluster_can_commit{job=~".*(kvorum|etcd).*"}[2m])) < 0.5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The cluster {{ $labels.job }} cannot commit writes.
          description: It has no leader that can replicate entries to a quorum. kvorumctl doctor shows the cause.
      - alert: KvorumNoFailureTolerance
        expr: max by (cluster, namespace, job) (kvorum_cluster_failure_tolerance{job=~".*(kvorum|etcd).*"}) == 0 and on (cluster, namespace, job) sum by (cluster, namespace, job, instance) (etcd_network_known_peers{job=~".*(kvorum|etcd).*"}) >= 3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The next failure in {{ $labels.job }} can cause quorum loss.
          description: Do not stop a member. kvorumctl doctor shows the members and links that do not work.
      - alert: KvorumFaultyLink
        expr: quantile_over_time(0.5, kvorum_peer_link_fault{job=~".*(kvorum|etcd).*"}[5m]) > 0 and on (cluster, namespace, job, To) label_replace(etcd_server_id{job=~".*(kvorum|etcd).*"}, "To", "$1", "server_id", "(.*)")
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The link from {{ $labels.instance }} to the running member {{ $labels.To }} is faulty.
          description: It is down, loses packets, or drops large ones (check the MTU). kvorumctl doctor shows which.
      - alert: KvorumMemberLags
        expr: kvorum_apply_lag_seconds{job=~".*(kvorum|etcd).*"} > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} does not keep up with the committed entries.'
          description: Its clients wait, and it does not count for the failure tolerance. Check its disk, CPU and links.
      - alert: KvorumManyLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total{job=~".*(kvorum|etcd).*"}[15m]) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The leader of {{ $labels.instance }} has changed {{ $value | printf "%.0f" }} times in 15 minutes.
          description: The usual reasons are a slow disk, a slow network, or too little CPU time.
      - alert: KvorumHighFsyncLatency
        expr: histogram_quantile(0.99, increase(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*(kvorum|etcd).*"}[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The p99 WAL fsync latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}.
          description: This delays every write. Put the WAL on a dedicated disk (--wal-dir).
      - alert: KvorumHighCommitLatency
        expr: histogram_quantile(0.99, increase(etcd_disk_backend_commit_duration_seconds_bucket{job=~".*(kvorum|etcd).*"}[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The p99 backend commit latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}.
          description: Check the disk, and other processes that use it.
      - alert: KvorumFailingProposals
        expr: increase(etcd_server_proposals_failed_total{job=~".*(kvorum|etcd).*"}[15m]) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | printf "%.0f" }} writes on {{ $labels.instance }} failed in 15 minutes.'
          description: There was no leader, or it did not respond in time.
      - alert: KvorumDatabaseNearlyFull
        expr: etcd_mvcc_db_total_size_in_bytes{job=~".*(kvorum|etcd).*"} / etcd_server_quota_backend_bytes{job=~".*(kvorum|etcd).*"} > 0.9
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: The database of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota.
          description: At 100 % the cluster rejects writes. Compact the history and defragment, or raise --quota-backend-bytes.
      - alert: KvorumSpaceRunsOut
        expr: kvorum_space_seconds_until_full{job=~".*(kvorum|etcd).*"} < 3 * 24 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.limit }} of {{ $labels.instance }} will be full in {{ $value | humanizeDuration }}.
          description: The member's log output and kvorumctl doctor list the largest prefixes. Delete keys, compact, or add capacity.
      - alert: KvorumSpaceRunsOutSoon
        expr: kvorum_space_seconds_until_full{job=~".*(kvorum|etcd).*"} < 2 * 3600
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The {{ $labels.limit }} of {{ $labels.instance }} will be full in {{ $value | humanizeDuration }}.
          description: The cluster then rejects writes, or the member stops. The member's log output lists the largest prefixes.
      - alert: KvorumRepairInBackoff
        expr: max by (cluster, namespace, job, member, state) (kvorum_repair_member_state{job=~".*(kvorum|etcd).*", state="backoff"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} was repaired too often, so the next repair is delayed.
          description: Its disk is probably failing. Replace it.
      - alert: KvorumRepairBlocked
        expr: max by (cluster, namespace, job, member, state) (kvorum_repair_member_state{job=~".*(kvorum|etcd).*", state="blocked"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} cannot repair itself.
          description: Run kvorumctl doctor, which shows the cause.
      - alert: KvorumRepairWaits
        expr: max by (cluster, namespace, job, member, state) (kvorum_repair_member_state{job=~".*(kvorum|etcd).*", state=~"corrupt|empty"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} is {{ $labels.state }}, and is not being repaired.
          description: A repair requires a healthy quorum, and sometimes an approval. kvorumctl doctor shows what the member is waiting for.
      - alert: KvorumRepairTakesLong
        expr: max by (cluster, namespace, job, member, state) (kvorum_repair_member_state{job=~".*(kvorum|etcd).*", state="repairing"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The repair of member {{ $labels.member }} has been running for 30 minutes.
          description: Until it finishes, the failure tolerance is reduced by one. Check the log output of that member.
      - alert: KvorumScrubFoundCorruption
        expr: kvorum_scrub_errors_total{job=~".*(kvorum|etcd).*"} > 0
        labels: {severity: warning}
        annotations:
          summary: The scrub of {{ $labels.instance }} has found corruption in the {{ $labels.part }}.
          description: Check its disk. Without --auto-repair, replace the member.
      - alert: KvorumScrubIsLate
        expr: time() - kvorum_scrub_last_pass_timestamp_seconds{job=~".*(kvorum|etcd).*"} > 2 * 24 * 3600 and time() - process_start_time_seconds{job=~".*(kvorum|etcd).*"} > 2 * 24 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The scrub of {{ $labels.instance }} has completed no pass for two days.
          description: Corruption in data that nobody reads may stay unnoticed. Check the member's log output.
      - alert: KvorumBackupIsBehind
        expr: kvorum_backup_lag_seconds{job=~".*(kvorum|etcd).*"} > 60 and kvorum_backup_problems{job=~".*(kvorum|etcd).*"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: For {{ $labels.instance }}, the backup lag is {{ $value | humanizeDuration }}.
          description: The most recent writes are not backed up. Check the backup target, and run kvorumctl doctor.
      - alert: KvorumBackupHasProblems
        expr: kvorum_backup_problems{job=~".*(kvorum|etcd).*"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} reports a problem with the backup.'
          description: A restore may fail now, or the member refuses to write to the target. kvorumctl doctor shows the cause.
      - alert: KvorumBackupIsNotWritten
        expr: max by (cluster, namespace, job) (kvorum_backup_writing{job=~".*(kvorum|etcd).*"}) == 0 and max by (cluster, namespace, job) (kvorum_backup_lag_seconds{job=~".*(kvorum|etcd).*"}) > 15
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No member of {{ $labels.job }} writes the backup.
          description: Check the members' log output. A member does not write if it is corrupt, or finds another cluster's backup in the target.
      - alert: KvorumBackupIsNotShared
        expr: max by (cluster, namespace, job) (kvorum_backup_last_snapshot_timestamp_seconds{job=~".*(kvorum|etcd).*"} and kvorum_backup_writing{job=~".*(kvorum|etcd).*"} == 1) != min by (cluster, namespace, job) (kvorum_backup_last_snapshot_timestamp_seconds{job=~".*(kvorum|etcd).*"} and kvorum_backup_writing{job=~".*(kvorum|etcd).*"} == 1)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: Several members of {{ $labels.job }} write the backup, and see different snapshots.
          description: They do not share the target, and may write to their own disks. Mount it on all hosts.
      - alert: KvorumBackupHadAGap
        expr: increase(kvorum_backup_gaps_total{job=~".*(kvorum|etcd).*"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} could not back up a part of the Raft log.'
          description: The backup continues from a new snapshot. kvorumutl backup list shows the recovery window.
      - alert: KvorumBackupIsNotVerified
        expr: min by (cluster, namespace, job) (kvorum_backup_verification_age_seconds{job=~".*(kvorum|etcd).*"}) > 3 * 24 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: No member of {{ $labels.job }} has verified the backup for {{ $value | humanizeDuration }}.
          description: Run kvorumutl backup verify. This rule assumes --backup-verify-interval=24h.
      - alert: KvorumAlarm
        expr: etcd_debugging_server_alarms{job=~".*(kvorum|etcd).*"} > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} has the alarm {{ $labels.alarm_type }}.'
          description: The cluster rejects writes. docs/operate/maintenance.md says what to do.
      - alert: KvorumFewFileDescriptors
        expr: process_open_fds{job=~".*(kvorum|etcd).*"} / process_max_fds{job=~".*(kvorum|etcd).*"} > 0.8 and on (job, instance) etcd_server_has_leader{job=~".*(kvorum|etcd).*"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.'
          description: It rejects client connections when none are left. Raise LimitNOFILE.
      - alert: KvorumCertificateExpires
        expr: kvorum_tls_certificate_expiry_seconds{job=~".*(kvorum|etcd).*"} < 14 * 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          description: It may be a CA. The member's log names the file. Replace it; no restart is needed.
