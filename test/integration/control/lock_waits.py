"""Tests that the API, sixfoldctl and the metrics name the blocker of a waiting session."""
import re

from lib.backups import one_instance
from lib.clients.blocked_sessions import BlockedSessions
from lib.cluster import eventually
from lib.test_case import IntegrationTest


class LockWaits(IntegrationTest):
    def test_blockers_are_named(self):
        with self.cluster(change=one_instance) as cluster, BlockedSessions(cluster) as sessions:
            sessions.holding("CREATE DATABASE d", *(f"CREATE TABLE d.{name} (id INT PRIMARY KEY) SELECT 1 AS id" for name in "tuvx"))
            readers = [sessions.holding("BEGIN", "SELECT * FROM d.t FOR SHARE") for _ in range(2)]
            writer = sessions.holding("DO GET_LOCK('job', 0)", "BEGIN", "DELETE FROM d.u")
            locker = sessions.holding("LOCK TABLES d.v WRITE")
            backup = sessions.holding("LOCK INSTANCE FOR BACKUP")
            ddl = sessions.waiting("DROP TABLE d.x")
            self.assertRegex(cluster.ctl("session", "list").stdout, rf"\n{ddl} .* unknown \(metadata lock\)")
            cluster.ctl("session", "kill", str(backup))
            eventually(lambda: sessions.lock_wait(ddl) is None, what="the release of the backup lock")

            delete, drop = sessions.waiting("DELETE FROM d.t"), sessions.waiting("DROP TABLE d.u")
            expected = {delete: ("row", readers), drop: ("metadata", [writer]),
                        sessions.waiting("DELETE FROM d.t WHERE id = 1"): ("row", readers),
                        sessions.waiting("INSERT INTO d.u VALUES (2)"): ("metadata", [drop]),
                        sessions.waiting("SELECT * FROM d.v"): ("metadata", [locker]),
                        sessions.waiting("DO GET_LOCK('job', 600)"): ("user", [writer])}
            waits = {session: sessions.lock_wait(session) for session in expected}
            self.assertEqual({session: (wait["lock"], wait["blocked_by"]) for session, wait in waits.items()}, expected)
            self.assertIsNone(sessions.lock_wait(writer))
            self.assertRegex(cluster.ctl("session", "list").stdout, rf"\n{delete} .* {readers[0]}, {readers[1]} \(row lock\)")

            def metrics():
                return cluster.api_text("GET", "/metrics")[1]

            def exported_waits():
                found = re.findall(r'sixfold_lock_wait_seconds{.*session="(\d+)",blocked_by="(.*)",lock="(\w+)"}', metrics())
                return {int(session): (lock, [int(each) for each in blockers.split(",")]) for session, blockers, lock in found}
            eventually(lambda: exported_waits() == expected, what="the metrics of the long waits")
            self.assertRegex(metrics(), r"sixfold_blocked_sessions{.*} 6\n")
            eventually(lambda: re.search(r'sixfold_DBLoad{.*wait="synch/cond/innodb/row_lock_wait"}', metrics()), what="the load of the waits")

            for reader in readers:
                cluster.ctl("session", "kill", str(reader))
            eventually(lambda: sessions.lock_wait(delete) is None, what="the end of the wait")
