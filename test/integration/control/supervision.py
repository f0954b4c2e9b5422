"""Tests how sixfoldd starts, adopts and replaces processes, fails over, and refuses to start.

sixfoldd, the proxy and sixfoldctl are real; storage and compute are fakes.
"""
import contextlib
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import time
import unittest

from lib.cluster import alive, eventually
from lib.fake_client import FakeClient
from lib.services import network_filesystem
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest, check, enter_mount_namespace, sanitize


@check
@sanitize
class Supervision(IntegrationTest):
    def test_starts_routes_every_endpoint_and_stops_cleanly(self):
        with self.cluster(fakes=True) as cluster:
            status = cluster.status()
            self.assertEqual(len(status["copies"]), 6)
            self.assertEqual({entry["role"] for entry in status["instances"]}, {"writer", "reader"})
            self.assertEqual(cluster.writer(), "db-1")
            self.assertEqual(FakeClient(cluster.port("main")).instance, "db-1")
            self.assertEqual(FakeClient(cluster.port("relay")).instance, "db-1")
            self.assertEqual({FakeClient(cluster.port("main-ro")).instance for _ in range(4)}, {"db-2", "db-3"})
            self.assertEqual(FakeClient(cluster.port("custom")).instance, "db-3")
            for name in ("db-1", "db-2", "db-3"):
                self.assertEqual(FakeClient(cluster.port(name)).instance, name)

    def test_notifies_the_service_manager(self):
        cluster = self.cluster(fakes=True)
        path = str(cluster.directory / "notify")
        cluster.environment = {"NOTIFY_SOCKET": path, "WATCHDOG_USEC": "100000"}
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind(path)
            manager.settimeout(0)
            notifications = []
            # Simulate a busy service manager whose queue is full while the cluster starts.
            with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as other, contextlib.suppress(BlockingIOError):
                other.settimeout(0)
                while True:
                    other.sendto(b"another service", path)

            def wait_for(line, times=1):
                def received():
                    with contextlib.suppress(BlockingIOError):
                        while True:
                            notifications.append(manager.recv(4096).decode())
                    return sum(text.split("\n").count(line) for text in notifications) >= times
                eventually(received, 60, line)

            with cluster:
                wait_for("READY=1")
                wait_for("WATCHDOG=1", times=5)
                for pid in cluster.pids().values():
                    self.assertNotIn(b"NOTIFY_SOCKET", pathlib.Path(f"/proc/{pid}/environ").read_bytes())
                self.assertNotIn("STOPPING=1", "\n".join(notifications))
                self.assertNotIn("secret", "\n".join(notifications))
                pids = cluster.pids()
                cluster.daemon.terminate()
                wait_for("STOPPING=1")
                # The service manager stops reading here, which must not delay the shutdown.
                self.assertEqual(cluster.daemon.wait(60), 0)
                self.assertFalse(any(alive(pid) for pid in pids.values()))
                cluster.daemon = None

    def test_an_empty_cluster_moves_to_other_disks(self):
        """Deletes the volume and the control state, and starts the cluster again on different mounts."""
        with self.cluster(fakes=True) as cluster:
            volume = cluster.status()["volume"]["id"]
            cluster.stop()
            for directory in (cluster.directory / "var/control", *cluster.directory.glob("az-*")):
                shutil.rmtree(directory)
            (cluster.directory / "var/format").unlink()
            for az in cluster.config["clusters"][0]["azs"]:
                az["mounts"] = [str(cluster.directory / f"mnt-{az['name']}")]
            cluster.rewrite(lambda c: None)
            cluster.start()
            self.assertNotEqual(cluster.status()["volume"]["id"], volume)
            self.assertEqual(FakeClient(cluster.port("main")).instance, "db-1")

    def test_a_second_start_formats_nothing(self):
        with self.cluster(fakes=True) as cluster:
            volume = cluster.status()["volume"]["id"]
            cluster.stop()
            cluster.start()
            self.assertEqual(cluster.status()["volume"]["id"], volume)
            logs = "".join(log.read_text() for log in cluster.logs())
            self.assertEqual(logs.count("first start"), 1)

    def test_a_reader_takes_over_when_the_writer_dies(self):
        with self.cluster(fakes=True) as cluster:
            port = cluster.port("main")
            for round in range(6):
                before = FakeClient(port)
                old = cluster.writer()
                killed = cluster.kill(old)
                start = time.monotonic()
                self.assertTrue(before.is_closed())
                session = FakeClient(port)  # This waits in the proxy for the next writer.
                took = time.monotonic() - start
                self.assertNotEqual(session.instance, old)
                self.assertEqual(session.identify(), f"{session.instance} writer")
                self.assertLess(took, 2)
                cluster.wait()
                self.assertNotEqual(cluster.instance(old)["pid"], killed)

    def test_a_reader_that_cannot_be_promoted_is_skipped(self):
        with self.cluster(fakes=True) as cluster:
            (cluster.run / "db-2.unfit").write_text("")
            refused = cluster.ctl("failover", "--to", "db-2", check=False)
            self.assertNotEqual(refused.returncode, 0)
            self.assertIn("unfit", refused.stderr)
            eventually(lambda: cluster.writer() in ("db-1", "db-3"), 20, "a writer")
            for _ in range(3):
                cluster.wait()
                cluster.kill(cluster.writer())
                self.assertIn(FakeClient(cluster.port("main")).instance, ("db-1", "db-3"))

    def test_planned_failovers(self):
        with self.cluster(fakes=True) as cluster:
            relayed = FakeClient(cluster.port("relay"))
            for target in ("db-3", "db-1", "db-2"):
                cluster.ctl("failover", "--to", target)
                self.assertEqual(cluster.writer(), target)
                self.assertEqual(FakeClient(cluster.port("main")).identify(), f"{target} writer")
            self.assertTrue(relayed.is_closed())
            cluster.ctl("failover")
            self.assertNotEqual(cluster.writer(), "db-2")
            self.assertNotEqual(cluster.ctl("failover", "--to", "db-9", check=False).returncode, 0)
            self.assertIn("no instance db-9", cluster.ctl("failover", "--to", "db-9", check=False).stderr)

    def test_a_stopped_writer_is_replaced_and_killed(self):
        with self.cluster(fakes=True, settings={"hang_after_ms": 300}) as cluster:
            pid = cluster.kill("db-1", signal.SIGSTOP)
            eventually(lambda: cluster.writer() not in (None, "db-1"), 20, "a new writer")
            eventually(lambda: not alive(pid), 10, "the old writer to exit")
            cluster.wait()

    def test_a_stopped_writer_survives_if_kill_old_writer_is_off(self):
        with self.cluster(fakes=True, settings={"hang_after_ms": 300, "kill_old_writer": False}) as cluster:
            pid = cluster.kill("db-1", signal.SIGSTOP)
            eventually(lambda: cluster.writer() not in (None, "db-1"), 20, "a new writer")
            writer = cluster.writer()
            os.kill(pid, signal.SIGCONT)
            eventually(lambda: cluster.instance("db-1")["state"] == "ready", 10, "the old writer to respond")
            # The old writer still considers itself the writer, but no endpoint routes to it.
            self.assertEqual(cluster.writer(), writer)
            self.assertNotIn("db-1", cluster.targets("main-ro"))
            self.assertTrue(alive(pid))

    def test_a_new_sixfoldd_adopts_running_processes(self):
        with self.cluster(fakes=True) as cluster:
            session, reader = FakeClient(cluster.port("main")), FakeClient(cluster.port("main-ro"))
            relayed = FakeClient(cluster.port("relay"))
            pids, ports = cluster.pids(), {name: cluster.port(name) for name in ("main", "main-ro", "relay")}
            cluster.kill_daemon()
            self.assertEqual(session.identify(), "db-1 writer")
            self.assertEqual(FakeClient(ports["main"]).instance, "db-1")  # The proxy keeps running.
            cluster.start()
            self.assertEqual(cluster.pids(), pids)
            self.assertEqual({name: cluster.port(name) for name in ports}, ports)
            self.assertEqual(session.identify(), "db-1 writer")
            self.assertTrue(reader.identify().endswith(" reader"))
            self.assertEqual(relayed.identify(), "db-1 writer")
            cluster.kill("db-1")
            self.assertNotEqual(FakeClient(ports["main"]).instance, "db-1")

    def test_handed_off_sessions_survive_a_proxy_crash(self):
        with self.cluster(fakes=True) as cluster:
            session, port = FakeClient(cluster.port("main")), cluster.port("main")
            old = cluster.kill("proxy")
            waiting = FakeClient(port)  # The listening socket stays open, so the next proxy serves this client.
            self.assertEqual(waiting.instance, "db-1")
            self.assertEqual(session.identify(), "db-1 writer")
            self.assertNotEqual(cluster.pids()["proxy"], old)

    def test_a_hung_writer_is_replaced(self):
        with self.cluster(fakes=True, settings={"hang_after_ms": 300}) as cluster:
            session = FakeClient(cluster.port("main"))
            session.socket.sendall(b"stand\n")
            self.assertTrue(session.is_closed())
            self.assertNotEqual(FakeClient(cluster.port("main")).instance, "db-1")
            cluster.wait()

    def test_a_busy_writer_is_not_replaced(self):
        with self.cluster(fakes=True, settings={"hang_after_ms": 300}) as cluster:
            session = FakeClient(cluster.port("main"))
            session.socket.sendall(b"compute\n")
            self.assertEqual(session.stream.readline().strip(), "db-1 writer")
            self.assertEqual(cluster.writer(), "db-1")

    def test_a_stopped_proxy_is_replaced(self):
        with self.cluster(fakes=True, settings={"hang_after_ms": 200}) as cluster:
            port = cluster.port("main")
            pid = cluster.kill("proxy", signal.SIGSTOP)
            eventually(lambda: not alive(pid), 20, "the stopped proxy to exit")
            self.assertEqual(FakeClient(port).instance, "db-1")

    def test_sixfoldd_and_the_writer_die_together(self):
        with self.cluster(fakes=True) as cluster:
            port, pids = cluster.port("main"), cluster.pids()
            cluster.kill_daemon()
            os.kill(pids["db-1"], signal.SIGKILL)
            # If the next process of db-1 were ready before the election, its promotion tier would make it the writer again.
            starting = cluster.run / "db-1.starting"
            starting.touch()
            cluster.start_daemon()
            eventually(lambda: cluster.writer() in ("db-2", "db-3"), 20 * cluster.slow, "a reader to be promoted")
            starting.unlink()
            cluster.wait()
            self.assertIn(FakeClient(port).instance, ("db-2", "db-3"))
            self.assertEqual({name: pid for name, pid in cluster.pids().items() if name != "db-1"},
                             {name: pid for name, pid in pids.items() if name != "db-1"})

    def test_a_reader_that_dies_leaves_the_endpoints_and_returns(self):
        with self.cluster(fakes=True) as cluster:
            os.kill(cluster.pids()["db-2"], signal.SIGSTOP)
            pid = cluster.kill("db-3")
            eventually(lambda: not alive(pid), 5)
            eventually(lambda: set(cluster.targets("main-ro")) == {"db-2", "db-3"}, 20, "both readers to return")


@check
class StartupErrors(IntegrationTest):
    def run_once(self, cluster):
        done = subprocess.run([cluster.programs / "sixfoldd", "--config", cluster.config_path], cwd=cluster.directory,
                              capture_output=True, text=True, timeout=20)
        return done.returncode, done.stderr

    def assert_start_fails(self, cluster, *expected):
        try:
            status, text = self.run_once(cluster)
            self.assertEqual(status, 1, text)
            for words in expected:
                self.assertIn(words, text)
        finally:
            cluster.clean_up()

    def test_a_port_in_use(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            port = taken.getsockname()[1]
            cluster = self.cluster(fakes=True, change=lambda c: c["endpoints"][1].update(listen=f"127.0.0.1:{port}"))
            self.assert_start_fails(cluster, f"endpoint main-ro: address 127.0.0.1:{port} is in use", "give the endpoint another")

    def test_a_volume_of_another_cluster(self):
        cluster = self.cluster(fakes=True)
        (cluster.directory / "az-b/disk1/sixfold-other").mkdir(parents=True)
        self.assert_start_fails(cluster, "az-b", "volume of another cluster (other)", "nothing was changed")

    def test_a_mount_that_cannot_be_created(self):
        cluster = self.cluster(fakes=True)
        (cluster.directory / "az-c").mkdir()
        (cluster.directory / "az-c/disk1").write_text("a file")
        self.assert_start_fails(cluster, "AZ az-c: mount", "disk1")

    def test_a_network_file_system(self):
        enter_mount_namespace()
        cluster = self.cluster(fakes=True)
        mount = cluster.directory / "az-b/disk2"
        mount.mkdir(parents=True)
        self.addCleanup(cluster.remove_files)  # The mount point cannot be removed while it is in use.
        try:
            with network_filesystem.mounted(mount):
                self.assert_start_fails(cluster, f"AZ az-b: mount {mount} is on a network file system (fuse.sshfs)", "on a local disk")
        except OSError as error:
            raise MachineLimit(f"no FUSE: {error}")

    def test_a_second_sixfoldd(self):
        with self.cluster(fakes=True) as cluster:
            status, text = self.run_once(cluster)
            self.assertEqual(status, 1)
            self.assertIn("another sixfoldd is already running it", text)

    def test_data_of_a_newer_release(self):
        cluster = self.cluster(fakes=True)
        (cluster.directory / "var").mkdir()
        (cluster.directory / "var/format").write_text("99 9.8.7\n")
        self.assert_start_fails(cluster, "written by Sixfold 9.8.7 in format 99", "Install 9.8.7 or later")

    def test_a_misspelt_key(self):
        cluster = self.cluster(fakes=True, change=lambda c: c.update(instnaces=[]))
        self.assert_start_fails(cluster, str(cluster.config_path), "instnaces: unknown key; expected one of")


class ExitOfTheDaemon(IntegrationTest):
    def test_a_thread_that_is_still_signing_does_not_crash_the_exit(self):
        cluster = self.cluster()
        self.addCleanup(cluster.clean_up)
        cluster.environment["LD_PRELOAD"] = str(self.build.resolve() / "libslow_signing.so")
        daemon = cluster.start_daemon()
        eventually(lambda: "signing slowly" in (cluster.directory / "sixfoldd-1.log").read_text(), what="the signing of a certificate")
        daemon.terminate()
        self.assertEqual(daemon.wait(60), 0)


if __name__ == "__main__":
    unittest.main()
