"""Tests the client CA, the renewal of server certificates, and the reports of their expiry."""
import shutil
import subprocess
import time

from lib.clients.endpoint_checks import verified_query
from lib.cluster import eventually
from lib.runtime_clusters import address_of, ctl_json
from lib.shifted_clock import ShiftedClock
from lib.test_case import IntegrationTest

DAY_S = 86400


def issue(directory, name, subject, *options):
    """Creates <name>-key.pem and <name>-cert.pem, which is self-signed unless `options` name a CA."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "3650", "-subj", f"/CN={subject}", "-keyout", f"{name}-key.pem",
                    "-out", f"{name}-cert.pem", *options], cwd=directory, check=True, capture_output=True)


def install_own_ca(directory):
    """Creates the files of a cluster from before the shared CA. Returns the CA's certificate."""
    directory.mkdir(parents=True, exist_ok=True)
    issue(directory, "ca", "sixfold-auto-generated-ca", "-addext", "keyUsage=critical,keyCertSign")
    (directory / "ca-cert.pem").rename(directory / "ca.pem")
    issue(directory, "server", "sixfold-auto-generated", "-CA", "ca.pem", "-CAkey", "ca-key.pem")
    return (directory / "ca.pem").read_text()


def states(cluster):
    return {entry["name"]: entry["state"] for entry in ctl_json(cluster, "certificate", "list")["certificates"]}


class Certificates(IntegrationTest):
    def test_one_ca_covers_all_clusters_and_existing_ones_are_kept(self):
        cluster = self.cluster()
        ca = install_own_ca(cluster.directory / "var/control-tls")
        with cluster:
            self.assertEqual(cluster.ctl("certificate", "export").stdout, ca)
            other = cluster.id + "-b"
            cluster.ctl("cluster", "restore", other, "--latest")
            for cluster_id in (cluster.id, other):
                verified_query(address_of(cluster, cluster_id), ca)

            cluster.ctl("cluster", "stop", other)
            directory = cluster.directory / f"var/clusters/{other}/control-tls"
            own = install_own_ca(directory)
            cluster.ctl("cluster", "start", other)
            address = address_of(cluster, other)
            verified_query(address, own)
            (directory / "ca-key.pem").unlink()
            cluster.ctl("--cluster", other, "tag", "set", "any=change")
            eventually(lambda: verified_query(address, ca), 20, "the shared CA")

    def test_aliases_and_the_ca_change_without_a_restart(self):
        with self.cluster() as cluster, cluster.connect(ssl={"ca": str(cluster.directory / "var/control-tls/ca.pem")}) as session:
            ca, address, pids = cluster.ctl("certificate", "export").stdout, ("127.0.0.1", cluster.port()), cluster.pids()
            with self.assertSqlError(2003, "Hostname mismatch"):
                verified_query(address, ca, name="db.example.com")
            self.assertIn("without a port", cluster.ctl("endpoint", "modify", "main", "--aliases", "db:3306", check=False).stderr)
            cluster.ctl("endpoint", "modify", "main", "--aliases", "*.example.com,fd00::1")
            eventually(lambda: verified_query(address, ca, name="db.example.com"), 5, "the alias")
            verified_query(address, ca, name="fd00::1")

            renewed = cluster.ctl("certificate", "renew").stdout
            eventually(lambda: cluster.ctl("certificate", "export").stdout == renewed != ca, 5, "the renewed CA")
            for either in (ca, renewed):
                verified_query(address, either)
            replaced = cluster.ctl("certificate", "renew", "--new-key").stdout
            eventually(lambda: verified_query(address, replaced), 5, "the new key")
            with self.assertSqlError(2003, "CERTIFICATE_VERIFY_FAILED"):
                verified_query(address, ca)
            self.check_client_certificates(cluster)
            session.ping(reconnect=False)
            self.assertEqual(cluster.pids(), pids)

    def check_client_certificates(self, cluster):
        directory = cluster.directory / "var/control-tls"
        issue(directory, "signed", "signed", "-CA", "ca.pem", "-CAkey", "ca-key.pem")
        issue(directory, "foreign", "foreign")
        cluster.query("ALTER USER admin REQUIRE X509")

        def log_in(name):
            cluster.connect(ssl={"cert": str(directory / f"{name}-cert.pem"), "key": str(directory / f"{name}-key.pem")}).close()
        log_in("signed")
        for name in ("foreign", "server"):
            with self.assertSqlError(1045):
                log_in(name)
        shutil.copy(directory / "foreign-cert.pem", directory / "ca.pem")
        log_in("foreign")
        with self.assertSqlError(1045):
            log_in("signed")

    def test_the_server_certificate_is_renewed_and_the_expiry_of_the_ca_is_reported(self):
        cluster = self.cluster(fakes=True)
        clock = ShiftedClock(self.build, cluster)

        def days_left(name):
            line = next(line for line in cluster.api_text("GET", "/metrics")[1].split("\n") if f'certificate="{name}"' in line)
            return round((float(line.split()[-1]) - time.time()) / DAY_S)
        with cluster:
            self.assertEqual((days_left("server"), days_left("client_ca")), (365, 3650))
            self.assertRegex(cluster.ctl("status", "--verbose").stdout, r"server +valid ")
            clock.set_error(3630 * DAY_S)
            eventually(lambda: states(cluster) == {"server": "valid", "client_ca": "expiring"}, 30, "the periodic check")
            self.assertEqual(days_left("server"), 3630 + 365)
            self.assertRegex(cluster.ctl("status").stdout, "the client_ca certificate expires at .* certificate renew")
            self.assertTrue(cluster.status()["health"]["ok"])

            clock.set_error(3660 * DAY_S)
            cluster.ctl("tag", "set", "any=change")
            self.assertIn("the client_ca certificate expired at", eventually(lambda: cluster.status()["health"]["reasons"])[0])
            cluster.ctl("certificate", "renew")
            cluster.ctl("wait", "--healthy")
