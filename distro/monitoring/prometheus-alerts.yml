# SPDX-License-Identifier: Apache-2.0
# Alerts for a cluster of Kvorum or etcd. Add this file to rule_files of Prometheus; the job must be called "kvorum" or
# "etcd".
groups:
  - name: kvorum
    rules:
      - alert: KvorumMemberDown
        expr: up{job=~"kvorum|etcd"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} does not answer.'
          description: The cluster works as long as a majority of its members does.
      - alert: KvorumNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} has no leader.'
          description: Writes fail. Check that a majority of the members runs, and that they can reach each other.
      - alert: KvorumManyLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The leader has changed {{ $value }} times in 15 minutes.
          description: The usual reasons are a slow disk, a slow network, or too little CPU time.
      - alert: KvorumSlowLog
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} needs {{ $value }} s to sync the log.
          description: Every write waits for this. Give the log a disk of its own (--wal-dir).
      - alert: KvorumSlowStore
        expr: histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The store of {{ $labels.instance }} needs {{ $value }} s for a commit.
          description: Check the disk, and other programs that use it.
      - alert: KvorumFailingProposals
        expr: increase(etcd_server_proposals_failed_total[15m]) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} writes on {{ $labels.instance }} failed in 15 minutes.'
          description: They had no leader, or it did not answer in time.
      - alert: KvorumDatabaseNearlyFull
        expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.9
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: The database of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota.
          description: At 100 % the cluster refuses writes. Compact the history and defragment, or raise --quota-backend-bytes.
      - alert: KvorumSpaceRunsOut
        expr: kvorum_space_seconds_until_full < 3 * 24 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.limit }} of {{ $labels.instance }} will be full in {{ $value | humanizeDuration }}.
          description: The member's log and kvorumctl doctor name the largest prefixes. Delete keys, compact, or make room.
      - alert: KvorumSpaceRunsOutSoon
        expr: kvorum_space_seconds_until_full < 2 * 3600
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The {{ $labels.limit }} of {{ $labels.instance }} will be full in {{ $value | humanizeDuration }}.
          description: The cluster then refuses writes, or the member stops. The member's log names the largest prefixes.
      - alert: KvorumRepairHeldBack
        expr: max without (instance, pod) (kvorum_repair_member_state{state="held_back"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} needs one repair after the other.
          description: Its disk is probably bad. Replace it.
      - alert: KvorumRepairBlocked
        expr: max without (instance, pod) (kvorum_repair_member_state{state="blocked"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} cannot repair itself.
          description: Run kvorumctl doctor, which names the cause.
      - alert: KvorumRepairWaits
        expr: max without (instance, pod) (kvorum_repair_member_state{state=~"corrupt|empty"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} is {{ $labels.state }}, and is not being repaired.
          description: A repair needs a healthy majority of the others. kvorumctl doctor says what the member waits for.
      - alert: KvorumRepairTakesLong
        expr: max without (instance, pod) (kvorum_repair_member_state{state="repairing"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The repair of member {{ $labels.member }} has not ended for 30 minutes.
          description: The cluster tolerates one failure less meanwhile. Look at the log of that member.
      - alert: KvorumScrubFoundCorruption
        expr: kvorum_scrub_errors_total > 0
        labels: {severity: warning}
        annotations:
          summary: The scrub of {{ $labels.instance }} has found corruption in the {{ $labels.part }}.
          description: Check its disk. Without --auto-repair, replace the member.
      - alert: KvorumScrubIsLate
        expr: time() - kvorum_scrub_last_pass_timestamp_seconds > 2 * 24 * 3600 and time() - process_start_time_seconds > 2 * 24 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The scrub of {{ $labels.instance }} has completed no pass for two days.
          description: Corruption in data that nobody reads may stay unnoticed. Look at the member's log.
      - alert: KvorumBackupIsBehind
        expr: kvorum_backup_lag_seconds > 60 and kvorum_backup_problems > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: For {{ $labels.instance }}, the backup lacks the writes of the last {{ $value | humanizeDuration }}.
          description: They would be lost with the disks. Check the target; kvorumctl doctor says what is wrong.
      - alert: KvorumBackupHasProblems
        expr: kvorum_backup_problems > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} knows of a problem with the backup.'
          description: A restore may fail now, or the member refuses to write to the target. kvorumctl doctor says why.
      - alert: KvorumBackupIsNotWritten
        expr: max without (instance, pod) (kvorum_backup_writing) == 0 and max without (instance, pod) (kvorum_backup_lag_seconds) > 15
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No member writes the backup.
          description: Look at the logs of the members. One that is corrupt, or finds another cluster in the target, writes nothing.
      - alert: KvorumBackupIsNotShared
        expr: max without (instance, pod) (kvorum_backup_last_snapshot_timestamp_seconds and kvorum_backup_writing == 1) != min without (instance, pod) (kvorum_backup_last_snapshot_timestamp_seconds and kvorum_backup_writing == 1)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: Several members write the backup, and see different snapshots.
          description: They do not share the target, and may write to their own disks. Mount it on all hosts.
      - alert: KvorumBackupHadAGap
        expr: increase(kvorum_backup_gaps_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} could not save a part of the log.'
          description: The backup goes on from a new snapshot. kvorumutl backup list shows which moments can be restored.
      - alert: KvorumBackupIsNotVerified
        expr: min without (instance, pod) (kvorum_backup_verification_age_seconds) > 3 * 24 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: No member has verified the backup for {{ $value | humanizeDuration }}.
          description: Run kvorumutl backup verify. This rule is made for --backup-verify-interval=24h.
      - alert: KvorumAlarm
        expr: etcd_debugging_server_alarms > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} has the alarm {{ $labels.alarm_type }}.'
          description: The cluster refuses writes. docs/operate/maintenance.md says what to do.
      - alert: KvorumFewFileDescriptors
        expr: process_open_fds / process_max_fds > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.'
          description: It refuses clients when none are left. Raise LimitNOFILE.
      - alert: KvorumCertificateExpires
        expr: kvorum_tls_certificate_expiry_seconds < 14 * 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          description: Replace its file. The member reads it without a restart.
