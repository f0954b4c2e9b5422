"""Tests that MySQL's semantics hold between sessions on different writers of a multi-master cluster."""
import concurrent.futures
import itertools
import tempfile
import threading

import pymysql

from lib.cluster import eventually
from lib.replication.forwarding import DEADLOCK, INTERRUPTED, run, value
from lib.replication.multi_writer import SharedClusterTest

DUPLICATE, NOWAIT, NO_PARENT, HAS_CHILDREN, NO_TABLE, TABLE_DENIED = 1062, 3572, 1452, 1451, 1146, 1142
TABLE = "CREATE TABLE t (id INT PRIMARY KEY, n INT NOT NULL)"


class AcrossWriters(SharedClusterTest):
    # Rows.

    def test_a_commit_is_visible_on_the_other_writers_at_once(self):
        run(self.peer, TABLE, "INSERT INTO t VALUES (1, 0)")
        for n, (writing, reading) in enumerate(self.pairs() * 10, 1):
            run(writing, "UPDATE t SET n = n + 1")
            self.assertEqual(value(reading, "SELECT n FROM t"), n)

    def test_a_peer_counts_its_new_rows_while_its_az_lags(self):
        run(self.peer, TABLE)
        with self.server.stalled(self.server.instance(self.names[1])["az"]):
            run(self.peer, "INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)")
            self.assertEqual(value(self.peer, "SELECT table_rows FROM information_schema.tables WHERE table_schema = 'd'"), 3)

    def test_select_for_update_waits_and_reads_the_newest_row(self):
        run(self.peer, TABLE, "INSERT INTO t VALUES (1, 0), (2, 0)")
        for n, (holder, waiter) in enumerate(self.pairs(), 1):
            run(holder, "BEGIN", "SELECT * FROM t WHERE id = 1 FOR UPDATE")
            with self.assertSqlError(NOWAIT):
                run(waiter, "SELECT * FROM t WHERE id = 1 FOR UPDATE NOWAIT")
            self.assertEqual(run(waiter, "SELECT id FROM t FOR UPDATE SKIP LOCKED"), ((2,),))
            waiting = self.in_background(waiter, "SELECT n FROM t WHERE id = 1 FOR UPDATE")
            self.await_lock_wait(self.open(0))
            run(holder, f"UPDATE t SET n = {n} WHERE id = 1", "COMMIT")
            self.assertEqual(waiting.result(), ((n,),))

    def test_a_gap_lock_blocks_an_insert(self):
        run(self.peer, TABLE, "BEGIN", "SELECT * FROM t WHERE id > 5 FOR UPDATE")
        waiting = self.in_background(self.other_peer, "INSERT INTO t VALUES (7, 0)")
        self.await_lock_wait(self.coordinator)
        run(self.peer, "COMMIT")
        waiting.result()
        self.assertEqual(run(self.peer, "SELECT id FROM t"), ((7,),))

    def test_each_writer_shows_all_locks_and_names_its_own_sessions(self):
        run(self.peer, TABLE, "INSERT INTO t VALUES (1, 0), (2, 0)", "BEGIN", "UPDATE t SET n = 1 WHERE id = 1")
        run(self.other_peer, "BEGIN", "SELECT * FROM t WHERE id = 2 FOR SHARE")
        locks = "SELECT lock_mode, thread_id <=> CONNECTION_ID() FROM performance_schema.data_locks WHERE lock_type = 'RECORD' ORDER BY 1"
        for session, own in ((self.peer, (0, 1)), (self.other_peer, (1, 0)), (self.coordinator, (0, 0))):
            self.assertEqual(run(session, locks), tuple(zip(("S,REC_NOT_GAP", "X,REC_NOT_GAP"), own)))

    def test_a_unique_value_is_inserted_once(self):
        run(self.peer, "CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE)")
        for u, (first, second) in enumerate(self.pairs()):
            run(first, "BEGIN", f"INSERT INTO t VALUES ({u}, {u})")
            waiting = self.in_background(second, f"INSERT INTO t VALUES ({u + 100}, {u})")
            self.await_lock_wait(self.open(0))
            run(first, "COMMIT")
            with self.assertSqlError(DUPLICATE):
                waiting.result()

    def test_a_child_never_loses_its_parent(self):
        run(self.peer, "CREATE TABLE p (id INT PRIMARY KEY)", "CREATE TABLE c (p INT, FOREIGN KEY (p) REFERENCES p (id))")
        for number, (first, second) in enumerate(self.pairs()):
            for key, error in ((2 * number, HAS_CHILDREN), (2 * number + 1, NO_PARENT)):
                statements = [f"INSERT INTO c VALUES ({key})", f"DELETE FROM p WHERE id = {key}"]
                earlier, later = statements if error == HAS_CHILDREN else reversed(statements)
                run(first, f"INSERT INTO p VALUES ({key})", "BEGIN", earlier)
                waiting = self.in_background(second, later)
                self.await_lock_wait(self.open(0))
                run(first, "COMMIT")
                with self.assertSqlError(error):
                    waiting.result()

    def test_a_deadlock_rolls_back_one_transaction(self):
        run(self.peer, TABLE, "INSERT INTO t VALUES (1, 0), (2, 0)")
        for n, (first, second) in enumerate(self.pairs(), 1):
            run(first, "BEGIN", "UPDATE t SET n = n + 1 WHERE id = 1")
            run(second, "BEGIN", "UPDATE t SET n = n + 1 WHERE id = 2")
            updates = [self.in_background(first, "UPDATE t SET n = n + 1 WHERE id = 2"),
                       self.in_background(second, "UPDATE t SET n = n + 1 WHERE id = 1")]
            self.assertEqual([update.exception().args[0] for update in updates if update.exception()], [DEADLOCK])
            first.commit()
            second.commit()
            self.assertEqual(run(first, "SELECT n FROM t"), ((n,), (n,)))

    def test_auto_increment_values_are_unique_and_increase(self):
        run(self.peer, "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY)")
        sessions = (self.coordinator, self.peer, self.other_peer) * 3
        self.assertEqual([run(one, "INSERT INTO t VALUES ()", "SELECT LAST_INSERT_ID()")[0][0] for one in sessions], list(range(1, 10)))
        run(self.peer, "INSERT INTO t VALUES (100)")
        self.assertEqual(run(self.other_peer, "INSERT INTO t VALUES ()", "SELECT LAST_INSERT_ID()"), ((101,),))
        self.assertEqual(run(self.peer, "TRUNCATE t", "INSERT INTO t VALUES ()", "SELECT LAST_INSERT_ID()"), ((1,),))

    def test_each_writer_has_its_own_range_of_short_uuids(self):
        origins = [{value(self.open(number), "SELECT UUID_SHORT() >> 56") for _ in range(2)} for number in range(3)]
        self.assertCountEqual(origins, [{1}, {2}, {3}])

    def test_triggers_fire_on_every_writer(self):
        run(self.peer, TABLE, "CREATE TABLE total (n INT)", "INSERT INTO total VALUES (0)",
            "CREATE TRIGGER sum AFTER INSERT ON t FOR EACH ROW UPDATE total SET n = n + NEW.n")
        for key, session in enumerate((self.other_peer, self.coordinator, self.peer)):
            run(session, f"INSERT INTO t VALUES ({key}, 5)")
        self.assertEqual(value(self.other_peer, "SELECT n FROM total"), 15)

    def test_large_values_of_different_writers_stay_apart(self):
        run(self.peer, "CREATE TABLE t (id INT PRIMARY KEY, b LONGBLOB)")
        sessions = {"a": self.coordinator, "b": self.peer, "c": self.other_peer}
        for letter, session in sessions.items():
            run(session, f"INSERT INTO t VALUES ({ord(letter)}, REPEAT('{letter}', 300000))")
        for session in sessions.values():
            self.assertEqual(value(session, "SELECT SUM(b = REPEAT(CHAR(id), 300000)) FROM t"), 3)

    # Definitions, table locks and other state.

    def test_ddl_commits_implicitly_and_is_visible_everywhere(self):
        run(self.peer, TABLE, "BEGIN", "INSERT INTO t VALUES (1, 1)", "ALTER TABLE t ADD c INT DEFAULT 7", "ROLLBACK")
        for session in (self.other_peer, self.coordinator, self.peer):
            self.assertEqual(run(session, "SELECT * FROM t"), ((1, 1, 7),))
        run(self.peer, "DROP DATABASE d")
        self.assertIsNone(value(self.peer, "SELECT DATABASE()"))
        with self.assertRaises(pymysql.Error):
            run(self.other_peer, "SELECT * FROM t")

    def test_ddl_waits_for_a_transaction_on_another_writer_and_can_be_killed(self):
        run(self.other_peer, TABLE, "BEGIN", "INSERT INTO t VALUES (1, 1)")
        waiting = self.in_background(self.peer, "ALTER TABLE t ADD c INT")
        self.await_statement(self.coordinator, "ALTER TABLE t ADD c INT")
        run(self.open(1), f"KILL QUERY {self.peer.thread_id()}")
        with self.assertSqlError(INTERRUPTED):
            waiting.result()
        self.assertEqual(run(self.other_peer, "COMMIT", "SELECT * FROM t"), ((1, 1),))

    def test_online_ddl_keeps_the_changes_of_other_writers(self):
        run(self.coordinator, TABLE, "INSERT INTO t WITH RECURSIVE s (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM s WHERE i < 999) SELECT i, 0 FROM s")
        finished = threading.Event()

        def change_rows():
            for count in itertools.count(1):
                run(self.other_peer, f"UPDATE t SET n = n + 1 WHERE id = {count * 37 % 1000}")
                if finished.is_set():
                    return count
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            changes = pool.submit(change_rows)
            try:
                run(self.peer, "ALTER TABLE t ADD INDEX by_n (n), LOCK = NONE", "ALTER TABLE t FORCE, LOCK = NONE", "CREATE INDEX both_ ON t (n, id)")
            finally:
                finished.set()
        for index in ("PRIMARY", "by_n", "both_"):
            self.assertEqual(run(self.peer, f"SELECT COUNT(*), SUM(n) FROM t FORCE INDEX ({index}) WHERE n >= 0"), ((1000, changes.result()),))
        self.assertEqual(run(self.peer, "CHECK TABLE t")[0][3], "OK")

    def test_accounts_change_on_all_writers(self):
        self.addCleanup(run, self.coordinator, "DROP USER app")
        run(self.peer, TABLE, "CREATE USER app IDENTIFIED BY 'first'", "GRANT SELECT, INSERT ON d.t TO app")
        app = self.open(2, user="app", password="first")
        run(app, "INSERT INTO t VALUES (1, 1)", "SET PASSWORD = 'second'")
        with self.assertSqlError(TABLE_DENIED):
            run(app, "DROP TABLE t")
        run(self.peer, "REVOKE INSERT ON d.t FROM app")
        with self.assertSqlError(TABLE_DENIED):
            run(app, "INSERT INTO t VALUES (2, 2)")
        self.assertEqual(run(self.open(1, user="app", password="second"), "SELECT * FROM t"), ((1, 1),))

    def test_a_procedure_runs_ddl_with_its_variables_and_its_definer(self):
        self.addCleanup(run, self.coordinator, "DROP USER owner, caller")
        run(self.peer, "CREATE USER owner ACCOUNT LOCK", "GRANT ALL ON d.* TO owner", "CREATE USER caller", "GRANT EXECUTE ON d.* TO caller",
            """CREATE DEFINER = owner PROCEDURE make(v INT) BEGIN
                 CREATE TEMPORARY TABLE scratch (n INT);
                 CREATE TABLE made SELECT v + 1 AS n;
                 PREPARE dynamic FROM 'ALTER TABLE made ADD m INT DEFAULT 3';
                 EXECUTE dynamic;
                 INSERT INTO scratch SELECT n + m FROM made;
                 SELECT * FROM scratch;
               END""")
        self.assertEqual(run(self.open(2, user="caller", password=""), "CALL make(4)"), ((8,),))

    def test_temporary_tables_stay_on_their_writer(self):
        run(self.peer, TABLE, "INSERT INTO t VALUES (1, 1)", "CREATE TEMPORARY TABLE copy SELECT * FROM t", "ALTER TABLE copy ADD c INT",
            "UPDATE t JOIN copy USING (id) SET t.n = copy.n + 1")
        self.assertEqual(value(self.other_peer, "SELECT n FROM t"), 2)
        run(self.peer, "CREATE TABLE u SELECT * FROM copy")
        self.assertEqual(run(self.other_peer, "SELECT * FROM u"), ((1, 1, None),))
        run(self.peer, "DROP TABLE t, copy")
        for name in ("t", "copy"):
            with self.assertSqlError(NO_TABLE):
                run(self.peer, f"SELECT * FROM {name}")

    def test_lock_tables_excludes_other_writers_and_allows_ddl(self):
        run(self.peer, TABLE, "LOCK TABLES t WRITE", "/*!40000 ALTER TABLE t DISABLE KEYS */", "INSERT INTO t VALUES (1, 1)")
        waiting = self.in_background(self.other_peer, "SELECT COUNT(*) FROM t")
        self.await_statement(self.open(2), "SELECT COUNT(*) FROM t")
        run(self.peer, "ALTER TABLE t ADD INDEX (n)", "INSERT INTO t VALUES (2, 2)", "UNLOCK TABLES")
        self.assertEqual(waiting.result(), ((2,),))

    def test_an_xa_branch_is_prepared_on_one_writer_and_committed_on_another(self):
        branch = self.open(1, local_infile=True)
        with tempfile.NamedTemporaryFile("w") as rows:
            print("1\t1", file=rows, flush=True)
            run(branch, TABLE, "XA START 'x'", f"LOAD DATA LOCAL INFILE '{rows.name}' INTO TABLE t")
        self.assertEqual(run(branch, "SELECT *, CONNECTION_ID() FROM t"), ((1, 1, branch.thread_id()),))
        run(branch, "XA END 'x'", "XA PREPARE 'x'")
        self.assertEqual(run(branch, "SELECT * FROM t"), ())
        self.assertEqual(len(run(self.other_peer, "XA RECOVER")), 1)
        run(self.other_peer, "XA COMMIT 'x'")
        self.assertEqual(run(self.peer, "SELECT * FROM t"), ((1, 1),))

    def test_a_user_level_lock_has_one_owner_in_the_cluster(self):
        for holder, waiter in self.pairs():
            self.assertEqual(run(holder, "SELECT GET_LOCK('job', 0), IS_USED_LOCK('job') = CONNECTION_ID()"), ((1, 1),))
            self.assertEqual(run(waiter, "SELECT GET_LOCK('job', 0), IS_USED_LOCK('job') = CONNECTION_ID(), RELEASE_LOCK('job')"), ((0, 0, 0),))
            waiting = self.in_background(waiter, "SELECT GET_LOCK('job', 50)")
            self.assertEqual(value(holder, "SELECT RELEASE_LOCK('job')"), 1)
            self.assertEqual(waiting.result(), ((1,),))
            self.assertEqual(value(waiter, "SELECT RELEASE_ALL_LOCKS()"), 1)
        run(self.peer, "DO GET_LOCK('job', 0)")
        self.peer.close()
        eventually(lambda: value(self.other_peer, "SELECT IS_FREE_LOCK('job')"), what="the release of the lock")

    def test_the_status_tells_the_coordinator_from_the_other_writers(self):
        for session in (self.coordinator, self.peer):
            self.assertEqual(run(session, "SELECT @@innodb_read_only, @@read_only"), ((0, 0),))
        self.assertEqual(run(self.peer, "SELECT server_id FROM information_schema.replica_host_status WHERE session_id = 'MASTER_SESSION_ID'"),
                         ((self.names[0],),))
        self.assertEqual(run(self.coordinator, "SHOW GLOBAL STATUS LIKE 'Sixfold_peers'")[0][1], "2")
        self.assertEqual(self.server.targets("main"), self.names[:1])
        self.assertCountEqual(self.server.targets("main-ro"), self.names)
        self.assertEqual(self.server.ctl("status").stdout.count("writer (coordinator)"), 1)
