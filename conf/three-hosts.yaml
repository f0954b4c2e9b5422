# A cluster on three hosts, with one availability zone (AZ) on each. Use the same file on all hosts.
# It uses an external etcd. `sixfoldctl init` needs neither that nor this file.
# docs/how-to/three-hosts.md explains the setup, and docs/reference/configuration.md describes every key.
# Relative paths are resolved against the directory in which sixfoldd is started.
#
# Start sixfoldd on each host with that host's name: sixfoldd --config conf/three-hosts.yaml --host host-a
clusters:
  - id: demo
    master_user: admin
    master_password: sixfold          # Alternatively, set master_password_file.
    data_dir: ./var                   # Holds sockets, temporary files and control state.
    hosts:
      - {name: host-a, address: 10.77.0.1}       # sixfoldd listens for the other hosts on port 7400.
      - {name: host-b, address: 10.77.0.2}
      - {name: host-c, address: 10.77.0.3}
    tls: {ca: ./tls/ca.pem, cert: ./tls/host.pem, key: ./tls/host.key}    # See packaging/make_certificates.sh.
    etcd: {endpoints: ["http://127.0.0.1:2379"], lease_s: 3}              # The etcd member on this host.
    # A cluster on several hosts has no backup until you choose a location. See docs/how-to/backups.md.
    # backup: {url: "s3://bucket/prefix", retention_days: 7}
    # aws: {endpoint: "https://minio.example.com:9000", region: us-east-1, access_key: KEY, secret_key: SECRET}
    azs:
      - {name: az-a, host: host-a, mounts: [./var/az-a/disk1, ./var/az-a/disk2]}   # Default port: 7401
      - {name: az-b, host: host-b, mounts: [./var/az-b/disk1, ./var/az-b/disk2]}   # Default port: 7402
      - {name: az-c, host: host-c, mounts: [./var/az-c/disk1, ./var/az-c/disk2]}   # Default port: 7403
    instances:
      - {id: db-1, az: az-a, tier: 0}            # Default port: 7411, for connections relayed from other hosts.
      - {id: db-2, az: az-b, tier: 1}            # Default port: 7412
      - {id: db-3, az: az-c, tier: 1}            # Default port: 7413
    endpoints:                                   # Every host serves every endpoint.
      - {name: demo,    type: cluster,  listen: "0.0.0.0:3306"}
      - {name: demo-ro, type: reader,   listen: "0.0.0.0:3307"}
      - {name: db-1,    type: instance, listen: "0.0.0.0:3311", instance: db-1}
      - {name: db-2,    type: instance, listen: "0.0.0.0:3312", instance: db-2}
      - {name: db-3,    type: instance, listen: "0.0.0.0:3313", instance: db-3}
    settings:
      backtrack_window_s: 3600        # `sixfoldctl backtrack` and AS OF reach back one hour.
