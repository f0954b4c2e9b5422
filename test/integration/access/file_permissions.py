"""Tests that files, directories and sockets are private under any umask, and that sixfoldd refuses directories that
belong to other users.
"""
import contextlib
import os
import socket
import stat
import subprocess

import pymysql

from lib.cluster import eventually
from lib.skips import MachineLimit
from lib.test_case import IntegrationTest, check

OTHER_USER = 61002  # This UID does not need an account.


def entries(cluster):
    """Yields the path and mode of everything in the data directory and on the mounts."""
    for top in (cluster.directory / "var", *cluster.directory.glob("az-*/disk*/sixfold-*")):
        for directory, _, files in os.walk(top):
            for path in (directory, *(os.path.join(directory, name) for name in files)):
                with contextlib.suppress(FileNotFoundError):
                    yield path, os.stat(path).st_mode  # A symbolic link has no mode of its own.


def not_private(cluster):
    """Returns the paths and modes of all entries whose mode is not 0700 (directories) or 0600 (everything else)."""
    return {path: oct(mode) for path, mode in entries(cluster) if stat.S_IMODE(mode) != (0o700 if stat.S_ISDIR(mode) else 0o600)}


def with_umask(cluster, umask):
    cluster.launcher = ["sh", "-c", f'umask {umask} && exec "$@"', "sh"]
    return cluster


@check
class FilePermissions(IntegrationTest):
    def write_every_kind_of_file(self, cluster):
        for statement in ("CREATE DATABASE d", "CREATE TABLE d.t (a INT PRIMARY KEY)", "INSERT INTO d.t VALUES (1)",
                          "SET GLOBAL general_log = ON", "SELECT a FROM d.t INTO OUTFILE 'rows.csv'"):
            cluster.query(statement)
        eventually((cluster.directory / "var/log/db-1-general.log").exists, what="the general log")
        cluster.ctl("copy", "verify")  # This forces a checkpoint.
        self.assertLessEqual({"rows.csv", "data.mdb", "api.sock", "db-1.mysql.sock", "storage-az-a.sock", "topology"},
                             {os.path.basename(path) for path, _ in entries(cluster)})

    def test_a_umask_that_removes_all_permissions(self):
        with with_umask(self.cluster(), "0777") as cluster:
            self.write_every_kind_of_file(cluster)
            self.assertEqual(not_private(cluster), {})

    def test_no_umask_and_an_existing_installation_with_open_modes(self):
        with with_umask(self.cluster(), "0") as cluster:
            self.write_every_kind_of_file(cluster)
            self.assertEqual(not_private(cluster), {})
            cluster.stop()
            for path, mode in list(entries(cluster)):
                os.chmod(path, 0o755 if stat.S_ISDIR(mode) else 0o644)
            cluster.start()
            self.assertEqual(not_private(cluster), {})
            self.assertEqual(cluster.query("SELECT a FROM d.t"), ((1,),))

    def test_directories_of_another_user_are_refused(self):
        if os.geteuid() != 0:
            raise MachineLimit("only root can give a directory to another user")
        for name in ("var", "var/control", "var/log", "az-b/disk2/sixfold-{id}", "az-b/disk2/sixfold-{id}/copy-1"):
            cluster = self.cluster(fakes=True)
            self.addCleanup(cluster.clean_up)
            theirs = cluster.directory / name.format(id=cluster.id)
            theirs.mkdir(parents=True)
            os.chown(theirs, OTHER_USER, OTHER_USER)
            done = subprocess.run([cluster.programs / "sixfoldd", "--config", cluster.config_path], capture_output=True,
                                  text=True, timeout=60)
            self.assertEqual(done.returncode, 1, name)
            self.assertIn(f"{theirs} belongs to another user (uid {OTHER_USER})", done.stderr)
            self.assertIn(f"chown -R 0 {theirs}", done.stderr)
            self.assertEqual(list(theirs.iterdir()), [])

    def test_an_endpoint_replaces_nothing_but_a_stale_socket(self):
        with self.cluster() as cluster:
            def add(path):
                return cluster.api("POST", "/v1/endpoints", {"name": "local", "type": "cluster", "listen": f"unix:{path}"})

            for path, reason in ((cluster.directory / "var/format", "is not a socket"), (cluster.run / "api.sock", "is in use"),
                                 (cluster.run / "db-1.handoff.sock", "is in use")):
                before = path.stat()
                status, answer = add(path)
                self.assertEqual(status, 409, answer)
                self.assertIn(reason, answer["error"])
                self.assertEqual((path.stat().st_ino, path.stat().st_mode), (before.st_ino, before.st_mode))
            stale = cluster.directory / "mysql.sock"
            with socket.socket(socket.AF_UNIX) as closed:
                closed.bind(str(stale))
            self.assertEqual(add(stale)[0], 200)
            self.assertEqual(stat.S_IMODE(stale.stat().st_mode), 0o666)
            pymysql.connect(unix_socket=str(stale), user="admin", password="secret").close()
