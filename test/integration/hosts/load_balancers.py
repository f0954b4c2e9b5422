"""Follows docs/how-to/load-balancers.md on three hosts, with the supplied files and clients that verify the server."""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import time

import pymysql

from lib.clients.client_apps import APPLICATIONS
from lib.clients.endpoint_checks import readiness, verified_query
from lib.cluster import ROOT, eventually
from lib.encrypted_disk import SYSTEM_PATH
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

FILES = ROOT / "packaging/load-balancers"
VIRTUAL_ADDRESS = "10.77.0.200"
WRITER_CHECK, READER_CHECK = 6306, 6307


def example(start):
    """Returns the code block of the guide that begins with `start`."""
    return re.search(rf"^```\w+\n({start}.*?)\n```", (ROOT / "docs/how-to/load-balancers.md").read_text(), re.M | re.S)[1]


class LoadBalancers(IntegrationTest):
    @contextlib.contextmanager
    def three_hosts(self):
        if reason := three_hosts_skip_reason():
            self.skipTest(reason)
        with ThreeHosts(self.build) as self.deployment:
            self.hosts = list(self.deployment.hosts.values())
            for command in example("sixfoldctl").split("\n"):
                self.hosts[1].ctl(*command.replace("main", "demo").split()[1:])
            self.ca = self.hosts[2].ctl("certificate", "export").stdout
            eventually(lambda: all(self.query(self.hosts[0].address, port, name=VIRTUAL_ADDRESS) for port in (3311, 3312, 3313)), 20, "the aliases")
            self.deployment.query("CREATE DATABASE shop")
            self.deployment.query("CREATE TABLE shop.t (id SERIAL)")
            yield self.deployment

    def program(self, name):
        return shutil.which(name, path=SYSTEM_PATH) or self.skipTest(f"{name} is not installed")

    def query(self, address, port=3306, **options):
        return verified_query((address, port), self.ca, password=self.deployment.password, **options)

    def await_writes(self, address, event):
        """Waits until more connections in a row can write than there are hosts."""
        began = time.monotonic()
        eventually(lambda: [self.query(address, sql="INSERT INTO shop.t VALUES ()", name="db.example.com") for _ in range(6)], 60, f"writes after {event}")
        self.report(f"writes {time.monotonic() - began:.1f} s after {event}")

    @contextlib.contextmanager
    def lost(self, host):
        host.cut_off()
        host.kill()
        yield
        host.heal()
        host.start()
        self.deployment.wait()

    @contextlib.contextmanager
    def hung_proxy(self, host):
        """Leaves the host accepting connections that nothing serves, which only a readiness check reveals."""
        proxy = host.status()["proxy"]["pid"]
        host.kill_daemon()
        os.kill(proxy, signal.SIGSTOP)
        yield
        os.kill(proxy, signal.SIGCONT)
        host.start_daemon()
        self.deployment.wait()

    def test_every_endpoint_of_every_host_is_verified_across_a_failover(self):
        with self.three_hosts():
            for host in self.hosts:
                self.assertEqual({entry["name"]: entry["state"] for entry in host.status()["certificates"]},
                                 dict.fromkeys(("server", "client_ca", "host", "host_ca"), "valid"))
                self.assertEqual([readiness(port, host.address) for port in (WRITER_CHECK, READER_CHECK)], [200, 200])
                for port in (3306, 3307, 3311, 3312, 3313):
                    for name in (host.address, host.name, "db.example.com"):
                        self.query(host.address, port, name=name)
            former = self.query(self.hosts[0].address)
            self.hosts[0].ctl("failover")
            self.deployment.wait()
            for host in self.hosts:
                self.assertNotEqual(self.query(host.address), former)

    @slow
    def test_haproxy(self):
        program = self.program("haproxy")
        with self.three_hosts() as cluster, subprocess.Popen([program, "-db", "-f", FILES / "haproxy.cfg"]) as haproxy, contextlib.ExitStack() as stack:
            stack.callback(haproxy.kill)
            self.await_writes("127.0.0.1", "the start")
            self.assertNotEqual(self.query("127.0.0.1", 3307), self.query("127.0.0.1"))
            with self.hung_proxy(self.hosts[2]):
                self.await_writes("127.0.0.1", "a proxy hung")
            with self.lost(cluster.host_of(self.hosts[0].writer())):
                self.await_writes("127.0.0.1", "the loss of the writer's host")
                self.query("127.0.0.1", 3307)

    @slow
    def test_keepalived(self):
        program = self.program("keepalived")

        def holder():
            (host,) = [host for host in self.hosts if VIRTUAL_ADDRESS in host.ip("address").stdout]
            return host
        with self.three_hosts():
            for host in self.hosts:
                process = host.spawn("keepalived", program, "--dont-fork", "--log-console", "--no-syslog", "--vrrp", "--use-file", FILES / "keepalived.conf",
                                     "--pid", host.directory / "keepalived.pid", "--vrrp_pid", host.directory / "vrrp.pid")
                self.addCleanup(process.wait)  # It ends with its host.
            self.await_writes(VIRTUAL_ADDRESS, "the start")
            with self.hung_proxy(eventually(holder)):
                self.await_writes(VIRTUAL_ADDRESS, "a proxy hung")
                second = eventually(holder)
            self.assertIs(holder(), second)
            with self.lost(second):
                self.await_writes(VIRTUAL_ADDRESS, "the loss of the address's host")
                self.query(VIRTUAL_ADDRESS, 3307)

    @slow
    def test_drivers_skip_a_lost_host(self):
        java = shutil.which("java") or self.skipTest("java is not installed")
        with self.three_hosts() as cluster, contextlib.chdir(cluster.directory), self.lost(self.hosts[0]):
            self.await_writes(self.hosts[1].address, "the loss of the first host")
            (cluster.directory / "ca.pem").write_text(self.ca)
            subprocess.run([java, "-cp", "/usr/share/java/mariadb-java-client.jar", APPLICATIONS / "JdbcUrl.java", example("jdbc:mariadb"),
                            cluster.user, cluster.password], check=True, timeout=120)
            subprocess.run([*(example("mysql -h") + cluster.password).split(), "-e", "INSERT INTO shop.jdbc VALUES (1)"], check=True, timeout=60)
            scope = {"pymysql": pymysql}
            exec(example("def connect"), scope)
            with scope["connect"](user=cluster.user, password=cluster.password) as connection:
                self.assertEqual(connection.cursor().execute("SELECT * FROM shop.jdbc"), 1)
