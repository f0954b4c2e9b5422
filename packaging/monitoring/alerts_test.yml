# Unit tests for alerts.yml. Run them with: promtool test rules alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 10s
tests:
  # The certificates have 31, 29 and 6 days left.
  - interval: 1m
    input_series:
      - series: sixfold_certificate_expiry_timestamp_seconds{cluster="demo", certificate="client_ca"}
        values: 2678400+0x10
      - series: sixfold_certificate_expiry_timestamp_seconds{cluster="demo", certificate="host"}
        values: 2505600+0x10
      - series: sixfold_certificate_expiry_timestamp_seconds{cluster="demo", certificate="server"}
        values: 518400+0x10
    alert_rule_test:
      - eval_time: 10m
        alertname: SixfoldCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo, certificate: host}
            exp_annotations:
              summary: "cluster demo: the host certificate has less than 30 days left"
              description: "Run `sixfoldctl status` on that host to see the remedy."
          - exp_labels: {severity: warning, cluster: demo, certificate: server}
            exp_annotations:
              summary: "cluster demo: the server certificate has less than 30 days left"
              description: "Run `sixfoldctl status` on that host to see the remedy."
      - eval_time: 10m
        alertname: SixfoldCertificateExpiryImminent
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo, certificate: server}
            exp_annotations:
              summary: "cluster demo: the server certificate has less than 7 days left"
              description: "Run `sixfoldctl status` on that host to see the remedy."
  - name: problems of etcd
    interval: 10s
    input_series:
      - {series: 'sixfold_etcd_quorum{cluster="demo"}', values: '0x60'}
      - {series: 'sixfold_etcd_member_up{cluster="demo", member="https://a:7408"}', values: '0x60'}
      - {series: 'sixfold_etcd_alarm{cluster="demo", alarm="NOSPACE"}', values: '1x60'}
      - {series: 'sixfold_etcd_database_bytes{cluster="demo", member="https://a:7408"}', values: '1500000000x60'}
    alert_rule_test:
      - eval_time: 6m
        alertname: SixfoldEtcdNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo}
            exp_annotations:
              summary: "cluster demo: etcd has no quorum"
              description: "The configuration cannot be changed. See `sixfoldctl status`."
      - eval_time: 6m
        alertname: SixfoldEtcdMemberDown
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo, member: "https://a:7408"}
            exp_annotations:
              summary: "cluster demo: etcd at https://a:7408 is unavailable"
              description: "Check its host and its log."
      - eval_time: 6m
        alertname: SixfoldEtcdAlarm
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo, alarm: "NOSPACE"}
            exp_annotations:
              summary: "cluster demo: etcd has raised the alarm NOSPACE"
              description: "The configuration cannot be changed. See docs/reference/hosts.md."
      - eval_time: 6m
        alertname: SixfoldEtcdLarge
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo, member: "https://a:7408"}
            exp_annotations:
              summary: "cluster demo: etcd at https://a:7408 is larger than 1 GiB"
              description: "Its default quota is 2 GiB. Compact and defragment it."

  - name: a healthy cluster
    interval: 10s
    input_series:
      - {series: 'sixfold_writable{cluster="demo"}', values: '1x60'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-a", copy="1"}', values: '1x60'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-a", copy="2"}', values: '1x60'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-b", copy="3"}', values: '1x60'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-b", copy="4"}', values: '1x60'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-c", copy="5"}', values: '1x60'}
      - {series: 'sixfold_AuroraReplicaLag{cluster="demo", instance="db-2"}', values: '0.4x60'}
      - {series: 'sixfold_EngineUptime{cluster="demo", instance="db-1"}', values: '0+10x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: SixfoldNotWritable, exp_alerts: []}
      - {eval_time: 5m, alertname: SixfoldWritesAtRisk, exp_alerts: []}
      - {eval_time: 5m, alertname: SixfoldReplicaLag, exp_alerts: []}
      - {eval_time: 5m, alertname: SixfoldInstanceRestarts, exp_alerts: []}

  - name: no writer for half a minute
    interval: 10s
    input_series:
      - {series: 'sixfold_writable{cluster="demo"}', values: '1 1 1 0 0 0 0 1 1'}
    alert_rule_test:
      - eval_time: 1m
        alertname: SixfoldNotWritable
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo}
            exp_annotations:
              summary: "cluster demo is not writable"
              description: "Run `sixfoldctl status` to see the reasons."
      - {eval_time: 80s, alertname: SixfoldNotWritable, exp_alerts: []}

  - name: an AZ cannot apply the log
    interval: 10s
    input_series:
      - {series: 'sixfold_degraded{cluster="demo", reason="apply"}', values: '1x60'}
      - {series: 'sixfold_degraded{cluster="demo", reason="quorum"}', values: '0x60'}
      - {series: 'sixfold_apply_lag_seconds{cluster="demo", az="az-b"}', values: '0+10x60'}
    alert_rule_test:
      - {eval_time: 1m, alertname: SixfoldDegraded, exp_alerts: []}
      - eval_time: 6m
        alertname: SixfoldDegraded
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo, reason: apply}
            exp_annotations:
              summary: "cluster demo is degraded (apply)"
              description: "Run `sixfoldctl status` to see the reasons."
      - eval_time: 2m
        alertname: SixfoldApplyLag
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo, az: az-b}
            exp_annotations:
              summary: "cluster demo: the apply lag of az-b is 120 s"
              description: "The AZ is behind in applying the log. See docs/concepts/health.md."

  - name: an AZ is down
    interval: 10s
    input_series:
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-a", copy="1"}', values: '1x200'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-a", copy="2"}', values: '1x200'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-b", copy="3"}', values: '1x200'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-b", copy="4"}', values: '1x200'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-c", copy="5"}', values: '0x200'}
      - {series: 'sixfold_copy_healthy{cluster="demo", az="az-c", copy="6"}', values: '0x200'}
    alert_rule_test:
      - eval_time: 1m
        alertname: SixfoldWritesAtRisk
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo}
            exp_annotations:
              summary: "cluster demo: 4 of 6 copies are healthy, and writes require 4"
              description: "Writes stop when fewer than 4 copies are healthy. Run `sixfoldctl status` to see which copies are affected and why."
      - {eval_time: 10m, alertname: SixfoldCopyUnhealthy, exp_alerts: []}
      - eval_time: 20m
        alertname: SixfoldCopyUnhealthy
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo, az: az-c, copy: "5"}
            exp_annotations:
              summary: "cluster demo: copy 5 in az-c cannot acknowledge commits"
              description: "Its disk may have failed or be full. See docs/how-to/manage-disks.md."
          - exp_labels: {severity: warning, cluster: demo, az: az-c, copy: "6"}
            exp_annotations:
              summary: "cluster demo: copy 6 in az-c cannot acknowledge commits"
              description: "Its disk may have failed or be full. See docs/how-to/manage-disks.md."

  - name: a disk that will be full tomorrow
    interval: 10m
    input_series:
      - {series: 'sixfold_AuroraVolumeBytesLeftTotal{cluster="demo"}', values: '400000000000-2000000000x60'}
      - {series: 'sixfold_AuroraVolumeBytesLeftTotal{cluster="roomy"}', values: '400000000000-200000000x60'}
    alert_rule_test:
      - eval_time: 6h
        alertname: SixfoldDiskSpaceLow
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo}
            exp_annotations:
              summary: "cluster demo: a disk that holds a copy is nearly full or will be full within two days"
              description: "Commits fail if fewer than 4 copies have free space. Run `sixfoldctl os-metrics show` to see the usage of each disk."

  - name: transactions that stay blocked
    interval: 10s
    input_series:
      - {series: 'sixfold_BlockedTransactions{cluster="demo", instance="db-1"}', values: '0x5 3x60'}
    alert_rule_test:
      - {eval_time: 4m, alertname: SixfoldTransactionsBlocked, exp_alerts: []}
      - eval_time: 8m
        alertname: SixfoldTransactionsBlocked
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo, instance: db-1}
            exp_annotations:
              summary: "cluster demo: 3 transactions on db-1 are waiting for row locks"
              description: "Transactions have been blocked for five minutes. Run `SELECT * FROM sys.innodb_lock_waits` to find the blocking sessions."

  - name: a healthy backup
    interval: 1m
    input_series:
      - {series: 'sixfold_backup_enabled{cluster="demo"}', values: '1x120'}
      - {series: 'sixfold_backup_shares_disk{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_failing{cluster="demo"}', values: '0x118 1 1'}
      - {series: 'sixfold_backup_restorable{cluster="demo"}', values: '0x10 1x109'}
      - {series: 'sixfold_backup_lag_seconds{cluster="demo"}', values: '2x120'}
      - {series: 'sixfold_backup_clock_ahead_seconds{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_gap{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_window_shortened{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_low_on_space{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_lost_old_point{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_damaged{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_verification_failed{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_verify_interval_seconds{cluster="demo"}', values: '3600x120'}
      - {series: 'sixfold_backup_verification_timestamp_seconds{cluster="demo"}', values: '0x59 3600x60'}
    alert_rule_test:
      - {eval_time: 2h, alertname: SixfoldBackupFailing, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupLag, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupNotRestorable, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupVerificationFailed, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupVerificationOverdue, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupClockAhead, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupGap, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupWindowShortened, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupLowOnSpace, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupLostOldPoint, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupDamaged, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldNoBackup, exp_alerts: []}
      - {eval_time: 2h, alertname: SixfoldBackupSharesDisk, exp_alerts: []}

  - name: every problem of a backup
    interval: 1m
    input_series:
      - {series: 'sixfold_backup_enabled{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_shares_disk{cluster="demo"}', values: '1x120'}
      - {series: 'sixfold_backup_failing{cluster="demo"}', values: '1x120'}
      - {series: 'sixfold_backup_restorable{cluster="demo"}', values: '0x120'}
      - {series: 'sixfold_backup_lag_seconds{cluster="demo"}', values: '0+60x120'}
      - {series: 'sixfold_backup_clock_ahead_seconds{cluster="demo"}', values: '600x120'}
      - {series: 'sixfold_backup_gap{cluster="demo"}', values: '1x120'}
      - {series: 'sixfold_backup_window_shortened{cluster="demo"}', values: '1x120'}
      - {series: 'sixfold_backup_low_on_space{cluster="demo"}', values: '1x120'}
      - {series: 'sixfold_backup_lost_old_point{cluster="demo"}', values: '1x120'}
      - {series: 'sixfold_backup_damaged{cluster="demo"}', values: '1x120'}
      - {series: 'sixfold_backup_verification_failed{cluster="demo"}', values: '1x120'}
      - {series: 'sixfold_backup_verify_interval_seconds{cluster="demo"}', values: '600x120'}
      - {series: 'sixfold_backup_verification_timestamp_seconds{cluster="demo"}', values: '0x120'}
    alert_rule_test:
      - eval_time: 2h
        alertname: SixfoldBackupFailing
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the backup is not advancing"
              description: "Run `sixfoldctl backup show` to see the cause. The backup gets a gap if it falls behind by more than retain_log_bytes."
      - eval_time: 2h
        alertname: SixfoldBackupLag
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the latest restorable time is 2h 0m 0s old"
              description: "Later commits cannot be restored. Run `sixfoldctl backup show` to see the cause."
      - eval_time: 2h
        alertname: SixfoldBackupNotRestorable
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the backup has no restorable time"
              description: "The first export has not finished. Run `sixfoldctl backup show` to see the cause."
      - eval_time: 2h
        alertname: SixfoldBackupVerificationFailed
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the verification of the backup failed"
              description: "The backup may not be restorable. Run `sixfoldctl backup show` to see the cause."
      - eval_time: 2h
        alertname: SixfoldBackupVerificationOverdue
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the scheduled verification of the backup is overdue"
              description: "Run `sixfoldctl operation list` to see whether it is still running."
      - eval_time: 2h
        alertname: SixfoldBackupClockAhead
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo}
            exp_annotations:
              summary: "cluster demo: commit times are ahead of the clock"
              description: "New commits cannot be restored by time. See docs/reference/backups.md."
      - eval_time: 2h
        alertname: SixfoldBackupGap
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the backup has a gap"
              description: "Some times in the retention period cannot be restored. Run `sixfoldctl backup show` to see the restorable periods."
      - eval_time: 2h
        alertname: SixfoldBackupWindowShortened
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the backup covers less than its retention period"
              description: "Some times were given up for lack of space. See docs/reference/backups.md."
      - eval_time: 2h
        alertname: SixfoldBackupLowOnSpace
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the disk of the backup is nearly full"
              description: "Its history will be thinned out. Free disk space, delete snapshots or set backup.url."
      - eval_time: 2h
        alertname: SixfoldBackupLostOldPoint
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the backup has lost its oldest restorable time"
              description: "It cannot undo a change that is an hour old. Give it more space."
      - eval_time: 2h
        alertname: SixfoldBackupDamaged
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the backup is damaged"
              description: "Run `sixfoldctl backup show` to see the object and the restorable periods."
      - eval_time: 2h
        alertname: SixfoldNoBackup
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo}
            exp_annotations:
              summary: "cluster demo: there is no backup"
              description: "Set backup.url. See docs/how-to/backups.md."
      - eval_time: 2h
        alertname: SixfoldBackupSharesDisk
        exp_alerts:
          - exp_labels: {severity: info, cluster: demo}
            exp_annotations:
              summary: "cluster demo: the backup shares a disk with the data"
              description: "It would be lost with that disk. See docs/how-to/backups.md."
