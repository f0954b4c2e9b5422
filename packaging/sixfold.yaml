# The configuration of the cluster that sixfold.service runs. sixfold.yaml(5) describes every key.
# sixfoldd reports errors in this file with their line numbers; see `journalctl -u sixfold`.
#
# As installed, the cluster has a writer and two readers, and accepts connections only from this host.
# To accept connections from other hosts, replace 127.0.0.1 with 0.0.0.0.
#
# To survive the loss of a disk, mount a separate disk for each availability zone (AZ), and list its
# directories under `mounts` before the first start. To survive the loss of a host, see `sixfoldctl init`.
clusters:
  - id: main
    master_user: admin
    master_password_file: /var/lib/sixfold/master_password     # Generated at the first start.
    data_dir: /var/lib/sixfold
    log_dir: /var/log/sixfold
    console: "127.0.0.1:8306"     # The web console. `sixfoldctl console` prints a login link.
    # The cluster is backed up to /var/lib/sixfold/backup. To survive the loss of that disk, choose another location:
    # backup: {url: "s3://bucket/prefix", retention_days: 7}
    azs:
      - {name: az-a, mounts: [/var/lib/sixfold/az-a/disk1, /var/lib/sixfold/az-a/disk2]}
      - {name: az-b, mounts: [/var/lib/sixfold/az-b/disk1, /var/lib/sixfold/az-b/disk2]}
      - {name: az-c, mounts: [/var/lib/sixfold/az-c/disk1, /var/lib/sixfold/az-c/disk2]}
    instances:
      - {id: db-1, az: az-a, tier: 0}
      - {id: db-2, az: az-b, tier: 1}
      - {id: db-3, az: az-c, tier: 1}
    endpoints:
      - {name: main,    type: cluster, listen: "127.0.0.1:3306"}    # Routes to the writer.
      - {name: main-ro, type: reader,  listen: "127.0.0.1:3307"}    # Balances across the readers.
    settings:
      backtrack_window_s: 3600        # `sixfoldctl backtrack` and AS OF reach back one hour.
