"""Tests that a wrong clock neither selects the wrong state nor deletes history, in AS OF TIMESTAMP, backtracks and restores."""
import contextlib
import re
import unittest

import pymysql

from lib.backups import FREQUENT_UPLOADS, backup_status, now_us, one_instance, timestamp, wait_for_backup, wait_until_backed_up
from lib.cluster import eventually
from lib.runtime_clusters import address_of, query_at
from lib.shifted_clock import ShiftedClock
from lib.test_case import IntegrationTest, slow
from lib.three_hosts_cluster import ThreeHosts, three_hosts_skip_reason

DAY_S = 86400
SETTINGS = {**FREQUENT_UPLOADS, "backtrack_window_s": 120, "hang_after_ms": 60_000}
COUNT = "SELECT COUNT(*) FROM d.t"
INSERT = "INSERT INTO d.t VALUES ()"


def create_table(cluster):
    cluster.query("CREATE DATABASE d")
    cluster.query("CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY)")


def insert(cluster):
    """Adds a row, and returns the true time after its commit."""
    cluster.query(INSERT)
    return timestamp(now_us())


def count_as_of(cluster, time):
    return cluster.query(f"{COUNT} AS OF TIMESTAMP '{time}'")[0][0]


def wait_for_clock(cluster, clock, seconds=0):
    """Waits until the backup can restore the time that `clock` will show in `seconds`."""
    moment_us = clock.now_us() + seconds * 1_000_000
    return wait_for_backup(cluster, lambda status: moment_us <= status["latest_restorable_us"] <= clock.now_us(), "the backup to follow the clock")


class WrongClocks(IntegrationTest):
    @contextlib.contextmanager
    def cluster_with_clock(self, change=one_instance, error_s=0, **settings):
        cluster = self.cluster(settings={**SETTINGS, **settings}, change=change)
        clock = ShiftedClock(self.build, cluster)
        clock.set_error(error_s)
        with cluster:
            create_table(cluster)
            yield cluster, clock

    def restored_count(self, cluster, time):
        name = cluster.id + "-r"
        cluster.ctl("cluster", "restore", name, "--time", time)
        count = query_at(address_of(cluster, name), COUNT)[0][0]
        cluster.ctl("cluster", "delete", name, "--skip-final-snapshot")
        return count

    def test_every_true_time_is_found_after_the_clock_was_corrected(self):
        with self.cluster_with_clock() as (cluster, clock):
            times = [insert(cluster)]
            clock.set_error(3 * DAY_S)
            times.append(insert(cluster))
            wait_for_clock(cluster, clock, seconds=3)  # The window is checked for expiry every two seconds.
            clock.set_error(-DAY_S)
            times.append(insert(cluster))
            clock.set_error(0)
            times += [insert(cluster), insert(cluster)]
            self.assertEqual([count_as_of(cluster, time) for time in times], [1, 2, 3, 4, 5])
            self.assertEqual([self.restored_count(cluster, time) for time in times[1:4:2]], [2, 4])
            status = wait_for_clock(cluster, clock)
            self.assertEqual((len(status["intervals"]), status["ahead_us"], status["skew_us"]), (1, 0, 0))
            clock.set_error(-DAY_S)
            insert(cluster)
            cluster.ctl("backtrack", "start", "--to", times[0], "--yes")
            self.assertEqual(cluster.query(COUNT), ((1,),))
            clock.set_error(0)
            eventually(lambda: count_as_of(cluster, times[3]) == 4, what="the idle writer to log the correction")
            cluster.ctl("backtrack", "start", "--to", times[3], "--yes")
            self.assertEqual(cluster.query(COUNT), ((4,),))

    def test_a_repeated_time_is_refused_with_the_same_safe_times_everywhere(self):
        with self.cluster_with_clock() as (cluster, clock):
            insert(cluster)
            wait_for_clock(cluster, clock, seconds=4)
            clock.set_error(-3)
            cluster.query(INSERT)
            repeated = clock.now()
            wait_for_clock(cluster, clock, seconds=3)
            with self.assertRaises(pymysql.MySQLError) as refusal:
                count_as_of(cluster, repeated)
            reason = re.search(r"ambiguous, .* twice\. The nearest safe times are (\S+Z) and (\S+Z)", refusal.exception.args[1])
            cluster.allow_error(r"restore-table\) failed: .* ambiguous")
            for command in (["backtrack", "start", "--yes", "--to"], ["cluster", "restore", cluster.id + "-r", "--time"],
                            ["table", "restore", "d.t", "--as", "d.old", "--time"]):
                self.assertIn(reason[0], cluster.ctl(*command, repeated, check=False).stderr)
            self.assertEqual([count_as_of(cluster, time) for time in reason.groups()], [1, 2])
            self.assertEqual(self.restored_count(cluster, reason[2]), 2)
            self.assertEqual(len(backup_status(cluster)["intervals"]), 2)

    def test_a_start_with_a_wrong_clock_deletes_nothing_and_its_backtrack_can_be_undone(self):
        with self.cluster_with_clock() as (cluster, clock):
            before = insert(cluster)
            earliest_us = wait_until_backed_up(cluster)["earliest_restorable_us"]
            cluster.stop()
            clock.set_error(400 * DAY_S)
            cluster.start()
            insert(cluster)
            self.assertEqual(wait_for_clock(cluster, clock, seconds=3)["earliest_restorable_us"], earliest_us)
            undo = re.search(r"backtrack start --to (\S+)", cluster.ctl("backtrack", "start", "--to", before, "--yes").stdout)[1]
            self.assertEqual(cluster.query(COUNT), ((1,),))
            clock.set_error(0)
            cluster.ctl("backtrack", "start", "--to", undo, "--yes")
            self.assertEqual(cluster.query(COUNT), ((2,),))
            after = insert(cluster)
            insert(cluster)
            self.assertEqual([self.restored_count(cluster, time) for time in (before, after)], [1, 3])

    def test_restored_and_cloned_clusters_do_not_inherit_a_wrong_time(self):
        with self.cluster_with_clock(error_s=3 * DAY_S) as (cluster, clock):
            cluster.ctl("snapshot", "create", "ahead")
            clock.set_error(0)
            for command in (["restore", "--snapshot", "ahead"], ["clone"]):
                name = f"{cluster.id}-{command[0]}"
                cluster.ctl("cluster", command[0], name, *command[1:])
                address = address_of(cluster, name)
                eventually(lambda: "restorable from" in cluster.ctl("--cluster", name, "status").stdout, 60, "the first export")
                query_at(address, INSERT)
                time = clock.now()
                self.assertEqual(query_at(address, INSERT, f"{COUNT} AS OF TIMESTAMP '{time}'"), ((1,),))
                cluster.ctl("--cluster", name, "cluster", "restore", name + "2", "--time", time)
                self.assertEqual(query_at(address_of(cluster, name + "2"), COUNT), ((1,),))

    def test_the_history_of_a_cluster_that_is_rarely_awake_expires(self):
        def serverless(config):
            one_instance(config)
            config["serverless"] = {"min_acu": 0, "max_acu": 1, "pause_after_s": DAY_S}

        with self.cluster_with_clock(change=serverless) as (cluster, clock):
            first = insert(cluster)
            wait_until_backed_up(cluster)
            oldest = min(cluster.directory.glob("**/manifests/*"))
            for _ in range(12):
                eventually(lambda: cluster.ctl("cluster", "pause"), 90, "a successful pause")
                if not oldest.exists():
                    break
                clock.skip(2 * DAY_S)
                cluster.query(INSERT, timeout_s=60)
                wait_for_clock(cluster, clock, seconds=1)
            self.assertFalse(oldest.exists())
            self.assertRaisesRegex(pymysql.MySQLError, "outside the backtrack window", count_as_of, cluster, first)
            day_ago = timestamp(clock.now_us() - DAY_S * 1_000_000)
            self.assertEqual(self.restored_count(cluster, day_ago), cluster.query(COUNT)[0][0] - 1)


@slow
class WrongClockOnOneOfThreeHosts(IntegrationTest):
    def test_a_failover_to_a_host_whose_clock_is_ahead(self):
        if reason := three_hosts_skip_reason():
            raise unittest.SkipTest(reason)
        cluster = ThreeHosts(self.build, settings={**FREQUENT_UPLOADS, "backtrack_window_s": 120})
        cluster.rewrite(lambda config: config.update(backup={"url": str(cluster.directory / "backup")}))
        clocks = {name: ShiftedClock(self.build, host) for name, host in cluster.hosts.items()}
        with cluster:
            create_table(cluster)
            before = insert(cluster)
            leader = cluster.hosts[cluster.hosts["host-a"].leader()]
            target = next(name for name, host in cluster.instance_hosts.items() if host != leader.name and name != leader.writer())
            clock = clocks[cluster.instance_hosts[target]]
            clock.set_error(3 * DAY_S)
            leader.ctl("failover", "--to", target)
            cluster.wait()
            during = insert(cluster)
            wait_for_clock(leader, clock, seconds=3)
            self.assertIn("synchronize the clocks", leader.ctl("status", check=False).stdout)
            for command in (["backtrack", "start", "--yes", "--to"], ["cluster", "restore", cluster.id + "-r", "--time"]):
                self.assertIn("ambiguous", leader.ctl(*command, during, check=False).stderr)
            self.assertRaisesRegex(pymysql.MySQLError, "ambiguous", count_as_of, cluster, during)
            refusal = cluster.hosts[cluster.instance_hosts[target]].ctl("cluster", "restore", cluster.id + "-r", "--time", clock.now(), check=False)
            self.assertIn("this host's clock differs", refusal.stderr)
            clock.set_error(0)
            after = insert(cluster)
            insert(cluster)
            self.assertEqual([count_as_of(cluster, time) for time in (before, after)], [1, 3])
            leader.ctl("cluster", "restore", cluster.id + "-r", "--time", after, timeout_s=180)
            address = leader.address, address_of(leader, cluster.id + "-r")[1]
            self.assertEqual(query_at(address, COUNT, password=cluster.password), ((3,),))
