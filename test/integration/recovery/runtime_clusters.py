"""Tests `sixfoldctl cluster` on one host: creation, restarts, failures and deletion of run-time clusters."""
import contextlib
import itertools
import socket
import subprocess

from lib.cluster import eventually
from lib.runtime_clusters import address_of, ctl_json, listed, processes_of, query_at, remains_of
from lib.test_case import IntegrationTest, sanitize


def two_instances(cluster):
    del cluster["instances"][2:]
    del cluster["endpoints"][2:]
    cluster["endpoints"][0]["name"] = cluster["id"]
    cluster["parameters"] = {"max_allowed_packet": 1 << 20}


class RuntimeClusters(IntegrationTest):
    def refusal(self, cluster, *arguments):
        done = cluster.ctl(*arguments, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stderr

    @sanitize
    def test_created_cluster_is_an_ordinary_cluster_and_survives_restarts(self):
        with self.cluster(change=two_instances) as cluster:
            new = cluster.id + "-new"
            printed = cluster.ctl("cluster", "create", new).stdout
            address = address_of(cluster, new)
            self.assertRegex(printed, rf"{new} +cluster +127\.6\.\d+\.\d+:\d+")
            self.assertEqual(query_at(address, "SELECT @@max_allowed_packet"), ((1 << 20,),))
            query_at(address, "CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)")
            self.assertEqual(cluster.query("SHOW DATABASES LIKE 'd'", cluster.id), ())

            original = cluster.config_path.read_text()
            cluster.ctl("--cluster", new, "parameter", "set", "max_allowed_packet=2097152")
            cluster.ctl("--cluster", new, "instance", "create", "db-9", "--az", "az-c")
            self.assertEqual(ctl_json(cluster, "--cluster", new, "failover", "--to", "db-2")["writer"], "db-2")
            cluster.ctl("--cluster", new, "wait")
            self.assertEqual(cluster.config_path.read_text(), original)

            pids = processes_of(new)
            cluster.kill_daemon()
            cluster.start()
            cluster.ctl("--cluster", new, "wait")
            self.assertLessEqual(pids, processes_of(new), "the new sixfoldd adopts the processes")

            cluster.stop()
            self.assertEqual(processes_of(new), set())
            cluster.start()
            cluster.ctl("--cluster", new, "wait")
            self.assertEqual(query_at(address, "SELECT id, @@max_allowed_packet FROM d.t"), ((1, 2 << 20),))

            cluster.ctl("cluster", "stop", new)
            cluster.kill_daemon()
            cluster.start()
            self.assertEqual((listed(cluster)[new]["state"], processes_of(new)), ("stopped", set()))

            cluster.allow_error("is in use by another program")
            with socket.create_server(address):
                self.assertIn("is in use by another program", self.refusal(cluster, "cluster", "start", new))
                self.assertIn("is in use by another program", cluster.ctl("cluster", "list").stdout)
                self.assertRegex(cluster.api_text("GET", "/metrics")[1], rf'runtime_cluster_failing{{.*id="{new}"}} 1')
                cluster.stop()
                cluster.start()
                self.assertEqual(cluster.query("SELECT 1", cluster.id), ((1,),))
            self.assertEqual(eventually(lambda: query_at(address, "SELECT id FROM d.t"), 60), ((1,),))

    def test_clusters_are_deleted_in_any_order_unless_protected(self):
        with self.cluster(change=two_instances) as cluster:
            parent, child = cluster.id + "-p", cluster.id + "-c"
            cluster.ctl("cluster", "create", parent, "--deletion-protection")
            cluster.ctl("--cluster", parent, "cluster", "create", child)
            self.assertEqual(listed(cluster)[child]["source"], parent)
            query_at(address_of(cluster, child), "CREATE DATABASE kept")

            for arguments, message in [
                    (("create", parent), "already exists"), (("create", cluster.id), "already exists"),
                    (("create", "../up"), "invalid cluster ID"), (("create", "x" * 64), "at most 63 characters"),
                    (("stop", "unknown"), "does not exist"), (("delete", child), "--skip-final-snapshot"),
                    (("delete", cluster.id, "--skip-final-snapshot"), "deletion protection"),
                    (("delete", parent, "--skip-final-snapshot"), "deletion protection")]:
                self.assertIn(message, self.refusal(cluster, "cluster", *arguments))
            self.assertEqual(len(ctl_json(cluster, "operation", "list")["operations"]), 2, "a refusal starts nothing")

            cluster.ctl("cluster", "modify", parent, "--no-deletion-protection")
            operation = cluster.ctl("cluster", "delete", parent, "--skip-final-snapshot", "--no-wait").stdout.strip()
            cluster.kill_daemon()
            for spec in cluster.directory.glob(f"az-*/*/clusters/{parent}/{parent}.spec"):
                spec.with_suffix(".spec.new").touch()  # This remains if sixfoldd is killed while it records the new state.
            cluster.start()
            cluster.ctl("operation", "wait", operation)
            self.assertEqual(remains_of(cluster.directory, parent), [])
            self.assertEqual(set(listed(cluster)), {cluster.id, child})
            self.assertEqual(query_at(address_of(cluster, child), "SHOW DATABASES LIKE 'kept'"), (("kept",),))

    def test_a_failover_does_not_show_that_of_another_cluster(self):
        with self.cluster(change=two_instances) as cluster, contextlib.closing(cluster.connect(cluster.id)) as connection:
            other = cluster.id + "-o"
            cluster.ctl("cluster", "create", other)
            for statement in ("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)", "BEGIN", "INSERT INTO d.t VALUES (1)"):
                connection.cursor().execute(statement)
            command = [cluster.programs / "sixfoldctl", "--config", cluster.config_path, "failover", "--drain-timeout", "60"]
            with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as failover:
                self.assertTrue(any(line.startswith("planned failover from") for line in failover.stderr))
                cluster.ctl("--cluster", other, "failover")
                cluster.kill("az-c")  # The report of this follows the lines of the other failover in the log.
                shown = "".join(itertools.takewhile(lambda line: "az-c" not in line, failover.stderr))
                self.assertIsNone(failover.poll(), "the failover waits for the transaction")
                self.assertNotRegex(shown, "failover|promoting|is now the writer")
                connection.commit()
                failover.communicate()
            self.assertEqual(failover.returncode, 0)

    def test_failed_creation_leaves_nothing(self):
        with self.cluster(change=two_instances) as cluster:
            new = cluster.id + "-new"
            (cluster.directory / f"az-c/disk2/clusters/{new}/sixfold-other").mkdir(parents=True)
            cluster.allow_error("holds a volume of another cluster")
            self.assertRegex(self.refusal(cluster, "cluster", "create", new), "was not created: .* volume of another cluster")
            self.assertEqual(remains_of(cluster.directory, new), [str(cluster.directory / f"az-c/disk2/clusters/{new}")])
            self.assertEqual(set(listed(cluster)), {cluster.id})
