"""A client for the line protocol of the fake instance, test/integration/fakes/sixfold-compute."""
import socket


class FakeClient:
    """A connection to a fake instance. `instance` is the ID of the instance that accepted it."""

    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=20)
        self.stream = self.socket.makefile("r")
        self.instance = self.stream.readline().strip()

    def identify(self):
        """Sends a request and returns the reply, which has the form "<instance> <role>"."""
        self.socket.sendall(b"?\n")
        return self.stream.readline().strip()

    def is_closed(self):
        """Waits for input and returns true if the server closed the connection instead of sending any."""
        try:
            return self.socket.recv(1) == b""
        except ConnectionError:
            return True
