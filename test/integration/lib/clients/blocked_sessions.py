"""Opens sessions that hold locks or wait for them."""
import contextlib
import threading

import pymysql

from lib.cluster import eventually


class BlockedSessions(contextlib.ExitStack):
    """Ends its sessions on exit. Its methods return session IDs."""

    def __init__(self, cluster):
        super().__init__()
        self.cluster = cluster

    def lock_wait(self, session):
        return next(each["lock_wait"] for each in self.cluster.api("GET", "/v1/sessions")[1]["sessions"] if each["id"] == session)

    def holding(self, *statements):
        connection = self.enter_context(self.cluster.connect())
        for statement in statements:
            connection.query(statement)
        return connection.thread_id()

    def waiting(self, statement):
        connection = self.enter_context(self.cluster.connect(timeout_s=600, init_command="SET innodb_lock_wait_timeout = 600"))
        session = connection.thread_id()

        def run():
            with contextlib.suppress(pymysql.OperationalError):  # The session is killed on exit.
                connection.query(statement)
        thread = threading.Thread(target=run)
        thread.start()
        self.callback(thread.join)
        self.callback(self.cluster.api, "POST", f"/v1/sessions/{session}/kill")
        eventually(lambda: self.lock_wait(session), what=f"the wait of {statement}")
        return session
