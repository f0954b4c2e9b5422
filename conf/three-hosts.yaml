# Three hosts, an AZ on each; the same file on all of them. docs/three-hosts.md tells how to set them up,
# docs/operations.md explains every key. Start on each: sixfoldd --config conf/three-hosts.yaml --host host-a
clusters:
  - id: demo
    master_user: admin
    master_password: sixfold          # or master_password_file
    data_dir: ./var                   # relative paths count from the directory in which sixfoldd is started
    hosts:
      - {name: host-a, address: 10.77.0.1}       # port: 7400, where the other sixfoldds reach this one
      - {name: host-b, address: 10.77.0.2}
      - {name: host-c, address: 10.77.0.3}
    tls: {ca: ./tls/ca.pem, cert: ./tls/host.pem, key: ./tls/host.key}    # packaging/make_certificates.sh
    etcd: {endpoints: ["http://127.0.0.1:2379"], lease_s: 3}              # this host's member of the three
    azs:
      - {name: az-a, host: host-a, mounts: [./var/az-a/disk1, ./var/az-a/disk2]}   # port: 7401
      - {name: az-b, host: host-b, mounts: [./var/az-b/disk1, ./var/az-b/disk2]}   # port: 7402
      - {name: az-c, host: host-c, mounts: [./var/az-c/disk1, ./var/az-c/disk2]}   # port: 7403
    instances:
      - {id: db-1, az: az-a, tier: 0}            # port: 7411, for the other hosts' proxies
      - {id: db-2, az: az-b, tier: 1}            # port: 7412
      - {id: db-3, az: az-c, tier: 1}            # port: 7413
    endpoints:                                   # on every host; a client may come by any of them
      - {name: demo,    type: cluster,  listen: "0.0.0.0:3306"}
      - {name: demo-ro, type: reader,   listen: "0.0.0.0:3307"}
      - {name: db-1,    type: instance, listen: "0.0.0.0:3311", instance: db-1}
      - {name: db-2,    type: instance, listen: "0.0.0.0:3312", instance: db-2}
      - {name: db-3,    type: instance, listen: "0.0.0.0:3313", instance: db-3}
