# A cluster with two writers and one reader on one host. docs/reference/multiple-writers.md explains it.
# Start it with: sixfoldd --config conf/multi-master.yaml
clusters:
  - id: demo
    master_user: admin
    master_password: sixfold          # Alternatively, set master_password_file.
    data_dir: ./var
    engine_mode: multimaster
    azs:
      - {name: az-a, mounts: [./var/az-a/disk1, ./var/az-a/disk2]}
      - {name: az-b, mounts: [./var/az-b/disk1, ./var/az-b/disk2]}
      - {name: az-c, mounts: [./var/az-c/disk1, ./var/az-c/disk2]}
    instances:
      - {id: db-1, az: az-a, tier: 0, writer: true}      # The lowest tier makes it the first coordinator.
      - {id: db-2, az: az-b, tier: 1, writer: true}
      - {id: db-3, az: az-c, tier: 1}
    endpoints:
      - {name: demo,    type: cluster,  listen: "127.0.0.1:3306"}                          # The coordinator.
      - {name: demo-ro, type: reader,   listen: "127.0.0.1:3307"}
      - {name: writers, type: custom,   listen: "127.0.0.1:3308", members: [db-1, db-2]}   # Either writer.
      - {name: db-1,    type: instance, listen: "127.0.0.1:3311", instance: db-1}
      - {name: db-2,    type: instance, listen: "127.0.0.1:3312", instance: db-2}
      - {name: db-3,    type: instance, listen: "127.0.0.1:3313", instance: db-3}
