"""Workloads that concentrate on one place: a counter that all clients update, and the head of a queue."""
from .. import sysbench
from ..runner import Section

DATABASE = "contention"
HOT_ROW_CONNECTIONS = 32
JOBS_PER_DELETE = 20


def update_hot_row(server, settings):
    server.create_database(DATABASE)
    server.execute("CREATE TABLE page_views (page_id INT PRIMARY KEY, views BIGINT NOT NULL)", "INSERT INTO page_views VALUES (7, 0)", database=DATABASE)
    summary = sysbench.run(server, "statement", DATABASE, statement="UPDATE page_views SET views = views + 1 WHERE page_id = 7",
                           threads=HOT_ROW_CONNECTIONS, time=settings.hot_row_seconds)
    views = server.execute("SELECT views FROM page_views", database=DATABASE)[0][0]
    if views != summary.transactions:
        raise RuntimeError(f"the counter is {views} after {summary.transactions} updates")
    return summary.rate


def consume_queue(server, settings):
    jobs = settings.queue_deletes * JOBS_PER_DELETE * 3 // 2
    server.create_database(DATABASE)
    with server.connect(DATABASE) as connection, connection.cursor() as cursor:
        cursor.execute("CREATE TABLE jobs (job_id BIGINT AUTO_INCREMENT PRIMARY KEY, task VARCHAR(60) NOT NULL)")
        for first in range(0, jobs, 10_000):
            cursor.execute("INSERT INTO jobs (task) VALUES " + ",".join(["('send a reminder')"] * min(10_000, jobs - first)))
    summary = sysbench.run(server, "statement", DATABASE, statement=f"DELETE FROM jobs ORDER BY job_id LIMIT {JOBS_PER_DELETE}",
                           events=settings.queue_deletes, time=settings.queue_seconds)
    left = server.execute("SELECT COUNT(*) FROM jobs", database=DATABASE)[0][0]
    if left != jobs - summary.transactions * JOBS_PER_DELETE:
        raise RuntimeError(f"{left} of {jobs} jobs are left after {summary.transactions} deletes")
    return summary.rate


def measure(runner):
    settings = runner.settings
    runner.compare("contention.hot_row", lambda server: update_hot_row(server, settings), rounds=settings.rounds)
    runner.compare("contention.queue", lambda server: consume_queue(server, settings), rounds=settings.rounds)


CONTENTION = Section("contention", "one hot row, and a queue", measure,
                     lambda settings, servers: servers * settings.rounds * (settings.hot_row_seconds + 2 + settings.queue_deletes / 600),
                     ("before", "mariadb", "mysql"))
