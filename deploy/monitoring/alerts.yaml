# Prometheus alert rules for Gamut. See docs/how-to/operate/monitor.md.
#
# A node is identified by job, namespace and instance; namespace is empty outside Kubernetes. Rules
# about a whole cluster take its ID from the label `cluster` of gamut_node_info, which Prometheus
# renames to `exported_cluster` if the target has a `cluster` label of its own.
groups:
  - name: gamut-availability
    rules:
      # A target is a node if its job is named after Gamut, or if it or its pod was one recently.
      - alert: GamutNodeDown
        expr: |
          up{job=~".*gamut.*"} == 0
          or (up == 0 and on (job, namespace, instance) last_over_time(gamut_node_info[1d]))
          or (up == 0 and on (job, namespace, pod) last_over_time(gamut_node_info{pod!=""}[1d]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} does not respond."
          description: "Check its log and its host."

      # Deleted pods have no `up` series, so GamutNodeDown does not report them.
      - alert: GamutClusterDown
        expr: |
          group by (job, namespace, cluster, exported_cluster) (last_over_time(gamut_node_info[1d]))
          unless group by (job, namespace, cluster, exported_cluster) (gamut_node_info)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No node of cluster {{ $labels.cluster }} responds."
          description: >-
            Check the nodes. If you removed the cluster, silence this alert; it ends after a day.

      - alert: GamutPeerUnreachable
        expr: gamut_peer_reachable == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} cannot reach {{ $labels.peer }}."
          description: "Check that node, then the network."

      - alert: GamutPartitionWithoutLeader
        expr: gamut_replicas_without_leader > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Partitions of {{ $labels.table }} have no leader on {{ $labels.instance }}."
          description: "They accept no writes. Check how many nodes are reachable."

      - alert: GamutPartitionShortOfReplicas
        expr: gamut_partitions_short_of_replicas > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The single-leader table {{ $labels.table }} reaches too few replicas."
          description: >-
            It rejects writes, or acknowledges them with too few replicas. Start the node that
            `gamut status {{ $labels.table }}` reports.

      - alert: GamutRecoveryStalled
        expr: gamut_node_mode{state="recovering"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has been recovering for ten minutes."
          description: "It serves no requests. Check its log."

      - alert: GamutFrequentLeaderChanges
        expr: |
          increase(gamut_raft_leader_changes_total[10m])
          > on (job, namespace, instance)
          4 * sum by (job, namespace, instance) (gamut_replicas{role=~"leader|follower|.*candidate"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Partitions on {{ $labels.instance }} keep changing their leaders."
          description: >-
            Pauses, slow syncs or network problems cause failovers. Check jvm_gc_pause_seconds and
            gamut_journal_sync_duration_seconds.

      - alert: GamutUnknownOutcomes
        expr: sum without (operation) (rate(gamut_requests_total{outcome="unknown"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Writes on {{ $labels.instance }} end with an unknown outcome."
          description: "Clients cannot tell whether they were applied. Check for leader changes."

      - alert: GamutRequestsForwarded
        expr: sum without (outcome) (rate(gamut_requests_passed_on_total[5m])) > 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "Node {{ $labels.instance }} forwards requests for its clients."
          description: >-
            Clients cannot reach some replicas. This is expected behind a load balancer or a
            forwarded port. Otherwise, check the network between clients and nodes.

      - alert: GamutCertificateExpiring
        expr: gamut_certificate_remaining_seconds < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within two weeks."
          description: "Clients and nodes will be unable to connect. Rotate the certificate."

      - alert: GamutClockSkew
        expr: gamut_clock_ahead_seconds != 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is off by more than 0.2 seconds."
          description: "The cluster uses the time of the other nodes. Check NTP."

  - name: gamut-data
    rules:
      - alert: GamutBackupTooOld
        expr: |
          time() - max by (job, namespace, cluster, exported_cluster) (
            (gamut_last_backup_timestamp_seconds > 0)
            * on (job, namespace, instance) group_left (cluster, exported_cluster) gamut_node_info
          ) > 36 * 3600
          unless group by (job, namespace, cluster, exported_cluster) (
            (time() - gamut_last_backup_timestamp_seconds < 1.5 * gamut_backup_interval_seconds)
            * on (job, namespace, instance) group_left (cluster, exported_cluster) gamut_node_info
          )
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has had no complete backup for 36 hours."
          description: "Run `gamut status` or `gamut backup` to see the cause."

      - alert: GamutBackupMissing
        expr: |
          max by (job, namespace, cluster, exported_cluster) (
            gamut_last_backup_timestamp_seconds
            * on (job, namespace, instance) group_left (cluster, exported_cluster) gamut_node_info
          ) == 0
        for: 36h
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has never had a complete backup."
          description: "Run `gamut backup schedule set`."

      # A node with an outdated catalog neither raises nor hides this alert.
      - alert: GamutBackupFailing
        expr: |
          max by (job, namespace, cluster, exported_cluster) (
            gamut_backup_failing
            * on (job, namespace, instance) group_left (cluster, exported_cluster) gamut_node_info
            unless on (job, namespace, instance) (
              gamut_catalog_version
              * on (job, namespace, instance) group_left (cluster, exported_cluster) gamut_node_info
              < on (job, namespace, cluster, exported_cluster) group_left
              max by (job, namespace, cluster, exported_cluster) (
                gamut_catalog_version
                * on (job, namespace, instance) group_left (cluster, exported_cluster) gamut_node_info
              )
            )
          ) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The backup schedule of cluster {{ $labels.cluster }} is failing."
          description: "`gamut backup schedule show` prints the error."

      - alert: GamutBackupRepositoryUnusable
        expr: gamut_backup_repository_unusable == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} cannot open the backup repository."
          description: "It cannot run the schedule. Its `backup-failed` log event has the cause."

      # A node that is cut off from the catalog overestimates the lag, so the smallest value counts.
      - alert: GamutArchiveLagging
        expr: |
          min by (job, namespace, cluster, exported_cluster) (
            gamut_archive_lag_seconds
            * on (job, namespace, instance) group_left (cluster, exported_cluster) gamut_node_info
          ) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has no recent restore point."
          description: >-
            Recent writes would be lost with the cluster. `gamut backup schedule show` prints the
            cause. This is expected during the first backup of a large table.

      # The second condition covers events between the start of a node and its first scrape.
      - alert: GamutWritesLost
        expr: |
          increase(gamut_lost_writes_total[1h]) > 0
          or (gamut_lost_writes_total > 0 and on (job, namespace, instance) gamut_node_uptime_seconds < 3600)
        labels: {severity: critical}
        annotations:
          summary: "A failover lost acknowledged writes, according to {{ $labels.instance }}."
          description: >-
            List them with `gamut losses TABLE`. Its option `--restore-all` restores them.

      - alert: GamutReplicaBehind
        expr: gamut_replica_behind_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A replica of {{ $labels.table }} is down or lagging, according to {{ $labels.instance }}."
          description: >-
            Find it with `gamut status {{ $labels.table }}`. In a leaderless table, the other
            replicas accumulate its missed writes and retain tombstones; run `gamut repair status`.

      - alert: GamutReplicationLagGrowing
        expr: gamut_replica_lag_entries > 1000 and deriv(gamut_replica_lag_entries[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A follower of {{ $labels.table }} is falling behind {{ $labels.instance }}."
          description: "Check the follower's disk and gamut_store_write_stopped."

      - alert: GamutReplicasDiverged
        expr: gamut_replica_differences_total > 0
        labels: {severity: critical}
        annotations:
          summary: "Replicas of {{ $labels.table }} differ, according to {{ $labels.instance }}."
          description: >-
            The cause is disk corruption or a bug. The `replica-differs` log events list the keys.

      - alert: GamutReplicaChecksStopped
        expr: |
          increase(gamut_replica_comparisons_total[10m]) == 0
          and on (job, namespace, instance, table) gamut_replicas{role="home"}
          and on (job, namespace, instance, table) gamut_table_replication_factor{strategy="leaderless"} > 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} no longer compares its replicas of {{ $labels.table }}."
          description: >-
            Divergence would go unnoticed. Look for a lagging or stopped replica, and run `gamut
            repair {{ $labels.table }}`.

      - alert: GamutJournalDamaged
        expr: |
          increase(gamut_replicas_damaged_total[1h]) > 0
          or (gamut_replicas_damaged_total > 0 and on (job, namespace, instance) gamut_node_uptime_seconds < 3600)
        labels: {severity: critical}
        annotations:
          summary: "The journal of {{ $labels.instance }} has lost records."
          description: "The affected replicas are rebuilt. Replace the disk."

      - alert: GamutStoreErrors
        expr: |
          increase(gamut_store_background_errors_total[1h]) > 0
          or (gamut_store_background_errors_total > 0
            and on (job, namespace, instance) gamut_node_uptime_seconds < 3600)
        labels: {severity: critical}
        annotations:
          summary: "Flushes or compactions fail on {{ $labels.instance }}."
          description: "Check the log of the node. Replace the disk if it has corrupted data."

      # Every node reports all consumers of its cluster.
      - alert: GamutConsumerLagging
        expr: |
          max by (job, namespace, cluster, exported_cluster, consumer, table) (
            gamut_consumer_lag_seconds
            * on (job, namespace, instance) group_left (cluster, exported_cluster) gamut_node_info
          ) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Consumer {{ $labels.consumer }} of {{ $labels.table }} is over five minutes behind."
          description: "Check `gamut status` and the application's log."

      - alert: GamutConsumerFailed
        expr: |
          max by (job, namespace, cluster, exported_cluster, consumer, table, state) (
            gamut_consumer_state{state=~"stuck|expired"}
            * on (job, namespace, instance) group_left (cluster, exported_cluster) gamut_node_info
          ) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Consumer {{ $labels.consumer }} of {{ $labels.table }} is {{ $labels.state }}."
          description: >-
            The handler of a stuck consumer fails or hangs. An expired consumer has missed changes
            that are no longer retained, and must be restarted from a new position.

  - name: gamut-resources
    rules:
      - alert: GamutDiskSpaceLow
        expr: gamut_disk_available_bytes / gamut_disk_size_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} free."
          description: "Enlarge the disk, delete data or add nodes."

      - alert: GamutDiskFillingUp
        expr: |
          gamut_disk_available_bytes / gamut_disk_size_bytes < 0.4
          and predict_linear(gamut_disk_available_bytes[6h], 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day at the current rate."
          description: "Enlarge the disk, delete data or add nodes."

      - alert: GamutDiskFull
        expr: gamut_node_mode{state=~"full|catching_up_read_only"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk or journal of {{ $labels.instance }} is full."
          description: >-
            The node accepts only reads and deletes. Free space, and check
            gamut_journal_pinning_partitions.

      - alert: GamutJournalUnwritable
        expr: gamut_node_mode{state="unwritable"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "An I/O error blocks the journal of {{ $labels.instance }}."
          description: >-
            The node accepts only reads and deletes. Fix the error in the `no-room` log event.

      - alert: GamutNodeBusy
        expr: max without (of) (gamut_busy_ratio) > 0.85
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} has little capacity left."
          description: >-
            Background work waits, and batch work soon will. Add nodes or reduce the load.

      - alert: GamutLoadShedding
        # Background work, such as a migration, is also throttled on a node with spare capacity.
        # The second condition covers rejections that gamut_requests_overloaded_total omits.
        expr: >-
          sum without (priority, cause)
          (rate(gamut_requests_overloaded_total{priority!="background"}[5m])) > 0
          or
          sum without (operation, outcome) (rate(gamut_requests_total{outcome="overloaded"}[5m]))
          > 1.01 * sum without (priority, cause)
          (rate(gamut_requests_overloaded_total{priority="background"}[5m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} rejects requests because it is overloaded."
          description: >-
            Find the cause in gamut_requests_overloaded_total. Add nodes, or send fewer or smaller
            requests.

      - alert: GamutJournalSyncSlow
        expr: histogram_quantile(0.99, rate(gamut_journal_sync_duration_seconds_bucket[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Journal syncs on {{ $labels.instance }} take over 50 ms at the 99th percentile."
          description: "This delays every write. Use a faster disk or reduce its load."

      - alert: GamutWorkerQueueFull
        expr: gamut_worker_queue_jobs / gamut_worker_queue_limit_jobs > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The queue of {{ $labels.worker }} on {{ $labels.instance }} is nearly full."
          description: "Use a faster disk or reduce its load."

      - alert: GamutPeerFramesDropped
        expr: rate(gamut_peer_dropped_frames_total[5m]) > 0 and gamut_peer_reachable == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} drops frames for the reachable {{ $labels.peer }}."
          description: "The network is saturated. Check its capacity."

      # Other Java applications export these metrics too.
      - alert: GamutFileDescriptorsLow
        expr: |
          process_files_open_files / process_files_max_files > 0.8
          and on (job, namespace, instance) gamut_node_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.instance }} is running out of file descriptors."
          description: "Raise `ulimit -n`."
