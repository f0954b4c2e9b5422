# Alert rules for Prometheus. To load them, add this file to `rule_files` in prometheus.yml.
# docs/reference/metrics.md describes the metrics.
groups:
  - name: sixfold
    rules:
      - alert: SixfoldNotWritable
        expr: sixfold_writable == 0 unless sixfold_secondary == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }} is not writable"
          description: "Run `sixfoldctl status` to see the reasons."

      - alert: SixfoldDegraded
        expr: sixfold_degraded == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }} is degraded ({{ $labels.reason }})"
          description: "Run `sixfoldctl status` to see the reasons."

      - alert: SixfoldCertificateExpiring
        expr: sixfold_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the {{ $labels.certificate }} certificate has less than 30 days left"
          description: "Run `sixfoldctl status` on that host to see the remedy."

      - alert: SixfoldCertificateExpiryImminent
        expr: sixfold_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the {{ $labels.certificate }} certificate has less than 7 days left"
          description: "Run `sixfoldctl status` on that host to see the remedy."

      - alert: SixfoldApplyLag
        expr: sixfold_apply_lag_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the apply lag of {{ $labels.az }} is {{ $value }} s"
          description: "The AZ is behind in applying the log. See docs/concepts/health.md."

      - alert: SixfoldWritesAtRisk
        expr: sum by (cluster) (sixfold_copy_healthy) <= 4
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: {{ $value }} of 6 copies are healthy, and writes require 4"
          description: "Writes stop when fewer than 4 copies are healthy. Run `sixfoldctl status` to see which copies are affected and why."

      - alert: SixfoldCopyUnhealthy
        expr: sixfold_copy_healthy == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: copy {{ $labels.copy }} in {{ $labels.az }} cannot acknowledge commits"
          description: "Its disk may have failed or be full. See docs/how-to/manage-disks.md."

      - alert: SixfoldCorruptionDetected
        expr: increase(sixfold_copy_corruptions_found_total[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: corruption was found in copy {{ $labels.copy }} in {{ $labels.az }}"
          description: "Sixfold repairs corrupt data from the other copies. Replace the disk if corruption recurs."

      - alert: SixfoldDiskSpaceLow
        expr: >-
          sixfold_AuroraVolumeBytesLeftTotal < 10 * 2 ^ 30
          or predict_linear(sixfold_AuroraVolumeBytesLeftTotal[6h], 2 * 86400) < 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: a disk that holds a copy is nearly full or will be full within two days"
          description: "Commits fail if fewer than 4 copies have free space. Run `sixfoldctl os-metrics show` to see the usage of each disk."

      - alert: SixfoldBackupFailing
        expr: sixfold_backup_failing == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the backup is not advancing"
          description: "Run `sixfoldctl backup show` to see the cause. The backup gets a gap if it falls behind by more than retain_log_bytes."

      - alert: SixfoldBackupLag
        expr: sixfold_backup_lag_seconds > 600
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the latest restorable time is {{ $value | humanizeDuration }} old"
          description: "Later commits cannot be restored. Run `sixfoldctl backup show` to see the cause."

      - alert: SixfoldBackupNotRestorable
        expr: sixfold_backup_restorable == 0
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the backup has no restorable time"
          description: "The first export has not finished. Run `sixfoldctl backup show` to see the cause."

      - alert: SixfoldBackupVerificationFailed
        expr: sixfold_backup_verification_failed == 1
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the verification of the backup failed"
          description: "The backup may not be restorable. Run `sixfoldctl backup show` to see the cause."

      - alert: SixfoldBackupVerificationOverdue
        expr: time() - sixfold_backup_verification_timestamp_seconds > 2 * sixfold_backup_verify_interval_seconds
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the scheduled verification of the backup is overdue"
          description: "Run `sixfoldctl operation list` to see whether it is still running."

      - alert: SixfoldBackupClockAhead
        expr: sixfold_backup_clock_ahead_seconds > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: commit times are ahead of the clock"
          description: "New commits cannot be restored by time. See docs/reference/backups.md."

      - alert: SixfoldBackupGap
        expr: sixfold_backup_gap == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the backup has a gap"
          description: "Some times in the retention period cannot be restored. Run `sixfoldctl backup show` to see the restorable periods."

      - alert: SixfoldBackupWindowShortened
        expr: sixfold_backup_window_shortened == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the backup covers less than its retention period"
          description: "Some times were given up for lack of space. See docs/reference/backups.md."

      - alert: SixfoldBackupLowOnSpace
        expr: sixfold_backup_low_on_space == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the disk of the backup is nearly full"
          description: "Its history will be thinned out. Free disk space, delete snapshots or set backup.url."

      - alert: SixfoldBackupLostOldPoint
        expr: sixfold_backup_lost_old_point == 1
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the backup has lost its oldest restorable time"
          description: "It cannot undo a change that is an hour old. Give it more space."

      - alert: SixfoldBackupDamaged
        expr: sixfold_backup_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the backup is damaged"
          description: "Run `sixfoldctl backup show` to see the object and the restorable periods."

      - alert: SixfoldNoBackup
        expr: sixfold_backup_enabled == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: there is no backup"
          description: "Set backup.url. See docs/how-to/backups.md."

      - alert: SixfoldBackupSharesDisk
        expr: sixfold_backup_shares_disk == 1
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the backup shares a disk with the data"
          description: "It would be lost with that disk. See docs/how-to/backups.md."

      - alert: SixfoldTransactionsBlocked
        expr: sixfold_BlockedTransactions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: {{ $value }} transactions on {{ $labels.instance }} are waiting for row locks"
          description: "Transactions have been blocked for five minutes. Run `SELECT * FROM sys.innodb_lock_waits` to find the blocking sessions."

      - alert: SixfoldReplicaLag
        expr: sixfold_AuroraReplicaLag > 1000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: reader {{ $labels.instance }} is {{ $value | humanize }} ms behind the writer"
          description: "Reader endpoints skip a reader whose lag exceeds max_replica_lag_ms."

      - alert: SixfoldEtcdNoQuorum
        expr: sixfold_etcd_quorum == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: etcd has no quorum"
          description: "The configuration cannot be changed. See `sixfoldctl status`."

      - alert: SixfoldEtcdMemberDown
        expr: sixfold_etcd_member_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: etcd at {{ $labels.member }} is unavailable"
          description: "Check its host and its log."

      - alert: SixfoldEtcdAlarm
        expr: sixfold_etcd_alarm == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: etcd has raised the alarm {{ $labels.alarm }}"
          description: "The configuration cannot be changed. See docs/reference/hosts.md."

      - alert: SixfoldEtcdLarge
        expr: sixfold_etcd_database_bytes > 2^30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: etcd at {{ $labels.member }} is larger than 1 GiB"
          description: "Its default quota is 2 GiB. Compact and defragment it."

      - alert: SixfoldGlobalLag
        expr: sixfold_global_lag_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "global cluster {{ $labels.global_cluster }}: {{ $labels.member }} is {{ $value | humanizeDuration }} behind the primary"
          description: "A failover would lose the commits of that period. See `sixfoldctl global show`."

      - alert: SixfoldEndpointConnectionFailures
        expr: rate(sixfold_endpoint_failed_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: endpoint {{ $labels.endpoint }} is refusing connections"
          description: "No instance became available within wait_for_writer_ms, or a connection limit was reached."

      - alert: SixfoldInstanceRestarts
        expr: resets(sixfold_EngineUptime[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: instance {{ $labels.instance }} restarted {{ $value }} times in 15 minutes"
          description: "Look for the cause in compute-{{ $labels.instance }}.log and in `sixfoldctl event list --log`."

      - alert: SixfoldUnreachable
        expr: up{job="sixfold"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "sixfoldd at {{ $labels.instance }} is unreachable"
          description: "The cluster's processes may still be running, but without sixfoldd that host performs no restarts or failovers."
