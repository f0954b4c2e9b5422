"""Kills and pauses the processes of a PostgreSQL writer under load. No commit may be lost, and no page may be corrupt."""
import contextlib
import itertools
import os
import random
import signal
import time

from lib.cluster import alive, eventually
from lib.postgresql.bank import Bank
from lib.postgresql.clusters import POSTMASTER, PostgresqlTest, connect, descendants_of, psycopg2
from lib.test_case import sanitize, slow


def kill_instance(cluster, writer):
    cluster.kill(writer)


def kill_sandbox(cluster, writer):
    os.kill(descendants_of(cluster.pids()[writer])[POSTMASTER - 1], signal.SIGKILL)


def kill_postmaster(cluster, writer):
    os.kill(descendants_of(cluster.pids()[writer])[POSTMASTER], signal.SIGKILL)


def kill_checkpointer(cluster, writer):
    os.kill(descendants_of(cluster.pids()[writer])[POSTMASTER + 1], signal.SIGKILL)


def pause_instance(cluster, writer):
    """PostgreSQL keeps running. The instance resumes when it has been replaced, and must commit nothing."""
    with cluster.stalled(writer):
        eventually(lambda: cluster.writer() not in (writer, None), 120, "another writer")


def fail_over(cluster, _writer):
    cluster.ctl("failover", "--drain-timeout", "0")


def kill_during_recovery(cluster, writer):
    other = next(name for name in ("db-1", "db-2") if name != writer)
    pid = cluster.pids()[other]
    standby = set(descendants_of(pid)[:POSTMASTER])
    cluster.kill(writer)
    eventually(lambda: set(descendants_of(pid)[:POSTMASTER]) - standby or cluster.writer(), 60, "the promotion", interval_s=0.001)
    time.sleep(random.uniform(0, 0.1))
    os.kill(pid, signal.SIGKILL)


def stop_during_recovery(cluster, writer):
    """Returns the instance that is promoted, and the PID of its stopped postmaster."""
    other = next(name for name in ("db-1", "db-2") if name != writer)
    cluster.await_replay(other)
    pid = cluster.pids()[other]
    standby = set(descendants_of(pid))
    cluster.kill(writer)

    def new_postmaster():
        processes = descendants_of(pid)
        return standby.isdisjoint(processes) and processes[POSTMASTER:]

    postmaster = eventually(new_postmaster, 60, "the promotion", interval_s=0.001)[0]
    os.kill(postmaster, signal.SIGSTOP)
    return other, postmaster


FAULTS = (kill_instance, kill_sandbox, kill_postmaster, kill_checkpointer, pause_instance, fail_over, kill_during_recovery)


class Failover(PostgresqlTest):
    def survive(self, faults):
        with self.cluster(settings={"kill_old_writer": False, "hang_after_ms": 1000, "checkpoint_interval_ms": 5000}) as cluster:
            cluster.allow_error("promotion failed")
            address = cluster.address()
            with Bank(lambda: connect(address)) as bank:
                for fault in faults:
                    cluster.wait(60)
                    bank.wait_for_progress(random.randrange(10, 100))
                    writer = eventually(cluster.writer)
                    pid = cluster.pids()[writer]
                    processes = [pid, *descendants_of(pid)]
                    fault(cluster, writer)
                    eventually(lambda: not any(map(alive, processes)), 60, f"the old writer's processes to end after {fault.__name__}")
                bank.wait_for_progress()
            self.assertEqual(bank.problems(), [])
            self.assert_no_corruption(address)
            cluster.ctl("copy", "verify")
            self.report(f"{len(bank.acknowledged)} commits survived {len(faults)} faults")

    @sanitize
    def test_each_fault(self):
        self.survive(FAULTS)

    @slow
    def test_200_kills_and_pauses(self):
        self.survive(list(itertools.islice(itertools.cycle(set(FAULTS) - {fail_over}), 200)))

    def test_nothing_is_acknowledged_without_a_write_quorum(self):
        with self.cluster(instances=1, settings={"quorum_loss_timeout_ms": 2000, "commit_timeout_ms": 2000}) as cluster:
            cluster.allow_error("promotion failed|write quorum")
            cluster.query("CREATE TABLE t (id int)")
            with contextlib.closing(cluster.connect()) as connection, cluster.stalled("az-b"), cluster.stalled("az-c"):
                with self.assertRaises(psycopg2.OperationalError) as lost:
                    connection.cursor().execute("INSERT INTO t VALUES (1)")
                self.assertIsNone(lost.exception.pgcode, "the outcome is unknown, so the client must get no answer")
                self.assertNotIn("PANIC", str(lost.exception))
            cluster.await_writer()
            self.assertEqual(cluster.query("INSERT INTO t VALUES (2) RETURNING id"), [(2,)])

    def test_a_hung_postmaster_is_replaced(self):
        with self.cluster(settings={"hang_after_ms": 500}) as cluster:
            pid = cluster.pids()[cluster.writer()]
            os.kill(descendants_of(pid)[POSTMASTER], signal.SIGSTOP)
            cluster.await_writer()
            eventually(lambda: not alive(pid))

    def test_a_postmaster_that_hangs_during_a_promotion_is_replaced(self):
        with self.cluster(settings={"promote_timeout_ms": 10_000, "hang_after_ms": 1000}) as cluster:
            cluster.allow_error("promotion failed: .*considered hung")
            cluster.query("CREATE TABLE t (id int)")
            for attempt in range(1, 5):  # The signal can come after the recovery has ended.
                cluster.wait(60)
                cluster.query("INSERT INTO t SELECT generate_series(1, 200000)")
                candidate, postmaster = stop_during_recovery(cluster, cluster.writer())
                eventually(lambda: not alive(postmaster), 60, "the end of the hung postmaster")
                cluster.await_writer()
                if "is considered hung" in (cluster.directory / f"var/log/compute-{candidate}.log").read_text():
                    break
            else:
                self.fail("no promotion failed because of the hang")
            self.assertEqual(cluster.query("DELETE FROM t WHERE id > 1", "SELECT count(*) FROM t"), [(attempt,)])

    def test_an_interrupted_initialization_is_repeated(self):
        cluster = self.cluster(instances=1)
        self.addCleanup(cluster.clean_up)
        cluster.start_daemon()
        pid = eventually(lambda: cluster.pids()["db-1"])
        eventually(lambda: cluster.status()["volume"]["vdl"] > (64 << 20) + 500_000, 60, "initdb to write")
        self.assertIsNone(cluster.writer())
        os.kill(pid, signal.SIGKILL)
        cluster.wait()
        self.assertEqual((cluster.directory / "var/log/compute-db-1.log").read_text().count("creating the databases"), 2)
        self.assert_no_corruption(cluster.address())
        cluster.stop()

    def test_prepared_transactions_and_logical_slots_survive(self):
        with self.cluster(change=lambda config: config.update(parameters={"wal_level": "logical", "max_prepared_transactions": 5})) as cluster:
            cluster.query("CREATE TABLE t (id int)", "SELECT pg_create_logical_replication_slot('s', 'test_decoding')",
                          "BEGIN; INSERT INTO t VALUES (7); PREPARE TRANSACTION 'p'", "CHECKPOINT")
            cluster.kill(cluster.writer())
            cluster.await_writer()
            changes = cluster.query("COMMIT PREPARED 'p'", "SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL)")
            self.assertIn(("table public.t: INSERT: id[integer]:7",), changes)
