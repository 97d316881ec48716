# Unit tests of the alert rules, for `promtool test rules`. An entry without exp_samples asserts
# that the alert does not fire. check.py requires both kinds of entry for every alert.
rule_files:
  - ../../deploy/monitoring/alerts.yaml
evaluation_interval: 1m
tests:
  - name: GamutNodeDown
    interval: 1m
    input_series:
      - {series: 'up{job="gamut", instance="a"}', values: 1x10 0 1x5 0x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutNodeDown", alertstate="firing"})
        eval_time: 12m
      - expr: count by (instance) (ALERTS{alertname="GamutNodeDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutNodeDown follows a pod to a new address, and ignores other applications
    interval: 1m
    input_series:
      - {series: 'gamut_node_info{job="db", namespace="x", pod="db-0", instance="old", cluster="1"}', values: 1x2 stale}
      - {series: 'up{job="db", namespace="x", pod="db-0", instance="new"}', values: _x3 0x20}
      - {series: 'up{job="db", namespace="y", pod="db-0", instance="other"}', values: 0x20}
      - {series: 'gamut_node_info{job="db", instance="b", cluster="2"}', values: 1x2 stale}
      - {series: 'up{job="db", instance="b"}', values: 1x2 0x20}
      - {series: 'up{job="db", instance="c"}', values: 0x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutNodeDown", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{instance="new"}', value: 1}, {labels: '{instance="b"}', value: 1}]
  - name: GamutClusterDown distinguishes clusters that share a job
    interval: 1m
    input_series:
      - {series: 'gamut_node_info{job="gamut", instance="a", cluster="1"}', values: 1x2 stale}
      - {series: 'gamut_node_info{job="gamut", instance="b", cluster="1"}', values: 1x10 stale}
      - {series: 'gamut_node_info{job="gamut", instance="c", cluster="2"}', values: 1x60}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="GamutClusterDown", alertstate="firing"})
        eval_time: 10m
      - expr: count by (cluster) (ALERTS{alertname="GamutClusterDown", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{cluster="1"}', value: 1}]
  - name: GamutPeerUnreachable
    interval: 1m
    input_series:
      - {series: 'gamut_peer_reachable{job="gamut", instance="a", peer="n2"}', values: 1x10 0x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutPeerUnreachable", alertstate="firing"})
        eval_time: 12m
      - expr: count by (instance) (ALERTS{alertname="GamutPeerUnreachable", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutPartitionWithoutLeader
    interval: 1m
    input_series:
      - {series: 'gamut_replicas_without_leader{job="gamut", instance="a", table="t"}', values: 0x10 1x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutPartitionWithoutLeader", alertstate="firing"})
        eval_time: 11m
      - expr: count by (instance) (ALERTS{alertname="GamutPartitionWithoutLeader", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutPartitionShortOfReplicas
    interval: 1m
    input_series:
      - {series: 'gamut_partitions_short_of_replicas{job="gamut", instance="a", table="t"}', values: 0x10 1x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutPartitionShortOfReplicas", alertstate="firing"})
        eval_time: 11m
      - expr: count by (instance) (ALERTS{alertname="GamutPartitionShortOfReplicas", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutRecoveryStalled
    interval: 1m
    input_series:
      - {series: 'gamut_node_mode{job="gamut", instance="a", state="recovering"}', values: 0x20 1x20}
      - {series: 'gamut_node_mode{job="gamut", instance="a", state="normal"}', values: 1x20 0x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutRecoveryStalled", alertstate="firing"})
        eval_time: 28m
      - expr: count by (instance) (ALERTS{alertname="GamutRecoveryStalled", alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutFrequentLeaderChanges
    interval: 1m
    input_series:
      - {series: 'gamut_raft_leader_changes_total{job="gamut", instance="a"}', values: 0+3x30 100+10x30}
      - {series: 'gamut_replicas{job="gamut", instance="a", table="t", role="leader"}', values: 4x60}
      - {series: 'gamut_replicas{job="gamut", instance="a", table="t", role="follower"}', values: 6x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutFrequentLeaderChanges", alertstate="firing"})
        eval_time: 30m
      - expr: count by (instance) (ALERTS{alertname="GamutFrequentLeaderChanges", alertstate="firing"})
        eval_time: 60m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutUnknownOutcomes
    interval: 1m
    input_series:
      - {series: 'gamut_requests_total{job="gamut", instance="a", operation="put", outcome="unknown"}', values: 0x20 1+1x20}
      - {series: 'gamut_requests_total{job="gamut", instance="a", operation="put", outcome="done"}', values: 0+9x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutUnknownOutcomes", alertstate="firing"})
        eval_time: 25m
      - expr: count by (instance) (ALERTS{alertname="GamutUnknownOutcomes", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutRequestsForwarded
    interval: 1m
    input_series:
      - {series: 'gamut_requests_passed_on_total{job="gamut", instance="a", outcome="answered"}', values: 0x40 1+1x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutRequestsForwarded", alertstate="firing"})
        eval_time: 60m
      - expr: count by (instance) (ALERTS{alertname="GamutRequestsForwarded", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutCertificateExpiring
    interval: 1m
    input_series:
      - {series: 'gamut_certificate_remaining_seconds{job="gamut", instance="a"}', values: 1300000x10 1200000x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutCertificateExpiring", alertstate="firing"})
        eval_time: 10m
      - expr: count by (instance) (ALERTS{alertname="GamutCertificateExpiring", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutClockSkew
    interval: 1m
    input_series:
      - {series: 'gamut_clock_ahead_seconds{job="gamut", instance="a"}', values: 0x10 -0.3x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutClockSkew", alertstate="firing"})
        eval_time: 10m
      - expr: count by (instance) (ALERTS{alertname="GamutClockSkew", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutBackupTooOld fires once for each cluster
    interval: 5m
    input_series:
      - {series: 'gamut_node_info{job="gamut", instance="a", cluster="1"}', values: 1x460}
      - {series: 'gamut_last_backup_timestamp_seconds{job="gamut", instance="a"}', values: 60x460}
      - {series: 'gamut_node_info{job="gamut", instance="b", cluster="1"}', values: 1x460}
      - {series: 'gamut_last_backup_timestamp_seconds{job="gamut", instance="b"}', values: 60x460}
      - {series: 'gamut_node_info{job="gamut", instance="c", cluster="2"}', values: 1x460}
      - {series: 'gamut_last_backup_timestamp_seconds{job="gamut", instance="c"}', values: 60x200 60000x260}
      - {series: 'gamut_node_info{job="gamut", instance="d", cluster="3"}', values: 1x460}
      - {series: 'gamut_last_backup_timestamp_seconds{job="gamut", instance="d"}', values: 0x460}
      - {series: 'gamut_node_info{job="gamut", instance="weekly", cluster="4"}', values: 1x460}
      - {series: 'gamut_last_backup_timestamp_seconds{job="gamut", instance="weekly"}', values: 60x460}
      - {series: 'gamut_backup_interval_seconds{job="gamut", instance="weekly"}', values: 604800x460}
      - {series: 'gamut_node_info{job="gamut", instance="current", cluster="5"}', values: 1x460}
      - {series: 'gamut_last_backup_timestamp_seconds{job="gamut", instance="current"}', values: 0+300x460}
      - {series: 'gamut_backup_interval_seconds{job="gamut", instance="current"}', values: 3600x460}
      - {series: 'gamut_node_info{job="gamut", instance="partitioned", cluster="5"}', values: 1x460}
      - {series: 'gamut_last_backup_timestamp_seconds{job="gamut", instance="partitioned"}', values: 60x460}
      - {series: 'gamut_backup_interval_seconds{job="gamut", instance="partitioned"}', values: 3600x460}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="GamutBackupTooOld", alertstate="firing"})
        eval_time: 35h
      - expr: count by (cluster) (ALERTS{alertname="GamutBackupTooOld", alertstate="firing"})
        eval_time: 37h
        exp_samples: [{labels: '{cluster="1"}', value: 1}]
  - name: GamutBackupMissing works if targets have a cluster label
    interval: 5m
    input_series:
      - {series: 'gamut_node_info{job="db", namespace="x", pod="db-0", instance="a", cluster="eu", exported_cluster="1"}', values: 1x460}
      - {series: 'gamut_last_backup_timestamp_seconds{job="db", namespace="x", pod="db-0", instance="a", cluster="eu"}', values: 0x460}
      - {series: 'gamut_node_info{job="db", namespace="y", pod="db-0", instance="a", cluster="eu", exported_cluster="2"}', values: 1x460}
      - {series: 'gamut_last_backup_timestamp_seconds{job="db", namespace="y", pod="db-0", instance="a", cluster="eu"}', values: 0x200 60000x260}
    promql_expr_test:
      - expr: count by (exported_cluster) (ALERTS{alertname="GamutBackupMissing", alertstate="firing"})
        eval_time: 35h
      - expr: count by (exported_cluster) (ALERTS{alertname="GamutBackupMissing", alertstate="firing"})
        eval_time: 37h
        exp_samples: [{labels: '{exported_cluster="1"}', value: 1}]
  - name: GamutBackupFailing
    interval: 1m
    input_series:
      - {series: 'gamut_node_info{job="gamut", instance="a", cluster="1"}', values: 1x40}
      - {series: 'gamut_backup_failing{job="gamut", instance="a"}', values: 0x10 1x30}
      - {series: 'gamut_catalog_version{job="gamut", instance="a"}', values: 9x40}
      - {series: 'gamut_node_info{job="gamut", instance="outdated-ok", cluster="1"}', values: 1x40}
      - {series: 'gamut_backup_failing{job="gamut", instance="outdated-ok"}', values: 0x40}
      - {series: 'gamut_catalog_version{job="gamut", instance="outdated-ok"}', values: 5x40}
      - {series: 'gamut_node_info{job="gamut", instance="outdated-failing", cluster="1"}', values: 1x40}
      - {series: 'gamut_backup_failing{job="gamut", instance="outdated-failing"}', values: 1x40}
      - {series: 'gamut_catalog_version{job="gamut", instance="outdated-failing"}', values: 5x40}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="GamutBackupFailing", alertstate="firing"})
        eval_time: 20m
      - expr: count by (cluster) (ALERTS{alertname="GamutBackupFailing", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{cluster="1"}', value: 1}]
  - name: GamutBackupRepositoryUnusable
    interval: 1m
    input_series:
      - {series: 'gamut_backup_repository_unusable{job="gamut", instance="a"}', values: 0x10 1x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutBackupRepositoryUnusable", alertstate="firing"})
        eval_time: 20m
      - expr: count by (instance) (ALERTS{alertname="GamutBackupRepositoryUnusable", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutArchiveLagging ignores a node that is out of date
    interval: 1m
    input_series:
      - {series: 'gamut_node_info{job="gamut", instance="a", cluster="1"}', values: 1x40}
      - {series: 'gamut_archive_lag_seconds{job="gamut", instance="a"}', values: 9x20 69+60x20}
      - {series: 'gamut_node_info{job="gamut", instance="b", cluster="1"}', values: 1x40}
      - {series: 'gamut_archive_lag_seconds{job="gamut", instance="b"}', values: 0+60x40}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="GamutArchiveLagging", alertstate="firing"})
        eval_time: 20m
      - expr: count by (cluster) (ALERTS{alertname="GamutArchiveLagging", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{cluster="1"}', value: 1}]
  - name: GamutWritesLost
    interval: 1m
    input_series:
      - {series: 'gamut_lost_writes_total{job="gamut", instance="a"}', values: 0x10 1x90}
      - {series: 'gamut_node_uptime_seconds{job="gamut", instance="a"}', values: 9000+60x100}
      - {series: 'gamut_lost_writes_total{job="gamut", instance="new"}', values: _x15 1x85}
      - {series: 'gamut_node_uptime_seconds{job="gamut", instance="new"}', values: _x15 10+60x85}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutWritesLost", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}, {labels: '{instance="new"}', value: 1}]
      - expr: count by (instance) (ALERTS{alertname="GamutWritesLost", alertstate="firing"})
        eval_time: 90m
  - name: GamutReplicaBehind
    interval: 1m
    input_series:
      - {series: 'gamut_replica_behind_seconds{job="gamut", instance="a", table="t"}', values: 60x10 61x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutReplicaBehind", alertstate="firing"})
        eval_time: 10m
      - expr: count by (instance) (ALERTS{alertname="GamutReplicaBehind", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutReplicationLagGrowing
    interval: 1m
    input_series:
      - {series: 'gamut_replica_lag_entries{job="gamut", instance="a", table="t"}', values: 0+40x20 9000-200x30 3000+500x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutReplicationLagGrowing", alertstate="firing"})
        eval_time: 50m
      - expr: count by (instance) (ALERTS{alertname="GamutReplicationLagGrowing", alertstate="firing"})
        eval_time: 70m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutReplicasDiverged
    interval: 1m
    input_series:
      - {series: 'gamut_replica_differences_total{job="gamut", instance="a", table="t"}', values: 0x10 1x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutReplicasDiverged", alertstate="firing"})
        eval_time: 10m
      - expr: count by (instance) (ALERTS{alertname="GamutReplicasDiverged", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutReplicaChecksStopped
    interval: 1m
    input_series:
      - {series: 'gamut_replica_comparisons_total{job="gamut", instance="a", table="t"}', values: 0+6x50 300x50}
      - {series: 'gamut_replicas{job="gamut", instance="a", table="t", role="home"}', values: 1x100}
      - {series: 'gamut_table_replication_factor{job="gamut", instance="a", table="t", strategy="leaderless"}', values: 3x100}
      - {series: 'gamut_replica_comparisons_total{job="gamut", instance="a", table="one"}', values: 0x100}
      - {series: 'gamut_replicas{job="gamut", instance="a", table="one", role="home"}', values: 1x100}
      - {series: 'gamut_table_replication_factor{job="gamut", instance="a", table="one", strategy="leaderless"}', values: 1x100}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutReplicaChecksStopped", alertstate="firing"})
        eval_time: 50m
      - expr: count by (instance) (ALERTS{alertname="GamutReplicaChecksStopped", alertstate="firing"})
        eval_time: 100m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutJournalDamaged
    interval: 1m
    input_series:
      - {series: 'gamut_replicas_damaged_total{job="gamut", instance="a"}', values: 0x10 1x90}
      - {series: 'gamut_node_uptime_seconds{job="gamut", instance="a"}', values: 9000+60x100}
      - {series: 'gamut_replicas_damaged_total{job="gamut", instance="new"}', values: _x15 1x85}
      - {series: 'gamut_node_uptime_seconds{job="gamut", instance="new"}', values: _x15 10+60x85}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutJournalDamaged", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}, {labels: '{instance="new"}', value: 1}]
      - expr: count by (instance) (ALERTS{alertname="GamutJournalDamaged", alertstate="firing"})
        eval_time: 90m
  - name: GamutStoreErrors
    interval: 1m
    input_series:
      - {series: 'gamut_store_background_errors_total{job="gamut", instance="a", loop="0"}', values: 0x10 1x90}
      - {series: 'gamut_node_uptime_seconds{job="gamut", instance="a"}', values: 9000+60x100}
      - {series: 'gamut_store_background_errors_total{job="gamut", instance="new", loop="0"}', values: _x15 1x85}
      - {series: 'gamut_node_uptime_seconds{job="gamut", instance="new"}', values: _x15 10+60x85}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutStoreErrors", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}, {labels: '{instance="new"}', value: 1}]
      - expr: count by (instance) (ALERTS{alertname="GamutStoreErrors", alertstate="firing"})
        eval_time: 90m
  - name: GamutConsumerLagging fires once, in the right namespace
    interval: 1m
    input_series:
      - {series: 'gamut_node_info{job="db", namespace="x", pod="db-0", instance="a", cluster="1"}', values: 1x60}
      - {series: 'gamut_consumer_lag_seconds{job="db", namespace="x", pod="db-0", instance="a", consumer="mailer", table="t"}', values: 300x10 301x10}
      - {series: 'gamut_node_info{job="db", namespace="x", pod="db-0", instance="b", cluster="1"}', values: 1x60}
      - {series: 'gamut_consumer_lag_seconds{job="db", namespace="x", pod="db-0", instance="b", consumer="mailer", table="t"}', values: 300x10 301x10}
      - {series: 'gamut_node_info{job="db", namespace="y", pod="db-0", instance="a", cluster="2"}', values: 1x60}
      - {series: 'gamut_consumer_lag_seconds{job="db", namespace="y", pod="db-0", instance="a", consumer="mailer", table="t"}', values: 0x20}
    promql_expr_test:
      - expr: count by (namespace, consumer) (ALERTS{alertname="GamutConsumerLagging", alertstate="firing"})
        eval_time: 10m
      - expr: count by (namespace, consumer) (ALERTS{alertname="GamutConsumerLagging", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{namespace="x", consumer="mailer"}', value: 1}]
  - name: GamutConsumerFailed
    interval: 1m
    input_series:
      - {series: 'gamut_node_info{job="gamut", instance="a", cluster="1"}', values: 1x60}
      - {series: 'gamut_consumer_state{job="gamut", instance="a", consumer="mailer", table="t", state="running"}', values: 1x10 0x10}
      - {series: 'gamut_consumer_state{job="gamut", instance="a", consumer="mailer", table="t", state="expired"}', values: 0x10 1x10}
    promql_expr_test:
      - expr: count by (state) (ALERTS{alertname="GamutConsumerFailed", alertstate="firing"})
        eval_time: 10m
      - expr: count by (state) (ALERTS{alertname="GamutConsumerFailed", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{state="expired"}', value: 1}]
  - name: GamutDiskSpaceLow
    interval: 1m
    input_series:
      - {series: 'gamut_disk_available_bytes{job="gamut", instance="a"}', values: 16x10 14x10}
      - {series: 'gamut_disk_size_bytes{job="gamut", instance="a"}', values: 100x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutDiskSpaceLow", alertstate="firing"})
        eval_time: 10m
      - expr: count by (instance) (ALERTS{alertname="GamutDiskSpaceLow", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutDiskFillingUp
    interval: 1m
    input_series:
      - {series: 'gamut_disk_available_bytes{job="gamut", instance="a"}', values: 3900x120 3900-10x180}
      - {series: 'gamut_disk_size_bytes{job="gamut", instance="a"}', values: 10000x300}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutDiskFillingUp", alertstate="firing"})
        eval_time: 2h
      - expr: count by (instance) (ALERTS{alertname="GamutDiskFillingUp", alertstate="firing"})
        eval_time: 5h
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutDiskFull
    interval: 1m
    input_series:
      - {series: 'gamut_node_mode{job="gamut", instance="a", state="full"}', values: 0x20 1x20}
      - {series: 'gamut_node_mode{job="gamut", instance="a", state="normal"}', values: 1x20 0x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutDiskFull", alertstate="firing"})
        eval_time: 20m
      - expr: count by (instance) (ALERTS{alertname="GamutDiskFull", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutJournalUnwritable
    interval: 1m
    input_series:
      - {series: 'gamut_node_mode{job="gamut", instance="a", state="unwritable"}', values: 0x20 1x20}
      - {series: 'gamut_node_mode{job="gamut", instance="a", state="normal"}', values: 1x20 0x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutJournalUnwritable", alertstate="firing"})
        eval_time: 20m
      - expr: count by (instance) (ALERTS{alertname="GamutJournalUnwritable", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutNodeBusy
    interval: 1m
    input_series:
      - {series: 'gamut_busy_ratio{job="gamut", instance="a", of="disk"}', values: 0.8x20 0.9x20}
      - {series: 'gamut_busy_ratio{job="gamut", instance="a", of="loop_work"}', values: 0.5x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutNodeBusy", alertstate="firing"})
        eval_time: 20m
      - expr: count by (instance) (ALERTS{alertname="GamutNodeBusy", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutLoadShedding
    interval: 1m
    input_series:
      - {series: 'gamut_requests_overloaded_total{job="gamut", instance="a", priority="interactive", cause="busy"}', values: 0x20 1+1x20}
      - {series: 'gamut_requests_overloaded_total{job="gamut", instance="b", priority="background", cause="busy"}', values: 0+9x40}
      - {series: 'gamut_requests_total{job="gamut", instance="b", operation="read_changes", outcome="overloaded"}', values: 0+9x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutLoadShedding", alertstate="firing"})
        eval_time: 25m
      - expr: count by (instance) (ALERTS{alertname="GamutLoadShedding", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutLoadShedding covers rejections outside admission control
    interval: 1m
    input_series:
      - {series: 'gamut_requests_total{job="gamut", instance="a", operation="put", outcome="overloaded"}', values: 0+1x20}
      - {series: 'gamut_requests_overloaded_total{job="gamut", instance="a", priority="background", cause="busy"}', values: 0x20}
      - {series: 'gamut_requests_total{job="gamut", instance="b", operation="put", outcome="overloaded"}', values: 0+5x20}
      - {series: 'gamut_requests_total{job="gamut", instance="b", operation="read_changes", outcome="overloaded"}', values: 0+9x20}
      - {series: 'gamut_requests_overloaded_total{job="gamut", instance="b", priority="background", cause="busy"}', values: 0+9x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutLoadShedding", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}, {labels: '{instance="b"}', value: 1}]
  - name: GamutJournalSyncSlow
    interval: 1m
    input_series:
      - {series: 'gamut_journal_sync_duration_seconds_bucket{job="gamut", instance="a", le="0.01"}', values: 0+100x20 2090+90x20}
      - {series: 'gamut_journal_sync_duration_seconds_bucket{job="gamut", instance="a", le="1.0"}', values: 0+100x40}
      - {series: 'gamut_journal_sync_duration_seconds_bucket{job="gamut", instance="a", le="+Inf"}', values: 0+100x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutJournalSyncSlow", alertstate="firing"})
        eval_time: 20m
      - expr: count by (instance) (ALERTS{alertname="GamutJournalSyncSlow", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutWorkerQueueFull
    interval: 1m
    input_series:
      - {series: 'gamut_worker_queue_jobs{job="gamut", instance="a", worker="w"}', values: 80x10 81x10}
      - {series: 'gamut_worker_queue_limit_jobs{job="gamut", instance="a", worker="w"}', values: 100x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutWorkerQueueFull", alertstate="firing"})
        eval_time: 10m
      - expr: count by (instance) (ALERTS{alertname="GamutWorkerQueueFull", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutPeerFramesDropped
    interval: 1m
    input_series:
      - {series: 'gamut_peer_dropped_frames_total{job="gamut", instance="a", peer="n2"}', values: 0+5x40}
      - {series: 'gamut_peer_reachable{job="gamut", instance="a", peer="n2"}', values: 0x20 1x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutPeerFramesDropped", alertstate="firing"})
        eval_time: 20m
      - expr: count by (instance) (ALERTS{alertname="GamutPeerFramesDropped", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
  - name: GamutFileDescriptorsLow
    interval: 1m
    input_series:
      - {series: 'gamut_node_info{job="gamut", instance="a", cluster="1"}', values: 1x60}
      - {series: 'process_files_open_files{job="gamut", instance="a"}', values: 80x10 81x10}
      - {series: 'process_files_max_files{job="gamut", instance="a"}', values: 100x20}
      - {series: 'process_files_open_files{job="other", instance="o"}', values: 99x20}
      - {series: 'process_files_max_files{job="other", instance="o"}', values: 100x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="GamutFileDescriptorsLow", alertstate="firing"})
        eval_time: 10m
      - expr: count by (instance) (ALERTS{alertname="GamutFileDescriptorsLow", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="a"}', value: 1}]
