"""Runs the image of `make image` with Podman.

The calling process moves to a network namespace of its own, so published ports and firewall rules do not affect the machine.
"""
import contextlib
import os
import pathlib
import re
import secrets
import subprocess
import tempfile

import pymysql

from lib.cluster import Failure, eventually
from lib.test_case import IntegrationTest, image
from lib.three_hosts_cluster import Switch

IMAGE = "localhost/sixfold"
# Podman's default limits need a capability that nested machines lack, and crun refuses hybrid control groups.
PODMAN_SETTINGS = """
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[engine]
runtime = "runc"
compat_api_enforce_docker_hub = false
"""


def output_of(*command, check=True, **options):
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, timeout=600, **options)
    if check and done.returncode != 0:
        raise Failure(f"{command} exited with status {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout.strip()


def podman(*arguments, **options):
    return output_of("podman", *arguments, **options)


def query(sql, host="127.0.0.1", port=3306, user="root", password="secret", **options):
    with pymysql.connect(host=host, port=port, user=user, password=password, autocommit=True, connect_timeout=5, read_timeout=60, **options) as session:
        cursor = session.cursor()
        cursor.execute(sql)
        return cursor.fetchall()


def start_outside_dns():
    """Stands in for the name servers of the machine, which containers inherit but cannot reach. It knows no names."""
    for server in re.findall(r"^nameserver ([\d.]+)$", pathlib.Path("/etc/resolv.conf").read_text(), re.M):
        output_of("ip", "address", "replace", f"{server}/32", "dev", "lo")
    return subprocess.Popen(["dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null", "--pid-file=", "--no-resolv", "--address=/#/",
                             "--interface=lo", "--bind-interfaces"])


class Container:
    def __init__(self, name):
        self.name = name

    def inspect(self, template):
        return podman("inspect", "--format", template, self.name)

    def address(self):
        return self.inspect("{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}")

    def log(self):
        return subprocess.run(["podman", "logs", self.name], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout

    def exec(self, *command, input=""):
        return podman("exec", "--interactive", self.name, *command, input=input)

    def is_healthy(self):
        return subprocess.run(["podman", "healthcheck", "run", self.name], capture_output=True, check=False).returncode == 0

    def await_health(self):
        eventually(lambda: self.is_healthy() or self.inspect("{{.State.Running}}") != "true", 90, "the health check", interval_s=0.5)
        if self.inspect("{{.State.Running}}") != "true":
            raise Failure(f"the container has exited: {self.log()[-1000:]}")
        return self

    def exit_status(self):
        return int(podman("wait", self.name))

    def stop(self):
        podman("stop", "--time", 60, self.name)
        return self.exit_status()

    def remove(self):
        """Kills the container, if it exists."""
        podman("rm", "--force", "--ignore", "--time", 0, "--volumes", self.name)


class Engine(contextlib.ExitStack):
    """Owns a network with DNS, a temporary directory, and the containers that it has started."""

    def __enter__(self):
        Switch.create()
        self.callback(self.enter_context(start_outside_dns()).terminate)
        self.name = "sixfold-test-" + secrets.token_hex(4)
        self.root = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="sixfold-containers-")))
        (self.root / "containers.conf").write_text(PODMAN_SETTINGS)
        os.environ.update(CONTAINERS_CONF=str(self.root / "containers.conf"), DISABLE_HC_SYSTEMD="true")
        podman("network", "create", self.name)
        self.callback(podman, "network", "rm", self.name)
        self.containers = []
        return self

    def directory(self, files=None, mode=0o755, group=0):
        """Returns a new directory of root. `files` maps names to text or bytes."""
        path = pathlib.Path(tempfile.mkdtemp(dir=self.root))
        os.chown(path, 0, group)
        path.chmod(mode)
        for name, contents in (files or {}).items():
            (path / name).write_bytes(contents if isinstance(contents, bytes) else contents.encode())
            (path / name).chmod(0o644)
        return path

    def run(self, *options, command=(), **environment):
        container = Container(f"{self.name}-{len(self.containers)}")
        self.containers.append(container)
        self.callback(container.remove)
        podman("run", "--detach", "--pull=never", "--name", container.name, "--network", self.name, *options,
               *(f"--env={name}={value}" for name, value in environment.items()), IMAGE, *command)
        return container


@image
class ContainerTest(IntegrationTest):
    def setUp(self):
        self.engine = self.enterContext(Engine())

    def tearDown(self):
        for container in self.engine.containers:
            print(container.log()[-6000:])
