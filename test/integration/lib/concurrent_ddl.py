"""Has statements run while a change of the definition of d.t is under way."""
import concurrent.futures
import contextlib

from lib.cluster import eventually


@contextlib.contextmanager
def held_change(cluster, change, *statements):
    """The statements have run in an open transaction, after the change began; it has read the rows and waits to end, or has failed.

    Gives the future of the change and the connection of that transaction."""
    def waits():
        return cluster.query("SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE LIKE '%metadata lock'")[0][0]

    def run(connection, *statements):
        for sql in statements:
            connection.cursor().execute(sql)

    with contextlib.ExitStack() as stack:
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(2))
        first, second = (stack.enter_context(contextlib.closing(cluster.connect(database="d", timeout_s=60))) for _ in range(2))
        # The first keeps the change from beginning until the second stands behind it, to be let in when it has begun.
        run(first, "BEGIN", "SELECT * FROM d.t LIMIT 1")
        changing = pool.submit(cluster.query, change, timeout_s=60)
        eventually(lambda: waits() == 1, what="a change that waits to begin")
        running = pool.submit(run, second, "BEGIN", *statements)
        eventually(lambda: waits() == 2, what="a statement that waits for it")
        first.commit()
        running.result()
        eventually(lambda: waits() == 1 or changing.done(), 60, "a change that waits to end")
        yield changing, second


def amid_change(cluster, change, *statements):
    """The statements are committed after the change has read the rows, and before it ends. Its error number, or 0."""
    with held_change(cluster, change, *statements) as (changing, other):
        other.commit()
        return changing.exception().args[0] if changing.exception() else 0
