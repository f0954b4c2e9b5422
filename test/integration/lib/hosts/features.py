"""Describes the features of a cluster on three hosts, so that a test can combine them freely.

Each feature is a generator that takes a Scenario. It configures the cluster, yields, prepares the running cluster, yields again, and
then checks after a failover that it works.
"""
import contextlib
import itertools
import json
import signal
import ssl

import boto3
import pymysql
import yaml

from lib import storage_nodes as node_tools
from lib.aws import ACCOUNT, REGION, key_of
from lib.backups import FREQUENT_UPLOADS
from lib.cluster import Cluster, eventually
from lib.encrypted_cluster import move_to_disk
from lib.encrypted_disk import EncryptedDisk, write_key_file
from lib.hosts.host_faults import own_disk_of
from lib.regions import GLOBAL_ID, Region, pair_with_hosts, run_statements
from lib.releases import Releases, wait_for_feature_level, wait_for_upgrade
from lib.runtime_clusters import address_of, query_at
from lib.services.scripted_service import ScriptedService
from lib.three_hosts_cluster import ThreeHosts

BRIDGE = "10.77.0.254"  # The address of the test itself.
WAIT_S = 180
CHANGE = "UPDATE d.t SET n = n + 1 WHERE id MOD 100 = 0"  # Its rows are on all storage nodes.


class Scenario:
    """A cluster whose table d.t has known contents. `file` is its configuration, and `config` the entry of the cluster."""

    def __init__(self, test):
        self.test, self.changes = test, 0
        self.cluster = ThreeHosts(test.build, settings={**FREQUENT_UPLOADS, **node_tools.SETTINGS, "host_timeout_ms": 10_000})
        self.hosts = self.cluster.others()
        self.turns = itertools.cycle(self.hosts)
        self.file = yaml.safe_load(self.cluster.config_path.read_text())
        self.config = self.file["clusters"][0]
        self.config["backup"] = {"url": str(self.cluster.directory / "backup")}
        self.config["master_password"] = self.cluster.password = "secret"
        self.file["rds_api"] = {"listen": "0.0.0.0:8307", "credentials": [key_of("admin")], "tls": {"cert": "tls/host.pem", "key": "tls/host.key"}}

    def host(self):
        """Returns each host in turn."""
        return next(self.turns)

    def ctl(self, *arguments):
        return self.host().ctl(*arguments, timeout_s=WAIT_S).stdout

    def sql(self, *statements, port=3306):
        return query_at((self.host().address, port), *statements)

    def change(self, *statements_before, host=None, port=3306):
        query_at(((host or self.host()).address, port), *statements_before, CHANGE)
        self.changes += 1

    def contents(self):
        return node_tools.contents(self.changes * node_tools.ROWS // 100)

    def await_contents(self, query, what):
        eventually(lambda: query(node_tools.CONTENTS) == self.contents(), WAIT_S, f"the rows on {what}")

    def instances(self):
        return self.host().status()["instances"]

    def aws_client(self, service):
        key = key_of("admin")
        return boto3.client(service, endpoint_url=f"https://{self.host().address}:8307", verify=str(self.hosts[0].directory / "tls/ca.pem"), region_name=REGION,
                            aws_access_key_id=key["access_key"], aws_secret_access_key=key["secret_key"])

    def check_derived_cluster(self, command, *options):
        name = f"{self.cluster.id}-{command[0]}"
        self.ctl("cluster", command, name, *options)
        host = self.host()
        address = (host.address, address_of(host, name)[1])
        self.test.assertEqual(query_at(address, node_tools.CONTENTS), self.contents())
        self.test.assertNotEqual(query_at(address, CHANGE, node_tools.CONTENTS), self.contents())
        self.ctl("cluster", "delete", name, "--skip-final-snapshot")


def port_of(instance):
    return 3310 + int(instance["id"][-1])


def upgrade(s):
    (s.cluster.directory / "releases").mkdir()
    releases = Releases(s.test.build, s.cluster.directory / "releases")
    for host in s.hosts:
        releases.prepare(host, releases.current)
    yield
    wait_for_feature_level(s.hosts)
    yield
    for host in s.hosts:
        releases.install(releases.next, host.programs)
        host.daemon.send_signal(signal.SIGUSR2)
    for host in s.hosts:
        wait_for_upgrade(host, releases.next)


def serverless(s):
    s.config["serverless"] = {"min_acu": 0.5, "max_acu": 1}
    yield
    yield
    s.ctl("serverless", "set", "--min-acu", "2", "--max-acu", "2")
    eventually(lambda: {instance["capacity_acu"] for instance in s.instances()} == {2}, WAIT_S, "the new capacity")


def pause(s):
    yield
    yield
    s.ctl("serverless", "set", "--min-acu", "0", "--max-acu", "2", "--pause-after", "86400")
    eventually(lambda: s.ctl("cluster", "pause"), WAIT_S, "the pause")
    s.test.assertEqual({host.status()["pause"]["state"] for host in s.hosts}, {"paused"})


def backtrack(s):
    s.config["settings"]["backtrack_window_s"] = 3600
    yield
    time, changes = s.sql("SELECT UTC_TIMESTAMP(6)")[0][0], s.changes
    yield
    s.ctl("backtrack", "start", "--to", time.isoformat() + "Z", "--yes")
    s.changes = changes
    if s.sql("SHOW REPLICA STATUS"):  # A backtrack stops the replication from an external source.
        s.sql("START REPLICA")


def time_travel(s):
    s.config["settings"]["backtrack_window_s"] = 3600
    yield
    time, contents = s.sql("SELECT NOW(6)")[0][0], s.contents()
    yield
    s.test.assertEqual(s.sql(node_tools.CONTENTS.replace("d.t", f"d.t AS OF TIMESTAMP '{time}'")), contents)


def multi_master(s):
    s.config["engine_mode"] = "multimaster"
    for instance in s.config["instances"][:2]:
        instance["writer"] = True
    yield
    yield
    for instance in s.config["instances"][:2]:
        s.change(port=port_of(instance))


def write_forwarding(s):
    s.config["local_write_forwarding"] = True
    yield
    yield
    reader = next(instance for instance in s.instances() if s.sql("SELECT @@innodb_read_only", port=port_of(instance)) == ((1,),))
    s.change("SET aurora_replica_read_consistency = 'SESSION'", port=port_of(reader))


def remote_instances(s):
    s.config["instances"][1]["storage_access"] = "remote"
    yield
    yield
    s.await_contents(lambda sql: s.sql(sql, port=3312), "the remote instance")
    s.test.assertGreater(s.instances()[1]["cache_misses"], 0)


def storage_nodes(s):
    yield
    host = s.hosts[1]
    node_tools.add_node(host, "b2", "az-b", "--host", host.name)
    yield
    s.test.assertGreater(node_tools.nodes(s.host())["b2"]["bytes"], 0)


def log_only_copies(s):
    s.config["full_copies"] = 3
    yield
    yield
    s.test.assertEqual(sum(copy["role"] == "log-only" for copy in s.host().status()["copies"]), 3)


def encryption(s):
    own_disk_of(s.hosts[0])
    s.config["encryption"] = {"key_file": str(write_key_file(s.cluster.directory / "master.key"))}
    yield
    yield
    s.test.assertTrue(s.host().status()["encryption"]["enabled"])


def auto_scaling(s):
    s.config["auto_scaling"] = {"max": 3, "metric": "connections", "target": 2, "scale_out_cooldown_s": 0, "scale_in_cooldown_s": 0}
    yield
    yield
    with contextlib.ExitStack() as sessions:
        for _ in range(8):
            sessions.enter_context(s.cluster.connect(port=3307, timeout_s=60))
        eventually(lambda: [instance["state"] for instance in s.instances()].count("ready") > 3, WAIT_S, "another reader")
    eventually(lambda: len(s.instances()) == 3, WAIT_S, "the removal of the reader")


def binary_log(s):
    s.config["parameters"] = {"binlog_format": "ROW"}
    yield
    yield
    name, position, *_ = s.sql("SHOW BINARY LOG STATUS")[0]
    s.change()
    s.test.assertIn("Update_rows", [event[2] for event in s.sql(f"SHOW BINLOG EVENTS IN '{name}' FROM {position}")])


def external_source(s):
    def serve_binary_log(config):
        config.update(instances=config["instances"][:1], parameters={"binlog_format": "ROW"},
                      endpoints=[{"name": "main", "type": "cluster", "listen": "0.0.0.0:0"}])
    source = s.test.enterContext(Cluster(s.test.build, settings={"hang_after_ms": 20_000}, change=serve_binary_log))
    yield
    name, position, *_ = source.query("SHOW BINARY LOG STATUS")[0]
    s.sql(f"CALL mysql.rds_set_external_source('{BRIDGE}', {source.port()}, 'admin', 'secret', '{name}', {position}, 0)", "START REPLICA")
    source.query("CREATE DATABASE e")
    yield
    source.query("CREATE TABLE e.t (id INT PRIMARY KEY)")
    source.query("INSERT INTO e.t VALUES (7)")
    eventually(lambda: s.sql("SELECT id FROM e.t") == ((7,),), WAIT_S, "the replicated row")


def global_database(s):
    west = Region(s.test.build, "west")
    s.config["region"] = pair_with_hosts(west, s.cluster)
    yield
    if "encryption" in s.config:  # The secondary of an encrypted cluster must be encrypted too.
        disk = s.test.enterContext(EncryptedDisk())
        move_to_disk(west, disk)
        west.rewrite(lambda config: config.update(encryption={"key_file": str(disk.key_file)}))
    west.rewrite(lambda config: config.update(parameters=s.config.get("parameters", {})))
    s.test.enterContext(west)
    s.ctl("global", "create", GLOBAL_ID)
    eventually(west.describe, WAIT_S, "the record")
    west.await_peers()
    west.manage("add", west.id, "--existing", "--replace-data", timeout_s=WAIT_S)
    yield
    west.await_states({s.cluster.id: "writable", west.id: "streaming"})
    west.manage("switchover", "--to", west.id, timeout_s=WAIT_S)
    west.sql(CHANGE)
    s.changes += 1
    west.await_states({s.cluster.id: "streaming", west.id: "writable"})
    west.manage("switchover", "--to", s.cluster.id, timeout_s=WAIT_S)


def blue_green(s):
    s.config["parameters"] = {"binlog_format": "ROW"}
    yield
    yield
    green = f"{s.cluster.id}-g"
    s.ctl("blue-green", "create", "change", "--green-id", green)
    for verb in ("switchover", "switch-back"):
        s.ctl("blue-green", verb, "change")
        s.change()
    s.ctl("cluster", "modify", green, "--no-deletion-protection")
    s.ctl("blue-green", "delete", "change", "--delete-green")


def clone(s):
    yield
    yield
    s.check_derived_cluster("clone")


def restore(s):
    yield
    yield
    s.ctl("snapshot", "create", "now")
    s.check_derived_cluster("restore", "--snapshot", "now")


def compare(s):
    yield
    yield
    eventually(s.cluster.copies_equal, WAIT_S, "equal copies")


def iam_authentication(s):
    yield
    s.sql("CREATE USER jane IDENTIFIED WITH AWSAuthenticationPlugin AS 'RDS'")
    yield
    address, context = s.host().address, ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    token = s.aws_client("rds").generate_db_auth_token(address, 3306, "jane")
    session = pymysql.connect(host=address, user="jane", password=token, ssl=context, read_timeout=60)
    s.test.assertEqual(run_statements(session, "SELECT CURRENT_USER()"), (("jane@%",),))


def data_api(s):
    s.config["data_api"] = True
    yield
    secret = s.aws_client("secretsmanager").create_secret(Name="admin", SecretString=json.dumps({"username": "admin", "password": "secret"}))
    yield
    s.aws_client("rds-data").execute_statement(resourceArn=f"arn:aws:rds:{REGION}:{ACCOUNT}:cluster:{s.cluster.id}", secretArn=secret["ARN"], sql=CHANGE)
    s.changes += 1


def aws_services(s):
    """Covers the requests to other services: those of an instance, and those of the publisher."""
    bodies = []
    service = s.test.enterContext(ScriptedService(lambda request: bodies.append(request.body) or (200, "42"), host=BRIDGE))
    s.config.update(aws={**service.aws, "allowed_functions": ["f"]}, event_subscriptions=[{"name": "all", "url": service.endpoint + "/events"}])
    yield
    yield
    s.test.assertEqual(s.sql(f"SELECT lambda_sync('arn:aws:lambda:{REGION}:{ACCOUNT}:function:f', '{{}}')"), (("42",),))
    eventually(lambda: any(b"failover" in body for body in bodies), WAIT_S, "the event of the failover")


# The checks run in this order, and the preparations in the reverse order. The features that restart the processes come first.
FEATURES = (backtrack, upgrade, serverless, pause, time_travel, global_database, multi_master, write_forwarding, remote_instances, storage_nodes,
            log_only_copies, encryption, auto_scaling, binary_log, external_source, blue_green, clone, restore, compare, iam_authentication,
            data_api, aws_services)
