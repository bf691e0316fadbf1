# SPDX-License-Identifier: Apache-2.0
# For "promtool test rules". Each case lists all alerts that fire after 20 minutes.
rule_files: [../../../../../distro/monitoring/prometheus-alerts.yml]
tests:
  - name: other targets cause no alert, even in the job of the members
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="a"}', values: 1+0x30}
      - {series: 'etcd_server_has_leader{job="kvorum", instance="a"}', values: 1+0x30}
      - {series: 'process_open_fds{job="kvorum", instance="a"}', values: 1+0x30}
      - {series: 'process_max_fds{job="kvorum", instance="a"}', values: 100+0x30}
      - {series: 'process_open_fds{job="kvorum", instance="sidecar"}', values: 99+0x30}
      - {series: 'process_max_fds{job="kvorum", instance="sidecar"}', values: 100+0x30}
      - {series: 'process_open_fds{job="node", instance="a"}', values: 99+0x30}
      - {series: 'process_max_fds{job="node", instance="a"}', values: 100+0x30}
      - {series: 'up{job="node", instance="b"}', values: 0+0x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  - name: a member is down, and another has no leader and few file descriptors
    interval: 1m
    input_series:
      - {series: 'up{job="kube-etcd", instance="a"}', values: 1+0x30}
      - {series: 'etcd_server_has_leader{job="kube-etcd", instance="a"}', values: 0+0x30}
      - {series: 'process_open_fds{job="kube-etcd", instance="a"}', values: 99+0x30}
      - {series: 'process_max_fds{job="kube-etcd", instance="a"}', values: 100+0x30}
      - {series: 'up{job="kube-etcd", instance="b"}', values: 0+0x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumMemberDown", job="kube-etcd"}', value: 1}
          - {labels: '{alertname="KvorumNoLeader", job="kube-etcd"}', value: 1}
          - {labels: '{alertname="KvorumFewFileDescriptors", job="kube-etcd"}', value: 1}
  - name: a job with another name is reported
    interval: 1m
    input_series:
      - {series: 'up{job="store", instance="a"}', values: 1+0x30}
      - {series: 'etcd_server_has_leader{job="store", instance="a"}', values: 1+0x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumIsNotMonitored"}', value: 1}
  - name: the backup writer counts for its own cluster only, whatever labels its target has
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum/x/one", instance="a"}', values: 1+0x30}
      - {series: 'etcd_server_has_leader{job="kvorum/x/one", instance="a"}', values: 1+0x30}
      - {series: 'kvorum_backup_writing{job="kvorum/x/one", instance="a", node="a"}', values: 1+0x30}
      - {series: 'kvorum_backup_lag_seconds{job="kvorum/x/one", instance="a", node="a"}', values: 20+0x30}
      - {series: 'kvorum_backup_writing{job="kvorum/x/one", instance="b", node="b"}', values: 0+0x30}
      - {series: 'kvorum_backup_lag_seconds{job="kvorum/x/one", instance="b", node="b"}', values: 20+0x30}
      - {series: 'kvorum_backup_writing{job="kvorum/x/two", instance="c", node="c"}', values: 0+0x30}
      - {series: 'kvorum_backup_lag_seconds{job="kvorum/x/two", instance="c", node="c"}', values: 20+0x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumBackupIsNotWritten", job="kvorum/x/two"}', value: 1}
  - name: a repair that all members report causes one alert
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="a"}', values: 1+0x30}
      - {series: 'etcd_server_has_leader{job="kvorum", instance="a"}', values: 1+0x30}
      - {series: 'kvorum_repair_member_state{job="kvorum", instance="a", node="a", member="c", state="blocked"}', values: 1+0x30}
      - {series: 'kvorum_repair_member_state{job="kvorum", instance="b", node="b", member="c", state="blocked"}', values: 1+0x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumRepairBlocked", job="kvorum"}', value: 1}
  - name: a leader commits nothing, and only the link to a running member is reported
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="a"}', values: 1+0x30}
      - {series: 'kvorum_cluster_can_commit{job="kvorum", instance="a"}', values: 0+0x30}
      - {series: 'kvorum_cluster_can_commit{job="kvorum", instance="b"}', values: 0+0x30}
      - {series: 'etcd_server_id{job="kvorum", instance="b", server_id="2"}', values: 1+0x30}
      - {series: 'kvorum_peer_link_fault{job="kvorum", instance="a", To="2"}', values: 3+0x30}
      - {series: 'kvorum_peer_link_fault{job="kvorum", instance="a", To="3"}', values: 2+0x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumCannotCommit", job="kvorum"}', value: 1}
          - {labels: '{alertname="KvorumFaultyLink", job="kvorum"}', value: 1}
  - name: one of three members is cut off
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="a"}', values: 1+0x30}
      - {series: 'etcd_network_known_peers{job="kvorum", instance="a", Remote="1"}', values: 1+0x30}
      - {series: 'etcd_network_known_peers{job="kvorum", instance="a", Remote="2"}', values: 1+0x30}
      - {series: 'etcd_network_known_peers{job="kvorum", instance="a", Remote="3"}', values: 1+0x30}
      - {series: 'kvorum_cluster_failure_tolerance{job="kvorum", instance="a"}', values: 0+0x30}
      - {series: 'kvorum_cluster_can_commit{job="kvorum", instance="a"}', values: 1+0x30}
      - {series: 'kvorum_cluster_can_commit{job="kvorum", instance="b"}', values: 0+0x30}
      - {series: 'kvorum_apply_lag_seconds{job="kvorum", instance="b"}', values: 60+0x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumNoFailureTolerance", job="kvorum"}', value: 1}
          - {labels: '{alertname="KvorumMemberLags", job="kvorum"}', value: 1}
  - name: a single member needs no failure tolerance
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="a"}', values: 1+0x30}
      - {series: 'etcd_network_known_peers{job="kvorum", instance="a", Remote="1"}', values: 1+0x30}
      - {series: 'kvorum_cluster_failure_tolerance{job="kvorum", instance="a"}', values: 0+0x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  - name: a member has no leader for a minute, or is down for three
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="good"}', values: 1+0x30}
      - {series: 'etcd_server_has_leader{job="kvorum", instance="good"}', values: 1+0x19 0}
      - {series: 'etcd_server_has_leader{job="kvorum", instance="bad"}', values: 1+0x18 0 0}
      - {series: 'up{job="kvorum", instance="restarting"}', values: 1+0x17 0 0 0}
      - {series: 'up{job="kvorum", instance="bad"}', values: 1+0x16 0 0 0 0}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumNoLeader", instance="bad"}', value: 1}
          - {labels: '{alertname="KvorumMemberDown", instance="bad"}', value: 1}
  - name: four leader changes are too many, but three are not
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="good"}', values: 1+0x30}
      - {series: 'etcd_server_leader_changes_seen_total{job="kvorum", instance="good"}', values: 1+0x14 4+0x10}
      - {series: 'etcd_server_leader_changes_seen_total{job="kvorum", instance="bad"}', values: 1+0x14 5+0x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumManyLeaderChanges", instance="bad"}', value: 1}
  - name: about six failed proposals in each 15 minutes are too many, but 4.5 are not
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="good"}', values: 1+0x30}
      - {series: 'etcd_server_proposals_failed_total{job="kvorum", instance="good"}', values: 0+0.3x30}
      - {series: 'etcd_server_proposals_failed_total{job="kvorum", instance="bad"}', values: 0 6+0.4x30}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumFailingProposals", instance="bad"}', value: 1}
  - name: the p99 fsync latency is 0.49 s and 0.51 s
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="good"}', values: 1+0x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="kvorum", instance="good", le="0.256"}', values: 0+89x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="kvorum", instance="good", le="0.512"}', values: 0+100x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="kvorum", instance="good", le="+Inf"}', values: 0+100x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="kvorum", instance="bad", le="0.256"}', values: 0+1x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="kvorum", instance="bad", le="0.512"}', values: 0+100x30}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="kvorum", instance="bad", le="+Inf"}', values: 0+100x30}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumHighFsyncLatency", instance="bad"}', value: 1}
  - name: the p99 commit latency is 0.98 s and 1.02 s
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", instance="good"}', values: 1+0x30}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="kvorum", instance="good", le="0.512"}', values: 0+89x30}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="kvorum", instance="good", le="1.024"}', values: 0+100x30}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="kvorum", instance="good", le="+Inf"}', values: 0+100x30}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="kvorum", instance="bad", le="0.512"}', values: 0+1x30}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="kvorum", instance="bad", le="1.024"}', values: 0+100x30}
      - {series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="kvorum", instance="bad", le="+Inf"}', values: 0+100x30}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KvorumHighCommitLatency", instance="bad"}', value: 1}
