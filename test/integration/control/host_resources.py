"""Tests OS metrics, the control groups that enforce instance size classes, and the systemd unit."""
import contextlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time

from lib.cluster import ROOT, eventually
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest, check


@check
class OsMetrics(IntegrationTest):
    def newest(self, cluster):
        return cluster.api("GET", "/v1/os-metrics")[1]["metrics"]

    def test_metrics_are_sampled_at_the_configured_interval(self):
        with self.cluster(fakes=True, settings={"os_metrics_interval_s": 1}) as cluster:
            eventually(lambda: len(self.newest(cluster)[0]["processList"]) == 9, 20, "a sample that lists all processes")
            (newest,) = self.newest(cluster)
            self.assertEqual({process["name"]: process["id"] for process in newest["processList"]},
                             {"sixfoldd": cluster.daemon.pid, "proxy": cluster.pids()["proxy"], "sixfold-backup": cluster.pids()["backup"],
                              **{f"storage-az-{az}": cluster.pids()[f"az-{az}"] for az in "abc"},
                              **{f"db-{n}": cluster.pids()[f"db-{n}"] for n in (1, 2, 3)}})
            for process in newest["processList"]:
                self.assertEqual(process["parentID"], os.getpid() if process["name"] == "sixfoldd" else cluster.daemon.pid)
                self.assertGreater(process["vss"], process["rss"])
                self.assertGreater(process["rss"], 1000)
            self.assertLessEqual({str(cluster.directory / "az-b/disk2"), "/dev/shm"}, {mount["mountPoint"] for mount in newest["fileSys"]})
            self.assertEqual(newest["numVCPUs"], os.cpu_count())
            for section in ("cpuUtilization", "loadAverageMinute", "memory", "swap", "tasks", "diskIO", "network", "uptime"):
                self.assertIn(section, newest)
            # Samples can be selected by time. An invalid time is rejected with the expected format.
            eventually(lambda: len(cluster.api("GET", "/v1/os-metrics?from=0")[1]["metrics"]) >= 2, 20, "a second sample")
            self.assertEqual(cluster.api("GET", f"/v1/os-metrics?from={int(time.time()) + 3600}")[1]["metrics"], [])
            self.assertEqual(cluster.api("GET", "/v1/os-metrics?to=1")[1]["metrics"], [])
            for query in ("from=yesterday", "to=", "from=1.5", "to=99999999999999999999"):
                status, response = cluster.api("GET", f"/v1/os-metrics?{query}")
                self.assertEqual(status, 400, query)
                self.assertIn("seconds since 1970", response["error"])
            self.assertRegex(cluster.ctl("os-metrics", "show").stdout, r"vCPUs [\d.]+ % busy(.|\n)*\nstorage-az-a +\d+")
            self.assertEqual(json.loads(cluster.ctl("os-metrics", "show", "--json").stdout)["engine"], "Sixfold")
            prometheus_text = cluster.api_text("GET", "/metrics")[1]
            for name in ("CPUUtilization", "FreeableMemory", "SwapUsage", "FreeLocalStorage", "AuroraVolumeBytesLeftTotal"):
                self.assertRegex(prometheus_text, rf'\nsixfold_{name}{{cluster="{cluster.id}"}} \d')

            cluster.rewrite(lambda c: c["settings"].update(os_metrics_interval_s=0))
            self.assertIn("settings.os_metrics_interval_s changed", cluster.ctl("apply").stdout)
            eventually(lambda: self.newest(cluster) == [], 20, "OS metrics to be disabled")
            self.assertIn("os_metrics_interval_s is 0", cluster.ctl("os-metrics", "show", check=False).stderr)


def cgroup2():
    """Returns a writable cgroup v2 mount point, or None if there is none."""
    for line in pathlib.Path("/proc/self/mountinfo").read_text().splitlines():
        if " - cgroup2 " in line and os.access(line.split()[4], os.W_OK):
            return pathlib.Path(line.split()[4])
    return None


@check
class ControlGroups(IntegrationTest):
    @contextlib.contextmanager
    def temporary_group(self):
        """Yields a new control group like the one that a service manager creates for sixfoldd."""
        root = cgroup2()
        if root is None:
            raise MachineLimit("there is no writable cgroup v2 hierarchy")
        group = pathlib.Path(tempfile.mkdtemp(prefix="sixfold-t-", dir=root))
        try:
            yield group
        finally:
            def remove():
                for empty in [*group.glob("*/"), group]:
                    empty.rmdir()
                return True
            eventually(remove, 10, "empty control groups")

    def members(self, group):
        return {int(pid) for pid in (group / "cgroup.procs").read_text().split()}

    def test_each_instance_with_a_class_has_its_own_control_group(self):
        with self.temporary_group() as group, \
                self.cluster(fakes=True, change=lambda c: c["instances"][1].update({"class": "db.t.small"})) as cluster:
            # Started from a terminal, sixfoldd uses no control groups.
            limits = cluster.status()["class_limits"]
            self.assertEqual((limits["memory"], limits["cpu"]), (False, False))
            self.assertIn("control group", limits["reason"])

            # The next sixfoldd has its own control group and moves the running processes into subgroups.
            before = cluster.pids()
            cluster.kill_daemon()
            cluster.launcher = ["/bin/sh", "-c", f'echo $$ >{group}/cgroup.procs && exec "$@"', "sh"]
            cluster.start()
            self.assertEqual(cluster.pids(), before)
            own = group / f"db-2@{cluster.id}"
            self.assertEqual(self.members(group), set())
            self.assertEqual(self.members(own), {before["db-2"]})
            self.assertEqual(self.members(group / "control"),
                             {cluster.daemon.pid, *(pid for name, pid in before.items() if name != "db-2")})

            # A running instance changes its group with its class, and its next process starts in the same group.
            cluster.ctl("instance", "modify", "db-2", "--class", "none")
            cluster.ctl("instance", "modify", "db-3", "--class", "db.t.small")
            eventually(lambda: before["db-3"] not in self.members(group / "control") and not own.exists(), 20, "the instances to move")
            self.assertEqual(self.members(group / f"db-3@{cluster.id}"), {before["db-3"]})
            self.assertIn(before["db-2"], self.members(group / "control"))
            for name in ("db-2", "db-3"):
                cluster.kill(name)
            eventually(lambda: not {before["db-2"], before["db-3"]} & set(cluster.pids().values()), 20, "new processes")
            cluster.wait()
            self.assertIn(cluster.pids()["db-2"], self.members(group / "control"))
            self.assertEqual(self.members(group / f"db-3@{cluster.id}"), {cluster.pids()["db-3"]})
            self.assertFalse(own.exists())


@check
class ServiceUnit(IntegrationTest):
    def test_systemd_verifies_the_unit_and_rates_it_secure(self):
        if not shutil.which("systemd-analyze"):
            self.skipTest("systemd is not installed")
        with tempfile.TemporaryDirectory() as directory:
            unit = pathlib.Path(directory) / "sixfold.service"
            text = (ROOT / "packaging/sixfold.service").read_text()
            unit.write_text(text.replace("/usr/sbin/sixfoldd", str(self.build / "bin/sixfoldd")))
            verified = subprocess.run(["systemd-analyze", "--man=no", "verify", unit], capture_output=True, text=True, timeout=60)
            security = subprocess.run(["systemd-analyze", "--offline=yes", "security", unit], capture_output=True, text=True,
                                    timeout=60)
        self.assertEqual(verified.stdout + verified.stderr, "")
        exposure = float(re.search(r"level for sixfold.service: ([\d.]+)", security.stdout)[1])
        self.assertLess(exposure, 3.0)
        self.report(f"systemd exposure level: {exposure} of 10")

    def test_the_password_stays_out_of_the_journal(self):
        with self.cluster(fakes=True) as cluster:
            hint = eventually(lambda: re.search("mysql .*", (cluster.directory / "sixfoldd-1.log").read_text()), what="the mysql command line in the log")
            self.assertTrue(hint[0].endswith("-u admin -p"), hint[0])

    def test_lift_limits_does_nothing_outside_systemd(self):
        done = subprocess.run([self.build / "bin/sixfoldd", "--lift-limits"], capture_output=True, text=True, timeout=60)
        self.assertEqual((done.returncode, done.stdout, done.stderr), (0, "", ""))
