"""Tests hosts that join and leave a running cluster, their certificates, and the placement of new readers."""
import base64
import shutil
import socket
import ssl
import time

from lib.cluster import eventually
from lib.many_hosts_cluster import ManyHosts
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import three_hosts_skip_reason


def altered(token, position):
    """Returns the token with another value in one of its fields."""
    prefix, encoded = token.split(".")
    fields = base64.urlsafe_b64decode(encoded + "==").decode().split(" ")
    fields[position] = "0" * len(fields[position])
    return f"{prefix}.{base64.urlsafe_b64encode(' '.join(fields).encode()).decode().rstrip('=')}"


def accepts_certificate(host, port, directory):
    """Returns true if the process keeps a connection open that presents the certificate in `directory`."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(directory / "ca.pem")
    context.load_cert_chain(directory / "host.pem", directory / "host.key")
    with socket.create_connection((host.address, port), 10) as plain, context.wrap_socket(plain, server_hostname=host.name) as tls:
        tls.settimeout(3)
        try:
            return bool(tls.recv(1))
        except TimeoutError:
            return True
        except (ssl.SSLError, ConnectionError):
            return False


@slow
class JoinAndLeave(IntegrationTest):
    def setUp(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)

    def refusal(self, host, *arguments):
        done = host.ctl(*arguments, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stderr

    def test_certificates(self):
        with ManyHosts(self.build, compute_hosts=0) as cluster:
            a, b, c = cluster.hosts.values()
            new = cluster.new_host("compute-1")
            self.check_tokens(cluster, new)
            new.start()
            cluster.wait()
            cluster.query("CREATE DATABASE d", new)
            eventually(lambda: [entry["state"] for entry in c.hosts().values()] == ["up"] * 4, 30, "four hosts")
            old_certificate = shutil.copytree(new.directory / "tls", cluster.directory / "old-certificate")
            self.assertEqual([accepts_certificate(c, port, old_certificate) for port in (7400, 7403)], [True, True])

            self.assertIn("only four of the six copies", self.refusal(a, "host", "remove", "host-c"))
            self.assertIn("cannot remove itself", self.refusal(new, "host", "remove", new.name))
            self.assertIn("host compute-1 removed", b.ctl("host", "remove", new.name).stdout)
            new.wait_for_exit()
            self.assertEqual(new.processes(), [])
            self.assertEqual([accepts_certificate(c, port, old_certificate) for port in (7400, 7403)], [False, False])
            new.start()  # Its file still lists it.
            new.wait_for_exit()

            kept = new.config_path.with_name(new.config_path.name + ".previous")
            kept.write_text("an earlier file")
            new.config_path.write_text(new.config_path.read_text() + "# edited\n")
            cluster.join(new, c, "--force")
            self.assertEqual(kept.read_text(), "an earlier file")
            self.assertIn("# edited", kept.with_suffix(".2.previous").read_text())
            self.assertEqual([accepts_certificate(c, port, old_certificate) for port in (7400, 7403)], [False, False])
            events = c.ctl("event", "list").stdout
            self.assertIn("host compute-1 added", events)
            self.assertIn("host compute-1 removed", events)

    def check_tokens(self, cluster, new):
        """Leaves `new` ready to start. Only host-a has the CA's key, so it issues the certificates."""
        b = cluster.hosts["host-b"]
        expired = cluster.invite(new, b, "--valid-for", "1")
        time.sleep(2)
        self.assertIn("expired", self.refusal(new, "join", "--no-start", expired))
        token = cluster.invite(new, b)
        self.assertEqual(b.hosts()[new.name]["state"], "joining")
        self.assertIn("malformed", self.refusal(new, "join", "--no-start", token[:40]))
        self.assertIn("the token was not sent", self.refusal(new, "join", "--no-start", altered(token, 3)))
        self.assertIn("has expired, was used or was replaced", self.refusal(new, "join", "--no-start", altered(token, 4)))
        self.assertFalse(new.config_path.exists())
        new.ctl("join", "--no-start", token)
        self.assertIn("use --force", self.refusal(new, "join", "--no-start", token))
        self.assertIn("was used", self.refusal(new, "join", "--no-start", token, "--force"))

    def test_instances_on_a_new_host(self):
        with ManyHosts(self.build, compute_hosts=0) as cluster:
            a, b, _ = cluster.hosts.values()
            cluster.query("CREATE DATABASE d")
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY)")
            new = cluster.join(cluster.new_host("compute-1"), a)
            b.ctl("instance", "create", "db-4", "--host", new.name, "--listen", "0.0.0.0:3314")
            cluster.wait()
            new.ctl("failover", "--to", "db-4")
            cluster.query("INSERT INTO d.t VALUES (1)", b)
            self.assertEqual(cluster.query("SELECT @@aurora_server_id, COUNT(*) FROM d.t", a), (("db-4", 1),))

            a.ctl("host", "remove", new.name)
            new.wait_for_exit()
            cluster.forget_host(new)
            cluster.wait()
            self.assertEqual([entry["id"] for entry in b.status()["instances"]], ["db-1", "db-2", "db-3"])
            cluster.query("INSERT INTO d.t VALUES (2)", b)
            self.assertEqual(cluster.query("SELECT COUNT(*) FROM d.t", a), ((2,),))

    def test_auto_scaling_uses_an_empty_host(self):
        with ManyHosts(self.build, compute_hosts=0) as cluster:
            a = cluster.hosts["host-a"]
            new = cluster.join(cluster.new_host("compute-1"), a)
            eventually(lambda: all(host.hosts()[new.name]["state"] == "up" for host in cluster.hosts.values()), 30, "reports of the new host")
            cluster.rewrite(lambda config: config.update(auto_scaling={"min": 3, "max": 3, "metric": "connections", "target": 100}))
            a.ctl("apply")
            eventually(lambda: a.hosts()[new.name]["instances"] == ["scaled-1"], 60, "a reader on the new host")
            cluster.wait()
            a.ctl("host", "remove", new.name)
            new.wait_for_exit()
            cluster.forget_host(new)
            eventually(lambda: any("scaled-1" in entry["instances"] for entry in a.hosts().values()), 60, "a reader on another host")
            cluster.wait()

    def test_backup_commands_on_a_host_without_storage(self):
        cluster = ManyHosts(self.build, compute_hosts=0)
        for host in cluster.hosts.values():
            cluster.rewrite(lambda config: config.update(backup={"url": str(cluster.directory / "backup")}), host)
        with cluster:
            new = cluster.join(cluster.new_host("compute-1"), cluster.hosts["host-a"])
            cluster.query("CREATE DATABASE d", new)
            cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY) SELECT 7 AS id", new)
            new.ctl("snapshot", "create", "first")
            new.ctl("backup", "verify")
            self.assertIn("first", new.ctl("snapshot", "list").stdout)
            eventually(lambda: new.ctl("copy", "verify", check=False).returncode == 0, 60, "six equal copies")
            new.ctl("wait", "--healthy")
