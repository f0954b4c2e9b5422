"""Tests AZs with more than two mounts: `sixfoldctl disk`, rebalancing, draining and lost disks."""
import json
import pathlib
import shutil
import unittest

from lib.cluster import eventually, exported
from lib.copies import all_copies_equal
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

ROWS = 3000
SETTINGS = {"group_bytes": 1 << 20, "checkpoint_interval_ms": 200, "open_groups_max": 4}


def fill(cluster):
    """Loads rows, and waits until they are split into several protection groups."""
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT PRIMARY KEY, n INT, text VARCHAR(1000))")
    cluster.query("INSERT INTO d.t VALUES " + ", ".join(f"({n}, 0, REPEAT('x', 1000))" for n in range(ROWS)), timeout_s=60)
    eventually(lambda: sum(each["groups"] for each in disks(cluster) if each["az"] == "az-a") >= 10, 90, "five protection groups")


def disks(cluster):
    return json.loads(cluster.ctl("disk", "list", "--json").stdout)["disks"]


def disk(cluster, path):
    return next((each for each in disks(cluster) if each["path"] == str(path)), None)


def new_disk(cluster, name):
    path = cluster.directory / name
    path.mkdir()
    return str(path)


def configured_mounts(cluster):
    return exported(cluster)["azs"][0]["mounts"]


def states(cluster):
    return [each["state"] for each in cluster.status()["copies"]]


class Disks(IntegrationTest):
    def check_rows(self, cluster, total):
        self.assertEqual(list(cluster.query("SELECT COUNT(*), SUM(n) FROM d.t", timeout_s=60)[0]), [ROWS, total])
        eventually(lambda: all_copies_equal(cluster), 90, "six equal copies")

    def test_a_disk_is_added_and_removed_while_rows_change(self):
        with self.cluster(settings={**SETTINGS, "move_bytes_per_s": 1 << 20}) as cluster:
            fill(cluster)
            path = new_disk(cluster, "third")
            self.assertIn("added", cluster.ctl("disk", "add", "az-a", path).stdout)
            self.assertGreater(disk(cluster, path)["groups"], 0)
            self.assertIn(path, configured_mounts(cluster))
            self.assertIn(f'sixfold_mount_up{{cluster="{cluster.id}",az="az-a",path="{path}"}} 1', cluster.api_text("GET", "/metrics")[1])

            # A cancelled removal leaves the disk in use.
            started = json.loads(cluster.ctl("disk", "remove", "az-a", path, "--no-wait", "--json").stdout)
            eventually(lambda: disk(cluster, path)["state"] == "draining", 20, "the drain to start")
            cluster.ctl("operation", "cancel", started["id"])
            self.assertEqual(disk(cluster, path)["state"], "ok")

            # The next one survives crashes of sixfoldd and of the storage daemon.
            (pathlib.Path(path) / "clusters/other/sixfold-other").mkdir(parents=True)
            started = json.loads(cluster.ctl("disk", "remove", "az-a", path, "--no-wait", "--json").stdout)
            eventually(lambda: disk(cluster, path)["state"] == "draining", 20, "the drain to start")
            cluster.kill("az-a")
            cluster.kill_daemon()
            cluster.start(60)
            updates = 0

            def update_until_removed():
                nonlocal updates
                cluster.query("UPDATE d.t SET n = n + 1 WHERE id % 100 = 0", timeout_s=60)
                updates += ROWS // 100
                return disk(cluster, path) is None
            eventually(update_until_removed, 90, "the removal")
            done = json.loads(cluster.ctl("operation", "wait", started["id"], "--json").stdout)
            self.assertEqual(done["result"]["other_clusters"], ["other"])
            self.assertNotIn(path, configured_mounts(cluster))
            self.assertEqual([entry.name for entry in pathlib.Path(path).iterdir()], ["clusters"])
            self.check_rows(cluster, updates)

    def test_mounts_are_changed_with_apply_and_bad_changes_are_refused(self):
        with self.cluster(settings=SETTINGS) as cluster:
            fill(cluster)
            log_disk = configured_mounts(cluster)[0]
            for arguments, message in ((("add", "az-x", "/x"), "no AZ az-x"),
                                       (("add", "az-a", str(cluster.directory / "absent")), "mount the disk there first"),
                                       (("add", "az-b", log_disk), "not already used as a mount"),
                                       (("remove", "az-a", "/x"), "has no mount /x"),
                                       (("remove", "az-a", log_disk), "copy replace")):
                refused = cluster.ctl("disk", *arguments, check=False)
                self.assertEqual(refused.returncode, 1)
                self.assertIn(message, refused.stderr)

            path = new_disk(cluster, "third")
            cluster.rewrite(lambda config: config["azs"][0]["mounts"].append(path))
            cluster.ctl("apply")
            eventually(lambda: (disk(cluster, path) or {}).get("groups"), 60, "groups on the new disk")
            cluster.rewrite(lambda config: config["azs"][0]["mounts"].remove(path))
            self.assertIn("still holds data", cluster.ctl("apply", check=False).stderr)
            self.check_rows(cluster, 0)

    def test_a_refused_or_failed_addition_changes_nothing(self):
        with self.cluster(settings=SETTINGS, mounts=3) as cluster:
            cluster.allow_error("failed: .*(belongs to AZ az-b|/proc)")
            mounts = configured_mounts(cluster)
            of_az_b = [each["path"] for each in disks(cluster) if each["az"] == "az-b"]
            cases = {"/proc": "/proc"}  # It passes the checks of sixfoldd if the test runs as root.
            for n, target in enumerate((mounts[0], mounts[2], of_az_b[0], of_az_b[2])):
                (cluster.directory / f"link{n}").symlink_to(target)
                cases[cluster.directory / f"link{n}"] = f"same directory as mount {target}"
            for inside in (f"{mounts[0]}/sixfold-{cluster.id}", f"{of_az_b[2]}/clusters/other/deeper"):
                pathlib.Path(inside).mkdir(parents=True, exist_ok=True)
                cases[inside] = "may delete them"
            foreign = pathlib.Path(new_disk(cluster, "foreign"), f"sixfold-{cluster.id}")
            foreign.mkdir()
            shutil.copy(f"{of_az_b[2]}/sixfold-{cluster.id}/label", foreign)
            cases[foreign.parent] = "belongs to AZ az-b"
            for path, message in cases.items():
                self.assertIn(message, cluster.ctl("disk", "add", "az-a", str(path), check=False).stderr)
                self.assertEqual(configured_mounts(cluster), mounts)
                self.assertIsNone(disk(cluster, path))
            self.assertTrue((foreign / "label").exists())

    @slow
    def test_a_lost_disk_stops_one_copy_and_is_replaced_or_removed(self):
        with self.cluster(settings=SETTINGS, mounts=4) as cluster:
            cluster.allow_error("was taken offline")
            cluster.allow_error("failed: the label of mount")
            fill(cluster)
            third, fourth = configured_mounts(cluster)[2:]
            self.assertEqual([disk(cluster, path)["copies"] for path in (third, fourth)], [[0], [1]])
            for number, path in enumerate((third, fourth)):
                eventually(lambda: disk(cluster, path)["groups"] > 0, 60, "groups on the disk")
                shutil.move(path, path + ".lost")
                pathlib.Path(path).mkdir()
                expected = ["failed" if n == number else "ok" for n in range(6)]
                eventually(lambda: states(cluster) == expected, 30, "one failed copy")
                cluster.query("UPDATE d.t SET n = n + 1 WHERE id = 1", timeout_s=60)
                self.assertEqual(disk(cluster, path)["state"], "missing")
                self.assertIn("If its disk is not mounted", cluster.ctl("disk", "remove", "az-a", path, check=False).stderr)
                self.assertEqual(list(pathlib.Path(path).iterdir()), [])
                cluster.ctl(*(("copy", "replace", "az-a", path) if number == 0 else ("disk", "remove", "az-a", path, "--force")))
                self.check_rows(cluster, number + 1)
            self.assertGreater(disk(cluster, third)["groups"], 0)
            self.assertNotIn(fourth, configured_mounts(cluster))


class DisksOnThreeHosts(IntegrationTest):
    @slow
    def test_a_disk_is_changed_through_another_host(self):
        if reason := three_hosts_skip_reason():
            raise unittest.SkipTest(reason)
        with ThreeHosts(self.build) as cluster:
            other = cluster.hosts["host-b"]
            path = new_disk(cluster, "third")
            for command, state in (("add", "ok"), ("remove", None)):
                other.ctl("disk", command, "az-a", path)
                eventually(lambda: (disk(other, path) or {}).get("state") == state, 20, "the other host to see the change")
                self.assertEqual(path in configured_mounts(other), command == "add")
                eventually(lambda: len({host["revision"] for host in other.hosts().values()}) == 1, 20, "all hosts to apply the change")
