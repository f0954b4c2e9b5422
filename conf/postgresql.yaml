# A PostgreSQL cluster with three availability zones (AZs) on one host. `make run-postgresql` starts it.
# docs/how-to/postgresql.md explains the engine, and docs/reference/configuration.md describes every key.
# Relative paths are resolved against the directory in which sixfoldd is started.
clusters:
  - id: pg
    engine: aurora-postgresql
    master_user: admin
    master_password: sixfold          # Alternatively, set master_password_file.
    database_name: app
    data_dir: ./var-postgresql        # Holds sockets, temporary files, control state and the backup.
    console: "127.0.0.1:8432"
    azs:
      - {name: az-a, mounts: [./var-postgresql/az-a/disk1, ./var-postgresql/az-a/disk2]}
      - {name: az-b, mounts: [./var-postgresql/az-b/disk1, ./var-postgresql/az-b/disk2]}
      - {name: az-c, mounts: [./var-postgresql/az-c/disk1, ./var-postgresql/az-c/disk2]}
    instances:
      - {id: db-1, az: az-a, tier: 0}
      - {id: db-2, az: az-b, tier: 1}
    endpoints:
      # Debian's own PostgreSQL service uses the port 5432.
      - {name: pg, type: cluster, listen: "127.0.0.1:6432"}
      - {name: pg-ro, type: reader, listen: "127.0.0.1:6433"}
