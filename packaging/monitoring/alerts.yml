# Alert rules for Prometheus. Load them by `rule_files` in prometheus.yml; docs/metrics.md has the metrics.
groups:
  - name: sixfold
    rules:
      - alert: SixfoldNotWritable
        expr: sixfold_writable == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: commits fail"
          description: "`sixfoldctl status` shows the reasons."

      - alert: SixfoldDegraded
        expr: sixfold_degraded == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }} is degraded ({{ $labels.reason }})"
          description: "`sixfoldctl status` shows the reasons."

      - alert: SixfoldApplyLag
        expr: sixfold_apply_lag_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: {{ $labels.az }} applies the log {{ $value }} s late"
          description: "See Apply lag in docs/health.md."

      - alert: SixfoldWritesAtRisk
        expr: sum by (cluster) (sixfold_copy_healthy) <= 4
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "cluster {{ $labels.cluster }}: {{ $value }} of six copies are well, and writes need four"
          description: "One more lost copy stops writes. `sixfoldctl status` says which are gone, and why."

      - alert: SixfoldCopyNotWell
        expr: sixfold_copy_healthy == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: copy {{ $labels.copy }} in {{ $labels.az }} takes no part"
          description: "Its disk may have failed: see Disks in docs/operations.md."

      - alert: SixfoldDiskLosesData
        expr: increase(sixfold_copy_corruptions_found_total[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: the disk of copy {{ $labels.copy }} in {{ $labels.az }} lost what it took"
          description: "It was mended from the other copies. A disk that goes on losing things wants to be changed."

      - alert: SixfoldDiskFills
        expr: >-
          sixfold_AuroraVolumeBytesLeftTotal < 10 * 2 ^ 30
          or predict_linear(sixfold_AuroraVolumeBytesLeftTotal[6h], 2 * 86400) < 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: a disk with copies is nearly full, or will be within two days"
          description: "Without room commits wait. `sixfoldctl os-metrics` shows how full each disk is."

      - alert: SixfoldTransactionsBlocked
        expr: sixfold_BlockedTransactions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: {{ $value }} transactions of {{ $labels.instance }} wait for rows"
          description: "For five minutes, there was always one. `SELECT * FROM sys.innodb_lock_waits` names who is in the way."

      - alert: SixfoldReplicaLag
        expr: sixfold_AuroraReplicaLag > 1000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: reader {{ $labels.instance }} is {{ $value | humanize }} ms behind"
          description: "Beyond max_replica_lag_ms it leaves the reader endpoints."

      - alert: SixfoldClientsFindNoInstance
        expr: rate(sixfold_endpoint_failed_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: clients of endpoint {{ $labels.endpoint }} are sent away"
          description: "No instance was there for them within wait_for_writer_ms, or all of them are full."

      - alert: SixfoldInstanceRestarts
        expr: resets(sixfold_EngineUptime[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "cluster {{ $labels.cluster }}: instance {{ $labels.instance }} ended {{ $value }} times in 15 minutes"
          description: "Its log says why: compute-{{ $labels.instance }}.log."

      - alert: SixfoldSilent
        expr: up{job="sixfold"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "sixfoldd at {{ $labels.instance }} does not answer"
          description: "What it started may well run on: nobody sees to failover there."
