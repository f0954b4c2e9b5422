"""Provides sessions that forward their writes, and a base class for the tests of write forwarding."""
import concurrent.futures

from lib.cluster import eventually
from lib.test_case import IntegrationTest

READ_ONLY, DEADLOCK, NOT_SUPPORTED, INTERRUPTED, LOST = 1290, 1213, 1235, 1317, 2013


def enable_local_forwarding(cluster):
    cluster["local_write_forwarding"] = True


def run(connection, *statements):
    """Runs the statements and returns the rows of the last one."""
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def value(connection, statement):
    return run(connection, statement)[0][0]


def status_of(connection, name):
    return int(run(connection, f"SHOW GLOBAL STATUS LIKE 'Aurora_fwd_{name}'")[0][1])


class ForwardingTest(IntegrationTest):
    def forwarding(self, connection, consistency="SESSION"):
        """Turns forwarding on for a new connection, which is closed at the end of the test."""
        self.addCleanup(lambda: connection.open and connection.close())
        run(connection, f"SET aurora_replica_read_consistency = '{consistency}'")
        return connection

    def in_background(self, connection, statement):
        """Starts a statement on another thread, and returns the future of its rows."""
        pool = concurrent.futures.ThreadPoolExecutor(1)
        self.addCleanup(pool.shutdown)
        return pool.submit(run, connection, statement)

    def await_statement(self, connection, statement, running=True):
        """Waits until the instance of `connection` runs the statement, or no longer does."""
        eventually(lambda: any(row[7] == statement for row in run(connection, "SHOW FULL PROCESSLIST")) == running,
                   what=f"the process list to change for {statement}")
