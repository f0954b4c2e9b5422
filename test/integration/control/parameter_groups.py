"""Tests parameter groups through sixfoldctl and the native API: validation, precedence, and how changes reach their users."""
import contextlib
import itertools
import unittest

from lib.backups import one_instance
from lib.cluster import Cluster, eventually
from lib.runtime_clusters import address_of, ctl_json, query_at
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

DEFAULT = "default.aurora-mysql8.4"


class ParameterGroups(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(Cluster(cls.build, change=one_instance))

    def group(self, *arguments):
        return self.server.ctl("parameter-group", *arguments).stdout

    def refusal(self, *arguments):
        done = self.server.ctl("parameter-group", *arguments, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        return done.stderr

    def value(self, name):
        return self.server.query(f"SELECT @@global.{name}")[0][0]

    @contextlib.contextmanager
    def assigned(self, name, *instance):
        self.group("assign", name, *instance)
        yield
        self.group("assign", DEFAULT, *instance)

    def test_bad_requests_change_nothing(self):
        self.group("create", "unused", "wait_timeout=5")
        before = ctl_json(self.server, "parameter-group", "list")
        for text, *arguments in (("no system variable", "set", "unused", "wait_timeout=6", "no_such_variable=1"),
                                 ("expected a whole number", "set", "unused", "wait_timeout=soon"),
                                 ("cannot be set", "create", "other", "port=1"),
                                 ("at most 4096 bytes", "set", "unused", "init_connect=" + "x" * 5000),
                                 ("no parameter of that name", "unset", "unused", "no_such_variable"),
                                 ("already exists", "create", "unused"), ("invalid name", "create", "Not a name"),
                                 ("does not exist", "create", "other", "--copy", "missing"),
                                 ("does not exist", "set", "unused", "--type", "instance", "wait_timeout=6"),
                                 ("does not exist", "assign", "missing"), ("does not exist", "assign", "unused", "--instance", "db-1"),
                                 ("default group", "set", DEFAULT, "wait_timeout=6"), ("default group", "delete", DEFAULT)):
            self.assertIn(text, self.refusal(*arguments))
        self.assertEqual(ctl_json(self.server, "parameter-group", "list"), before)

    def test_each_level_overrides_the_one_before(self):
        self.group("create", "levels", "wait_timeout=100")
        self.group("create", "levels", "--type", "instance", "wait_timeout=300")
        with self.assigned("levels"):
            self.assertEqual(self.value("wait_timeout"), 100)
            self.server.ctl("parameter", "set", "wait_timeout=200")
            self.assertEqual(self.value("wait_timeout"), 200)
            with self.assigned("levels", "--instance", "db-1"):
                self.assertEqual(self.value("wait_timeout"), 300)
                self.assertIn(f"in use by {self.server.id}/db-1", self.refusal("delete", "levels", "--type", "instance"))
                self.server.ctl("parameter", "set", "--instance", "db-1", "wait_timeout=400")
                self.assertEqual(self.value("wait_timeout"), 400)
                self.server.ctl("parameter", "unset", "--instance", "db-1", "wait_timeout")
            self.server.ctl("parameter", "unset", "wait_timeout")
            self.assertEqual(self.value("wait_timeout"), 100)
        self.assertEqual(self.value("wait_timeout"), 28800)
        self.group("delete", "levels")

    def test_a_static_parameter_waits_for_a_reboot_across_a_crash(self):
        self.group("create", "static")
        before = self.value("back_log")
        with self.assigned("static"):
            self.assertIn("pending: parameter back_log", self.group("set", "static", "back_log=77", "wait_timeout=78"))
            self.assertEqual((self.value("back_log"), self.value("wait_timeout")), (before, 78))
            self.server.kill_daemon()
            self.server.start()
            eventually(lambda: self.server.instance("db-1")["pending_reboot"] == ["back_log"], what="the pending change")
            self.server.ctl("instance", "reboot", "db-1")
            self.assertEqual((self.value("back_log"), self.value("wait_timeout")), (77, 78))

    def test_a_change_reaches_a_stopped_or_paused_cluster(self):
        other = self.server.id + "-other"
        self.group("create", "shared")
        self.server.ctl("cluster", "create", other)
        self.group("assign", "shared", "--cluster", other)
        self.server.ctl("cluster", "stop", other)
        self.assertIn(f"in use by {other}", self.refusal("delete", "shared"))
        self.group("set", "shared", "back_log=88")
        self.server.kill_daemon()
        self.server.start()
        self.server.ctl("cluster", "start", other)
        self.assertEqual(query_at(address_of(self.server, other), "SELECT @@global.back_log"), ((88,),))

        serverless = {"serverless": {"min_acu": 0, "max_acu": 1}, "instances": {"db-1": {"class": "db.serverless"}}}
        self.assertEqual(self.server.api("PUT", f"/v1/clusters/{other}", {"config": serverless})[0], 200)
        eventually(lambda: self.server.api("POST", f"/v1/pause?target_cluster={other}")[0] == 200, 60, "the pause")
        self.group("set", "shared", "back_log=99")
        self.assertEqual(query_at(address_of(self.server, other), "SELECT @@global.back_log"), ((99,),))
        self.server.ctl("cluster", "delete", other, "--skip-final-snapshot")
        self.group("delete", "shared")


@slow
class GroupsOnThreeHosts(IntegrationTest):
    @classmethod
    def setUpClass(cls):
        if reason := three_hosts_skip_reason():
            raise unittest.SkipTest(reason)

    def errors_until_etcd_answers(self, host, *arguments):
        """Runs a `parameter-group` command, and repeats it only while etcd does not answer. Returns the error of each run, which is empty after a success."""
        errors = []

        def is_answered():
            done = host.ctl("parameter-group", *arguments, check=False)
            errors.append("" if done.returncode == 0 else f"exit status {done.returncode}: {done.stderr}")
            return "etcd at " not in errors[-1]
        eventually(is_answered, 60, f"etcd to answer {arguments}")
        return errors

    def change(self, host, *arguments, if_stored):
        """Runs a command that must succeed. A write that timed out may have been stored, so a repetition may fail with `if_stored`."""
        errors = self.errors_until_etcd_answers(host, *arguments)
        self.assertRegex(errors[-1], "^$" if len(errors) == 1 else f"^$|{if_stored}")

    def test_all_hosts_know_a_creation_or_a_deletion_when_it_returns(self):
        with ThreeHosts(self.build) as cluster:
            # Each host also polls etcd, so one attempt could succeed by chance.
            for first, second in itertools.permutations(cluster.hosts.values(), 2):
                self.change(first, "create", "brief", if_stored="already exists")
                self.assertEqual(self.errors_until_etcd_answers(second, "assign", "brief")[-1], "")
                self.assertEqual(self.errors_until_etcd_answers(second, "assign", DEFAULT)[-1], "")
                self.change(first, "delete", "brief", if_stored="does not exist")
                self.assertIn("sixfoldctl: cluster parameter group brief does not exist", self.errors_until_etcd_answers(second, "assign", "brief")[-1])

    def test_a_change_on_one_host_reaches_the_instances_of_all(self):
        with ThreeHosts(self.build) as cluster:
            a, b, c = hosts = cluster.hosts.values()
            self.change(a, "create", "shared", if_stored="already exists")
            self.assertIn("already exists", self.errors_until_etcd_answers(b, "create", "shared")[-1])
            for host in hosts:
                self.assertEqual(self.errors_until_etcd_answers(host, "show", "shared")[-1], "")
                self.assertEqual(self.errors_until_etcd_answers(host, "assign", "shared")[-1], "")
            self.assertEqual(self.errors_until_etcd_answers(c, "set", "shared", "wait_timeout=4321")[-1], "")
            self.assertIn("in use", self.errors_until_etcd_answers(b, "delete", "shared")[-1])
            for instance in a.status()["instances"]:
                eventually(lambda: "4321" in a.ctl("parameter", "list", "--instance", instance["id"]).stdout, 60, "the new value")
