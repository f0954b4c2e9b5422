"""Runs statements at a defined point during an online DDL statement on the table d.t."""
import concurrent.futures
import contextlib

from lib.cluster import eventually


@contextlib.contextmanager
def paused_ddl(cluster, change, *statements):
    """Starts the DDL statement `change` and runs `statements` in a transaction that stays open.

    Yields the future of the DDL statement and the connection of that transaction. At that point the DDL statement has
    either failed, or has read the rows and is waiting for the metadata lock that it needs to finish.
    """
    def lock_waiters():
        return cluster.query("SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE LIKE '%metadata lock'")[0][0]

    def run(connection, *statements):
        for sql in statements:
            connection.cursor().execute(sql)

    with contextlib.ExitStack() as stack:
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(2))
        first, second = (stack.enter_context(contextlib.closing(cluster.connect(database="d", timeout_s=60))) for _ in range(2))
        # The first connection blocks the DDL until the second is queued behind it. The second runs once the DDL has begun.
        run(first, "BEGIN", "SELECT * FROM d.t LIMIT 1")
        changing = pool.submit(cluster.query, change, timeout_s=60)
        eventually(lambda: lock_waiters() == 1, what="the DDL to block on its initial metadata lock")
        running = pool.submit(run, second, "BEGIN", *statements)
        eventually(lambda: lock_waiters() == 2, what="a statement to queue behind the DDL")
        first.commit()
        running.result()
        eventually(lambda: lock_waiters() == 1 or changing.done(), 60, "the DDL to block on its final metadata lock")
        yield changing, second


def commit_during_ddl(cluster, change, *statements):
    """Commits `statements` after the DDL statement `change` has read the rows and before it finishes.

    Returns the error number of the DDL statement, or 0 if it succeeded.
    """
    with paused_ddl(cluster, change, *statements) as (changing, other):
        other.commit()
        return changing.exception().args[0] if changing.exception() else 0
