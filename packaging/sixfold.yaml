# The cluster that sixfold.service runs. Every key is explained in sixfold.yaml(5); a mistake is
# reported with its line by `sixfoldd`, in `journalctl -u sixfold`.
#
# As installed: a writer and two readers on this machine, reachable from this machine only. To let
# others in, replace 127.0.0.1 by 0.0.0.0. To survive the loss of a disk, mount one disk for each AZ
# and name its directory below before the first start.
clusters:
  - id: main
    master_user: admin
    master_password_file: /var/lib/sixfold/master_password     # made up at the first start
    data_dir: /var/lib/sixfold
    log_dir: /var/log/sixfold
    console: "127.0.0.1:8306"     # a page for people: `sixfoldctl console` prints the link
    azs:
      - {name: az-a, mounts: [/var/lib/sixfold/az-a/disk1, /var/lib/sixfold/az-a/disk2]}
      - {name: az-b, mounts: [/var/lib/sixfold/az-b/disk1, /var/lib/sixfold/az-b/disk2]}
      - {name: az-c, mounts: [/var/lib/sixfold/az-c/disk1, /var/lib/sixfold/az-c/disk2]}
    instances:
      - {id: db-1, az: az-a, tier: 0}
      - {id: db-2, az: az-b, tier: 1}
      - {id: db-3, az: az-c, tier: 1}
    endpoints:
      - {name: main,    type: cluster, listen: "127.0.0.1:3306"}    # the writer
      - {name: main-ro, type: reader,  listen: "127.0.0.1:3307"}    # the readers, balanced
