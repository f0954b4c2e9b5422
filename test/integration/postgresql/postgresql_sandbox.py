"""Tests that a database superuser cannot reach the host, and that a host which cannot run PostgreSQL is told so at the start."""
import errno
import os
import pathlib
import pwd
import shutil
import stat
import subprocess
import tempfile

from lib.postgresql.clusters import POSTMASTER, PostgresqlTest, descendants_of, psycopg2
from lib.runtime_clusters import address_of
from lib.skips import MachineLimit
from lib.test_case import enter_mount_namespace

NOBODY = pwd.getpwnam("nobody")
SYS_IOCTL = 16 if os.uname().machine == "x86_64" else 29


class Sandbox(PostgresqlTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        enter_mount_namespace()

    def mount(self, *arguments):
        subprocess.run(["mount", *arguments], check=True)
        self.addCleanup(subprocess.run, ["umount", "-l", arguments[-1]], check=True)

    def replace_fuse_device(self, mode):
        """Gives /dev/fuse another mode, in this mount namespace only."""
        directory = self.enterContext(tempfile.TemporaryDirectory())
        self.mount("-t", "tmpfs", "tmpfs", directory)
        os.mknod(f"{directory}/fuse", stat.S_IFCHR, os.stat("/dev/fuse").st_rdev)
        os.chmod(f"{directory}/fuse", mode)
        self.mount("--bind", f"{directory}/fuse", "/dev/fuse")

    def unprivileged_cluster(self):
        """Returns a cluster that runs as `nobody`, with the programs in a place that this user can reach."""
        cluster = self.cluster(instances=1)
        (cluster.directory / "bin").mkdir()
        self.addCleanup(cluster.clean_up)
        for program in cluster.programs.glob("sixfold*"):
            shutil.copy(program, cluster.directory / "bin")
        cluster.programs = cluster.directory / "bin"
        subprocess.run(["chown", "-R", f"{NOBODY.pw_uid}:{NOBODY.pw_gid}", cluster.directory], check=True)
        cluster.launcher = ["setpriv", f"--reuid={NOBODY.pw_uid}", f"--regid={NOBODY.pw_gid}", "--clear-groups", "--no-new-privs"]
        if subprocess.run([*cluster.launcher, "unshare", "--user", "true"], capture_output=True).returncode != 0:
            raise MachineLimit("no user namespaces")
        return cluster

    def shell(self, cluster, command):
        """Runs a command as a superuser can. Returns its output, or None if it fails."""
        try:
            rows = cluster.query("CREATE TEMP TABLE output (line text)", f"COPY output FROM PROGRAM $$({command}) 2>/dev/null$$", "TABLE output")
        except psycopg2.errors.ExternalRoutineException:
            return None
        return [line for line, in rows]

    def check_confinement(self, cluster):
        other = cluster.id + "-other"
        cluster.ctl("cluster", "clone", other)
        self.assertTrue(address_of(cluster, other))
        self.assertEqual(self.shell(cluster, "echo works; echo x > /tmp/own && cat /tmp/own"), ["works", "x"])
        self.assertNotEqual(self.shell(cluster, "id -u"), ["0"])
        secrets = [cluster.config_path, cluster.run / "api.sock", cluster.run / "db-1.control.sock", cluster.directory / "var/control-tls/ca-key.pem",
                   cluster.directory / f"var/clusters/{other}", *cluster.directory.glob("az-a/disk1/sixfold-*/copy-0"),
                   *pathlib.Path("/dev/shm").glob(f"sixfold-{cluster.id}-*"), "/dev/fuse", "/proc/self", "/sys/kernel", "/etc/shadow"]
        for path in secrets:
            self.assertTrue(os.path.exists(path), path)
            self.assertIsNone(self.shell(cluster, f"ls -d {path} || ls -d /data/../..{path}"), path)
        for path in ("/new", "/usr/lib/new", "/etc/sixfold/pg_hba.conf", "/etc/handoff.so", "/etc/hosts", "/etc/passwd"):
            self.assertIsNone(self.shell(cluster, f"echo x >> {path}"), path)
        for command in ("mount -o remount,rw /etc/sixfold", "unshare -Urm umount /etc/sixfold", "ln -s / /data/link", "env | grep SECRET",
                        f"kill -0 {cluster.daemon.pid}"):
            self.assertIsNone(self.shell(cluster, command), command)
        # EBADF would mean that FS_IOC_REMOVE_ENCRYPTION_KEY has reached the kernel.
        self.assertEqual(self.shell(cluster, f"perl -e 'syscall({SYS_IOCTL}, -1, $_, 0), print $! + 0, qq(\\n) for 0xC0406618, 0x5401'"),
                         [str(errno.ENOTTY), str(errno.EBADF)])
        postmaster = descendants_of(cluster.pids()["db-1"])[POSTMASTER]
        opened = {os.readlink(path).split(":")[0] for path in pathlib.Path(f"/proc/{postmaster}/fd").iterdir()}
        self.assertLessEqual(opened, {"/dev/null", "pipe", "socket", "anon_inode"})

    def test_confinement_under_root(self):
        cluster = self.cluster(instances=1)
        cluster.environment = {"AWS_SECRET_ACCESS_KEY": "key", "PGHOSTADDR": "192.0.2.1"}
        with cluster:
            self.check_confinement(cluster)

    def test_confinement_without_privileges(self):
        self.replace_fuse_device(0o666)
        with self.unprivileged_cluster() as cluster:
            self.check_confinement(cluster)

    def refusal_of(self, cluster):
        """Starts sixfoldd, which must fail, and returns its output."""
        self.addCleanup(cluster.clean_up)
        self.assertEqual(cluster.start_daemon().wait(60), 1)
        return (cluster.directory / "sixfoldd-1.log").read_text()

    def test_a_closed_fuse_device_is_reported(self):
        self.replace_fuse_device(0o600)
        self.assertIn("cannot open /dev/fuse: Permission denied. Load the module", self.refusal_of(self.unprivileged_cluster()))

    def test_a_missing_capability_is_reported(self):
        cluster = self.cluster(instances=1)
        cluster.launcher = ["setpriv", "--bounding-set=-sys_admin"]
        self.assertIn("needs the capability CAP_SYS_ADMIN", self.refusal_of(cluster))

    def test_a_missing_postgresql_is_reported(self):
        self.assertIn("Install the package postgresql-98", self.refusal_of(self.cluster(change=lambda config: config.update(engine_version=98))))
        self.mount("-t", "tmpfs", "tmpfs", "/usr/lib/postgresql")
        self.assertIn("PostgreSQL 15 or later is not installed", self.refusal_of(self.cluster()))

    def test_a_missing_package_is_reported(self):
        cluster = self.cluster()
        (cluster.directory / "bin").mkdir()
        for program in set(cluster.programs.glob("sixfold-*")) - {cluster.programs / "sixfold-postgres"}:
            (cluster.directory / "bin" / program.name).symlink_to(program.resolve())
        cluster.programs = pathlib.Path(shutil.copy(cluster.programs / "sixfoldd", cluster.directory / "bin")).parent
        self.assertIn("Install the package sixfold-postgresql", self.refusal_of(cluster))
