# A cluster on three hosts, each of which is a container; see docs/how-to/containers.md. Use it to try failures: all
# three are on one machine, and the password is public. Every host serves the writer, on the ports 3306, 3316 and 3326.
x-host: &host
  image: sixfold
  pull_policy: never
  environment:
    MYSQL_ROOT_PASSWORD: sixfold
    MYSQL_DATABASE: shop
    SIXFOLD_HOSTS: &hosts host-a=host-a.sixfold,host-b=host-b.sixfold,host-c=host-c.sixfold
  depends_on: {prepare: {condition: service_completed_successfully}}
  shm_size: 1g
  stop_grace_period: 1m

services:
  prepare:   # Creates the CA and the join tokens, unless they exist, and exits.
    image: sixfold
    pull_policy: never
    user: mysql
    command: [sixfoldctl, init, --hosts, *hosts, --mounts, /var/lib/mysql, --prepare, /var/lib/mysql]
    volumes: ["invitations:/var/lib/mysql"]
  host-a:
    <<: *host
    hostname: host-a.sixfold
    networks: {default: {aliases: [host-a.sixfold]}}
    ports: ["127.0.0.1:3306-3307:3306-3307", "127.0.0.1:8306:8306"]
    volumes: ["host-a:/var/lib/mysql", "invitations:/etc/sixfold/invitations:ro"]
  host-b:
    <<: *host
    hostname: host-b.sixfold
    networks: {default: {aliases: [host-b.sixfold]}}
    ports: ["127.0.0.1:3316-3317:3306-3307"]
    volumes: ["host-b:/var/lib/mysql", "invitations:/etc/sixfold/invitations:ro"]
  host-c:
    <<: *host
    hostname: host-c.sixfold
    networks: {default: {aliases: [host-c.sixfold]}}
    ports: ["127.0.0.1:3326-3327:3306-3307"]
    volumes: ["host-c:/var/lib/mysql", "invitations:/etc/sixfold/invitations:ro"]
volumes:
  invitations:
  host-a:
  host-b:
  host-c:
