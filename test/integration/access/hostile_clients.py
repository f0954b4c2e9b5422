"""Tests that malicious or stalled clients cannot hold memory or descriptors for long, or lock other clients out."""
import contextlib
import os
import pathlib
import re
import resource
import socket

from lib.cluster import eventually
from lib.test_case import IntegrationTest, check


# A MySQL SSLRequest packet and a TLS ClientHello record.
TLS_REQUEST = b"\x20\0\0\x01" + (0x0200 | 0x0800 | 0x8000).to_bytes(4, "little") + b"\0\0\0\x01" + b"\xff" + bytes(23)
CLIENT_HELLO = b"\x16\x03\x01\x02\0\x01\0\x01\xfc\x03\x03" + bytes(507)


def connect(port):
    return socket.create_connection(("127.0.0.1", port), timeout=20)


def resident_bytes(pid):
    return int(re.search(r"VmRSS:\s+(\d+) kB", pathlib.Path(f"/proc/{pid}/status").read_text()).group(1)) << 10


def response_to(port, request):
    """Sends the request and returns the first bytes of the response, or b"" if the connection fails or is closed."""
    with connect(port) as client, contextlib.suppress(OSError):
        with contextlib.suppress(OSError):  # The server may reject the request before it is fully sent.
            client.sendall(request)
        return client.recv(4096)
    return b""


def is_closed_by_server(client):
    """Sends one more byte and returns true if the server has closed the connection."""
    try:
        client.send(b"x")
        return client.recv(1) == b""
    except BlockingIOError:
        return False
    except ConnectionError:
        return True


@check
class HostileHttp(IntegrationTest):
    def test_requests_that_never_end(self):
        """When the server is full, a new client evicts the oldest. A request times out even if data keeps arriving."""
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        prefixes = (b"", b"GET / HTTP/1.1\r\nX-Slow: ", b"POST /v1/failover HTTP/1.1\r\nContent-Length: 60000\r\n\r\n")
        with self.cluster(fakes=True, settings={"http_request_timeout_ms": 600_000},
                          change=lambda c: c.update(console="127.0.0.1:0")) as cluster, contextlib.ExitStack() as stack:
            port = int(cluster.status()["console"].rsplit(":", 1)[1])
            clients = []
            for number in range(1200):  # This exceeds the console's connection limit and the usual open-file limit.
                clients.append(stack.enter_context(connect(port)))
                with contextlib.suppress(ConnectionError):
                    clients[-1].sendall(prefixes[number % len(prefixes)])
                clients[-1].setblocking(False)
            self.assertEqual(response_to(port, b"GET / HTTP/1.0\r\n\r\n")[9:12], b"200")
            eventually(lambda: is_closed_by_server(clients[0]), 10, "the oldest connection to be closed")
            self.assertFalse(is_closed_by_server(clients[-1]))
            cluster.rewrite(lambda c: c["settings"].update(http_request_timeout_ms=500))
            cluster.ctl("apply")
            self.assert_incomplete_requests_time_out((port,), prefixes)

    def assert_incomplete_requests_time_out(self, ports, prefixes):
        with contextlib.ExitStack() as stack:
            stalled = []
            for port in ports:
                for prefix in prefixes:
                    stalled.append(stack.enter_context(connect(port)))
                    stalled[-1].sendall(prefix)
                    stalled[-1].setblocking(False)
            eventually(lambda: all([is_closed_by_server(client) for client in stalled]), 10, "the incomplete requests to time out")

    def test_metrics_and_tls_console_requests_time_out(self):
        with self.cluster(fakes=True, settings={"http_request_timeout_ms": 500},
                          change=lambda c: c.update(console="0.0.0.0:0", metrics="127.0.0.1:0")) as cluster:
            ports = [int(cluster.status()[name].rsplit(":", 1)[1]) for name in ("console", "metrics")]
            self.assert_incomplete_requests_time_out(ports, (b"", b"GET / HTTP/1.1\r\nX-Slow: "))
            self.assert_incomplete_requests_time_out(ports[:1], (CLIENT_HELLO[:40],))

    def test_requests_that_are_too_large(self):
        with self.cluster(fakes=True, change=lambda c: c.update(console="127.0.0.1:0", metrics="127.0.0.1:0")) as cluster:
            status, before = cluster.status(), resident_bytes(cluster.daemon.pid)
            long = b"x" * 900_000
            requests = (b"GET / HTTP/1.1\r\nX-Long: " + long, b"GET /" + long, long,
                        b"POST /v1/failover HTTP/1.1\r\nContent-Length: 900000\r\n\r\n" + long)
            for address, path in ((status["console"], b"/"), (status["metrics"], b"/metrics")):
                port = int(address.rsplit(":", 1)[1])
                for request in requests * 20:
                    self.assertIn(response_to(port, request)[9:12], (b"", b"400", b"413"), request[:30])
                self.assertEqual(response_to(port, b"GET " + path + b" HTTP/1.0\r\n\r\n")[9:12], b"200")
            self.assertLess(resident_bytes(cluster.daemon.pid) - before, 32 << 20)


class HostileMysqlClients(IntegrationTest):
    def test_clients_that_never_log_in_are_disconnected(self):
        """Covers both handed-off and relayed connections."""
        with self.cluster() as cluster:
            cluster.query("SET GLOBAL connect_timeout = 2")
            pids = cluster.pids()
            servers = [pathlib.Path(f"/proc/{pids[name]}/fd") for name in ("db-1", "proxy")]
            before = [len(os.listdir(server)) for server in servers]
            # No data, one byte of a packet, an oversized login packet, and two incomplete TLS handshakes.
            prefixes = (b"", b"\x20", b"\xff\xff\xff\x01" + b"x" * 100_000, TLS_REQUEST, TLS_REQUEST + CLIENT_HELLO[:40])
            clients = [connect(cluster.port(endpoint)) for endpoint in ("main", "relay") for _ in range(60)]
            for number, client in enumerate(clients):
                with contextlib.suppress(OSError):
                    client.sendall(prefixes[number % len(prefixes)])
            for endpoint in ("main", "relay"):
                self.assertEqual(cluster.query("SELECT 1", endpoint), ((1,),))
            for client in clients:
                client.settimeout(8 * cluster.slow)  # Shorter than the default connect_timeout of 10 s.
                with client, contextlib.suppress(ConnectionError):
                    while client.recv(4096):
                        pass
            eventually(lambda: all(len(os.listdir(server)) <= count + 8 for server, count in zip(servers, before)), 10,
                       "the descriptors to be released")

    def test_an_idle_client_receives_an_error_at_wait_timeout(self):
        with self.cluster() as cluster:
            for endpoint in ("main", "relay"):
                with contextlib.closing(cluster.connect(endpoint)) as idle:
                    idle.cursor().execute("SET wait_timeout = 1")
                    final_packet = idle._rfile.read()  # PyMySQL reads only after it has sent a command.
                    self.assertEqual(final_packet[3:13], b"\0\xff" + (4031).to_bytes(2, "little") + b"#HY000", endpoint)
