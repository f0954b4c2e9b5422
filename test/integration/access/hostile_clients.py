"""Clients that mean harm or stand still: no port gives them memory or descriptors for long, and others are served."""
import contextlib
import os
import pathlib
import re
import resource
import socket

from lib.cluster import eventually
from lib.test_case import IntegrationTest, check


# MySQL's packet that asks for TLS, and how a client of TLS begins.
TLS_REQUEST = b"\x20\0\0\x01" + (0x0200 | 0x0800 | 0x8000).to_bytes(4, "little") + b"\0\0\0\x01" + b"\xff" + bytes(23)
CLIENT_HELLO = b"\x16\x03\x01\x02\0\x01\0\x01\xfc\x03\x03" + bytes(507)


def connect(port):
    return socket.create_connection(("127.0.0.1", port), timeout=20)


def resident_bytes(pid):
    return int(re.search(r"VmRSS:\s+(\d+) kB", pathlib.Path(f"/proc/{pid}/status").read_text()).group(1)) << 10


def answer_to(port, request):
    """The first bytes of the answer; b"" where there is none but the end."""
    with connect(port) as client, contextlib.suppress(OSError):
        with contextlib.suppress(OSError):  # it may be refused before all of it is there
            client.sendall(request)
        return client.recv(4096)
    return b""


def ends_for(client):
    """The server has closed the connection, though one more byte is sent."""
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
        """However lively a client is: its request has its time, and who comes last is let in."""
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        beginnings = (b"", b"GET / HTTP/1.1\r\nX-Slow: ", b"POST /v1/failover HTTP/1.1\r\nContent-Length: 60000\r\n\r\n")
        with self.cluster(fakes=True, settings={"http_request_timeout_ms": 600_000},
                          change=lambda c: c.update(console="127.0.0.1:0")) as cluster, contextlib.ExitStack() as open_ones:
            port = int(cluster.status()["console"].rsplit(":", 1)[1])
            clients = []
            for number in range(1200):  # more than the console has places, and a process may have had descriptors
                clients.append(open_ones.enter_context(connect(port)))
                with contextlib.suppress(ConnectionError):
                    clients[-1].sendall(beginnings[number % len(beginnings)])
                clients[-1].setblocking(False)
            self.assertEqual(answer_to(port, b"GET / HTTP/1.0\r\n\r\n")[9:12], b"200")
            eventually(lambda: ends_for(clients[0]), 10, "the end of the oldest")
            self.assertFalse(ends_for(clients[-1]))
            cluster.rewrite(lambda c: c["settings"].update(http_request_timeout_ms=500))
            cluster.ctl("apply")
            self.end_though_they_never_do((port,), beginnings)

    def end_though_they_never_do(self, ports, beginnings):
        with contextlib.ExitStack() as open_ones:
            late = []
            for port in ports:
                for beginning in beginnings:
                    late.append(open_ones.enter_context(connect(port)))
                    late[-1].sendall(beginning)
                    late[-1].setblocking(False)
            eventually(lambda: all([ends_for(client) for client in late]), 10, "the end of requests that never end")

    def test_metrics_and_a_console_with_tls_let_nobody_wait_either(self):
        with self.cluster(fakes=True, settings={"http_request_timeout_ms": 500},
                          change=lambda c: c.update(console="0.0.0.0:0", metrics="127.0.0.1:0")) as cluster:
            ports = [int(cluster.status()[name].rsplit(":", 1)[1]) for name in ("console", "metrics")]
            self.end_though_they_never_do(ports, (b"", b"GET / HTTP/1.1\r\nX-Slow: "))
            self.end_though_they_never_do(ports[:1], (CLIENT_HELLO[:40],))

    def test_requests_that_are_too_large(self):
        with self.cluster(fakes=True, change=lambda c: c.update(console="127.0.0.1:0", metrics="127.0.0.1:0")) as cluster:
            status, before = cluster.status(), resident_bytes(cluster.daemon.pid)
            long = b"x" * 900_000
            requests = (b"GET / HTTP/1.1\r\nX-Long: " + long, b"GET /" + long, long,
                        b"POST /v1/failover HTTP/1.1\r\nContent-Length: 900000\r\n\r\n" + long)
            for address, path in ((status["console"], b"/"), (status["metrics"], b"/metrics")):
                port = int(address.rsplit(":", 1)[1])
                for request in requests * 20:
                    self.assertIn(answer_to(port, request)[9:12], (b"", b"400", b"413"), request[:30])
                self.assertEqual(answer_to(port, b"GET " + path + b" HTTP/1.0\r\n\r\n")[9:12], b"200")
            self.assertLess(resident_bytes(cluster.daemon.pid) - before, 32 << 20)


class HostileMysqlClients(IntegrationTest):
    def test_who_never_logs_in_is_let_go(self):
        """Handed over and relayed alike."""
        with self.cluster() as cluster:
            cluster.query("SET GLOBAL connect_timeout = 2")
            pids = cluster.pids()
            servers = [pathlib.Path(f"/proc/{pids[name]}/fd") for name in ("db-1", "proxy")]
            before = [len(os.listdir(server)) for server in servers]
            # Nothing at all, one byte of a packet, one that is to be longer than a login may be, TLS that never comes about.
            beginnings = (b"", b"\x20", b"\xff\xff\xff\x01" + b"x" * 100_000, TLS_REQUEST, TLS_REQUEST + CLIENT_HELLO[:40])
            clients = [connect(cluster.port(endpoint)) for endpoint in ("main", "relay") for _ in range(60)]
            for number, client in enumerate(clients):
                with contextlib.suppress(OSError):
                    client.sendall(beginnings[number % len(beginnings)])
            for endpoint in ("main", "relay"):
                self.assertEqual(cluster.query("SELECT 1", endpoint), ((1,),))
            for client in clients:
                client.settimeout(8 * cluster.slow)  # less than the ten seconds of the default
                with client, contextlib.suppress(ConnectionError):
                    while client.recv(4096):
                        pass
            eventually(lambda: all(len(os.listdir(server)) <= count + 8 for server, count in zip(servers, before)), 10,
                       "the descriptors")

    def test_who_is_idle_for_too_long_is_told_so(self):
        with self.cluster() as cluster:
            for endpoint in ("main", "relay"):
                with contextlib.closing(cluster.connect(endpoint)) as idle:
                    idle.cursor().execute("SET wait_timeout = 1")
                    last_words = idle._rfile.read()  # PyMySQL itself reads only behind a command
                    self.assertEqual(last_words[3:13], b"\0\xff" + (4031).to_bytes(2, "little") + b"#HY000", endpoint)
