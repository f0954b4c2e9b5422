"""Provides simulated hosts on which the package has just been installed, for tests of `sixfoldctl init` and `join`.

Each host has its own /etc, /var/lib, /var/log and /mnt, the user `sixfold`, the packaged configuration file, and the
programs in its PATH. It has no systemd; packaging/systemd_checks.py covers that.

If SIXFOLD_PACKAGES (as in `make test-deb`) or the argument `packages` names a directory, dpkg installs the packages in it on each host.
"""
import contextlib
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest

from lib.cluster import ROOT, Failure, alive, eventually
from lib.hosts.host_faults import signal_program
from lib.hosts.host_machine import permitted_namespaces
from lib.skips import MachineLimit
from lib.three_hosts_cluster import HOSTS, Host, Switch, ThreeHosts, three_hosts_skip_reason

PACKAGES = os.environ.get("SIXFOLD_PACKAGES")

ISOLATE = """
cp -a /etc etc && rm -rf etc/sixfold && mkdir -p lib log run mnt/disk1 mnt/disk2
mount --bind etc /etc && mount --rbind lib /var/lib && mount --bind log /var/log && mount --bind run /run
"""

INSTALL_BUILD = ISOLATE + """
mount --bind {programs} /usr/local/bin
install -D -m 644 {root}/packaging/sixfold.yaml /etc/sixfold/sixfold.yaml
id sixfold || useradd --system --user-group sixfold
install -d -o sixfold -g sixfold -m 700 /var/lib/sixfold /var/log/sixfold
"""

PREPARE_FOR_PACKAGES = """
for path in /usr /var/cache /var/lib/dpkg; do
  mkdir -p upper$path work$path && mount -t overlay -o lowerdir=$path,upperdir=upper$path,workdir=work$path overlay $path
done
mkdir -p lib/dpkg && mount --bind /var/lib/dpkg lib/dpkg
""" + ISOLATE


def quoted(path):
    return shlex.quote(os.path.realpath(path))


class PackagedHost(Host):
    def install(self):
        self.config_path = "/etc/sixfold/sixfold.yaml"
        self.data_dir = self.directory / "lib/sixfold"  # As the test sees it.
        script = (PREPARE_FOR_PACKAGES if self.cluster.packages else INSTALL_BUILD).replace(" && ", "\n") + "mount --bind mnt /mnt"
        self.shell(script.format(programs=quoted(self.programs), root=quoted(ROOT)))
        if self.cluster.packages:
            self.install_packages(self.cluster.packages)

    def install_packages(self, directory):
        packages = " ".join(f"{quoted(directory)}/sixfold-{name}_*.deb" for name in ("client", "server"))
        self.shell(f"DEBIAN_FRONTEND=noninteractive dpkg --no-triggers --install {packages}")

    def shell(self, script, check=True, stdin=subprocess.DEVNULL):
        """Runs a shell script as root, and returns the completed process."""
        done = subprocess.run(self.inside("sh", "-ec", script), stdin=stdin, capture_output=True, text=True, timeout=200 * self.cluster.slow,
                              env={**os.environ, "PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", **self.environment})
        if check and done.returncode != 0:
            raise Failure(f"{self.name}: {script}: {done.stdout}{done.stderr}")
        return done

    def refusal(self, script):
        """Returns the error message of a script that must fail."""
        done = self.shell(script, check=False)
        if done.returncode != 1:
            raise Failure(f"{self.name}: {script}: exit status {done.returncode}: {done.stdout}{done.stderr}")
        return done.stderr

    def require_encryption(self):
        if not self.machine.has_disk or not os.path.exists("/sys/fs/ext4/features/encryption"):
            raise MachineLimit("no loop devices with encryption")

    def start(self):
        self.start_daemon()  # It starts etcd itself.

    def kill_daemon(self):
        """Kills only sixfoldd, which `sixfoldctl init` or `join` may have started."""
        killed = signal_program(self, "sixfoldd", signal.SIGKILL)
        eventually(lambda: not any(map(alive, killed)), 20, f"sixfoldd of {self.name} to exit")

    def start_daemon(self):
        """Starts sixfoldd as the service does."""
        program = "/usr/sbin/sixfoldd" if self.cluster.packages else "/usr/local/bin/sixfoldd"
        self.daemon = self.spawn("sixfoldd", "env", "--chdir=/", "setpriv", "--reuid=sixfold", "--regid=sixfold", "--init-groups", program)

    def etcdctl(self, arguments, check=True, member=None):
        tls = "/var/lib/sixfold/tls"
        options = f"--endpoints https://{(member or self).address}:7408 --cacert {tls}/ca.pem --cert {tls}/host.pem --key {tls}/host.key"
        return self.shell(f"etcdctl {options} {arguments}", check)

    def logs(self):
        return [log for pattern in ("log/sixfold/*.log", "lib/sixfold/*.log", "*.log") for log in sorted(self.directory.glob(pattern))]


class PackagedHosts(ThreeHosts):
    """Three such hosts, for use as a context manager. No process runs until the test starts one."""

    def __init__(self, build, packages=PACKAGES):
        if reason := three_hosts_skip_reason():
            raise unittest.SkipTest(reason)
        if "mount" not in permitted_namespaces():
            raise MachineLimit("no mount namespaces")
        Switch.create()
        self.build, self.packages = pathlib.Path(build), packages
        self.slow = 4 if any(word in self.build.name for word in ("asan", "tsan")) else 1
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="sixfold-h-"))
        self.id, self.user, self.config_path, self.allowed, self.hosts = self.directory.name, "admin", None, [], {}

    def __enter__(self):
        with contextlib.ExitStack() as failure:
            failure.callback(self.clean_up)
            for name in HOSTS:
                self.new_host(name)
            failure.pop_all()
        return self

    def __exit__(self, kind, error, trace):
        if kind is not None:
            return self.show_logs_and_clean_up()
        try:
            self.check_logs()
        finally:
            self.clean_up()

    @property
    def password(self):
        return next(path for host in self.hosts.values() for path in host.data_dir.glob("master_password")).read_text().strip()

    def new_host(self, name):
        number = len(self.hosts) + 1
        host = self.hosts[name] = PackagedHost(self, number, name, f"10.77.0.{number}")
        host.install()
        return host

    def erase(self, host, disks=True):
        """Turns a host into a new machine with the same address."""
        host.kill()
        host.shell("rm -rf /var/lib/sixfold/* /var/log/sixfold/* /etc/sixfold/*" + " /mnt/*/*" * disks)
        shutil.copy(ROOT / "packaging/sixfold.yaml", host.directory / "etc/sixfold")

    def wait_until_healthy(self):
        for host in self.hosts.values():
            host.shell(f"sixfoldctl wait --healthy --timeout {90 * self.slow}")


def tokens_in(done):
    """Returns the tokens that a command has printed."""
    return re.findall(r"^ +sixfoldctl join (\S+)$", done.stdout, re.MULTILINE)
