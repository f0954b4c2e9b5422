"""Runs a cluster of real processes on one host: configures, starts, inspects, kills, stops and removes it.

Every process listens on an ephemeral port or on a socket in a temporary directory. Tests wait for conditions, always
with a timeout. Stopping a cluster fails the test unless it shuts down cleanly, leaves no process running, and has
logged no errors other than those permitted with allow_error().
"""
import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[3]
PROGRAMS = ("sixfoldd", "sixfoldctl", "sixfold-proxy", "sixfold-storage", "sixfold-compute", "sixfold-backup", "sixfold-rds-api", "sixfold-publisher",
            "sixfold-migrate", "sixfold-replicator", "sixfold-read-server")


class Failure(AssertionError):
    pass


def eventually(condition, timeout_s=20, what="the condition", interval_s=0.01):
    """Polls condition() and returns its first true value. An exception counts as false.

    Raises Failure after `timeout_s` seconds. `what` describes the awaited condition in the failure message.
    """
    deadline, last = time.monotonic() + timeout_s, None
    while True:
        try:
            value = condition()
            if value:
                return value
        except Exception as error:  # The last exception is reported on timeout.
            last = error
        if time.monotonic() > deadline:
            raise Failure(f"timed out after {timeout_s} s waiting for {what}" + (f" (last error: {last!r})" if last else ""))
        time.sleep(interval_s)


def remove_shared_memory(cluster_id):
    for shared in pathlib.Path("/dev/shm").glob(f"sixfold-{cluster_id}-*"):
        shutil.rmtree(shared, ignore_errors=True)


def remove_cluster_files(cluster_id, directory):
    """Removes the shared memory and the directory of a stopped cluster. SIXFOLD_KEEP=1 preserves the directory."""
    remove_shared_memory(cluster_id)
    if os.environ.get("SIXFOLD_KEEP"):
        print(f"preserved the test directory {directory}")
    else:
        shutil.rmtree(directory, ignore_errors=True)


def complete_log_lines(text):
    """Returns the lines of a log without those that a full disk cut off, which end at the next timestamp."""
    pieces = re.split(r"(?<=\n)|(?=\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3} (?:debug|info|warning|error) \[)", text)
    return [piece[:-1] for piece in pieces if piece.endswith("\n")]


def alive(pid):
    """Returns true if any thread of the process is running.

    The main thread can exit before the others, and the files of the process stay open until the last one has exited.
    """
    def ended(task):
        with contextlib.suppress(OSError):
            return (task / "stat").read_text().rsplit(")", 1)[1].split()[0] in "ZX"
        return True
    try:
        return not all(ended(task) for task in pathlib.Path(f"/proc/{pid}/task").iterdir())
    except OSError:
        return False


def private_memory_bytes(pid):
    """Returns the resident and swapped memory of a process, without mapped files and shared memory."""
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    return sum(int(kibibytes) << 10 for kibibytes in re.findall(r"^(?:RssAnon|VmSwap):\s+(\d+)", status, re.M))


def request_on_socket(socket_path, method, path, body=None, timeout_s=None):
    """Sends a request to an API socket and returns the HTTP status and the body as text."""
    with contextlib.closing(http.client.HTTPConnection("sixfold")) as connection:
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(timeout_s)
        connection.sock.connect(str(socket_path))
        connection.request(method, path, None if body is None else json.dumps(body))
        response = connection.getresponse()
        return response.status, response.read().decode()


def exported(manager, cluster_id=None):
    """Returns the cluster's entry in the output of `sixfoldctl config export`. `manager` is a Cluster or a Host."""
    return yaml.safe_load(manager.ctl(*(("--cluster", cluster_id) if cluster_id else ()), "config", "export").stdout)["clusters"][0]


def apply_edited_export(manager, change, *options, cluster_id=None, check=True):
    """Exports the configuration, edits the cluster's entry with `change`, and applies exactly that. Returns the process."""
    entry, path = exported(manager, cluster_id), manager.directory / "exported.yaml"
    change(entry)
    path.write_text(yaml.safe_dump({"clusters": [entry]}))
    return manager.ctl("apply", str(path), "--overwrite", *options, check=check)


class Cluster:
    """A cluster with three AZs and three instances, for use as a context manager.

    `settings` overrides entries under `settings` in the configuration file, and `mounts` is the number of mounts per
    AZ. `change` is a function that edits the cluster's configuration before it is written. If `fakes` is true, the
    programs in test/integration/fakes replace the real ones, which is sufficient for testing supervision.

    Without `engine_version`, the cluster has the version in SIXFOLD_ENGINE_VERSION, or else the default version. The
    master account uses mysql_native_password in every version, because many tests log in with handmade packets.
    """

    def __init__(self, build, settings=None, mounts=2, fakes=False, change=None, engine_version=None):
        self.build = pathlib.Path(build)
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="sixfold-t-"))
        self.id = "t" + self.directory.name.rsplit("-", 1)[1].replace("_", "x")  # The RDS API allows no underscores.
        self.slow = 4 if any(word in self.build.name for word in ("asan", "tsan")) else 1  # Scales timeouts.
        self.daemon, self.daemons, self.allowed = None, 0, []
        self.log_disk_fills_up = False  # If it does, check_logs() skips the lines that could not be written completely.
        self.environment = {}  # Additional environment variables for sixfoldd.
        self.launcher = []  # A command prefix for starting sixfoldd.
        self.programs = self.build / "bin"
        if fakes:
            self.programs = self.directory / "bin"
            self.programs.mkdir()
            for name in PROGRAMS:
                fake = ROOT / "test/integration/fakes" / name
                shutil.copy2(fake if fake.exists() else self.build / "bin" / name, self.programs / name)
        base = {"hang_after_ms": 1000 * self.slow, "segment_bytes": 4 << 20, "recent_bytes": 64 << 20}
        self.config = {"clusters": [{
            "id": self.id, "master_user": "admin", "master_password": "secret", "master_auth_plugin": "mysql_native_password",
            "data_dir": str(self.directory / "var"),
            "azs": [{"name": f"az-{az}", "mounts": [str(self.directory / f"az-{az}/disk{n + 1}") for n in range(mounts)]}
                    for az in "abc"],
            "instances": [{"id": "db-1", "az": "az-a", "tier": 0}, {"id": "db-2", "az": "az-b", "tier": 1},
                          {"id": "db-3", "az": "az-c", "tier": 1}],
            "endpoints": [
                {"name": "main", "type": "cluster", "listen": "127.0.0.1:0"},
                {"name": "main-ro", "type": "reader", "listen": "127.0.0.1:0"},
                {"name": "custom", "type": "custom", "listen": "127.0.0.1:0", "members": ["db-3"]},
                {"name": "relay", "type": "cluster", "listen": "127.0.0.1:0", "handoff": False},
                {"name": "relay-ro", "type": "reader", "listen": "127.0.0.1:0", "handoff": False},
            ] + [{"name": f"db-{n}", "type": "instance", "listen": "127.0.0.1:0", "instance": f"db-{n}"} for n in (1, 2, 3)],
            "settings": {**base, **(settings or {})},
        }]}
        if engine_version := engine_version or os.environ.get("SIXFOLD_ENGINE_VERSION"):
            self.config["clusters"][0]["engine_version"] = engine_version
        if change:
            change(self.config["clusters"][0])
        self.config_path = self.directory / "sixfold.yaml"
        self.config_path.write_text(yaml.safe_dump(self.config))
        self.run = self.directory / "var/run"

    def __enter__(self):
        with contextlib.ExitStack() as on_failure:
            on_failure.push(self)
            self.start()
            on_failure.pop_all()
        return self

    def __exit__(self, kind, error, trace):
        if kind is None:
            with contextlib.ExitStack() as last:
                last.callback(self.clean_up)
                self.stop()
        else:
            print(f"--- logs of {self.directory}")
            self.show_logs()
            self.clean_up()

    # Starting and stopping.

    def start_daemon(self):
        self.daemons += 1
        with open(self.directory / f"sixfoldd-{self.daemons}.log", "wb") as log:
            self.daemon = subprocess.Popen([*self.launcher, self.programs / "sixfoldd", "--config", self.config_path],
                                           cwd=self.directory, stdout=log, stderr=log, env={**os.environ, **self.environment})
        return self.daemon

    def start(self, timeout_s=30):
        self.start_daemon()
        self.wait(timeout_s)
        return self

    def wait(self, timeout_s=30):
        """Waits until the whole cluster is up. Raises Failure on timeout."""
        timeout_s *= self.slow
        done = subprocess.run([self.programs / "sixfoldctl", "--config", self.config_path, "wait", "--timeout", str(timeout_s)],
                              capture_output=True, text=True)
        if done.returncode != 0:
            raise Failure(f"the cluster did not come up: {done.stderr.strip()}")

    def stop(self):
        """Shuts the cluster down. Raises Failure if sixfoldd fails, a process survives or an unexpected error was
        logged.
        """
        if self.daemon is None:
            return
        pids = self.pids()
        self.daemon.terminate()
        status = self.daemon.wait(60 * self.slow)
        self.daemon = None
        if status != 0:
            raise Failure(f"sixfoldd stopped with exit status {status}")
        left = {name: pid for name, pid in pids.items() if alive(pid)}
        if left:
            raise Failure(f"processes are still running after the shutdown: {left}")
        self.check_logs()

    def clean_up(self):
        """Kills all remaining processes and removes the cluster's files. It can be called in any state."""
        pids = {}
        with contextlib.suppress(Exception):
            pids = self.pids()
        if self.daemon is not None and self.daemon.poll() is None:
            self.daemon.kill()
            self.daemon.wait()
        killed = self.kill_processes(pids.values())
        with contextlib.suppress(Failure):
            eventually(lambda: not any(map(alive, killed)), 10)
        self.remove_files()

    def kill_processes(self, known_pids=()):
        """Kills these processes and all that have the cluster's directory in their command lines. Returns their PIDs."""
        pids = set(known_pids)
        for entry in pathlib.Path("/proc").iterdir():
            with contextlib.suppress(OSError, ValueError):
                words = (entry / "cmdline").read_bytes().split(b"\0") if entry.name.isdigit() else []
                ours = any(word.startswith(f"{self.directory}/".encode()) for word in words)
                if ours and int(entry.name) != os.getpid():
                    pids.add(int(entry.name))
        for pid in pids:
            with contextlib.suppress(OSError):
                os.kill(pid, signal.SIGKILL)
        return pids

    def remove_files(self):
        remove_cluster_files(self.id, self.directory)

    def rewrite(self, change):
        """Edits the configuration file with `change`, without applying it to the running cluster."""
        change(self.config["clusters"][0])
        self.config_path.write_text(yaml.safe_dump(self.config))

    # Inspecting the cluster.

    def ctl(self, *arguments, check=True, timeout_s=90):
        """Runs sixfoldctl and returns the completed process. If `check` is true, raises Failure when the command fails.
        """
        done = subprocess.run([self.programs / "sixfoldctl", "--config", self.config_path, *arguments], capture_output=True,
                              text=True, timeout=timeout_s)
        if check and done.returncode != 0:
            raise Failure(f"sixfoldctl {' '.join(arguments)}: {done.stderr.strip()}")
        return done

    def hint(self, arguments):
        """Returns a command in the form in which the output of ctl() suggests it."""
        return f"{self.programs}/sixfoldctl --config {self.config_path} {arguments}"

    def status(self):
        return json.loads(self.ctl("status", "--json").stdout)

    def api(self, method, path, body=None):
        """Sends a request to the API socket and returns the HTTP status and the parsed JSON body."""
        status, text = self.api_text(method, path, body)
        return status, json.loads(text)

    def api_text(self, method, path, body=None):
        """Sends a request to the API socket and returns the HTTP status and the body as text."""
        return request_on_socket(self.run / "api.sock", method, path, body)

    def instance(self, name):
        return next(entry for entry in self.status()["instances"] if entry["id"] == name)

    def writer(self):
        """Returns the ID of the writer instance, or None if there is no writer."""
        return next((entry["id"] for entry in self.status()["instances"] if entry["role"] == "writer"), None)

    def pids(self):
        """Returns the PIDs of the running children of sixfoldd by name, such as "db-1", "az-a" or "proxy"."""
        status = self.status()
        pids = {entry["id"]: entry["pid"] for entry in status["instances"]}
        pids.update({entry["az"]: entry["pid"] for entry in status["storage"]})
        pids["proxy"] = status["proxy"]["pid"]
        pids["backup"] = status.get("backup", {}).get("pid")
        return {name: pid for name, pid in pids.items() if pid}

    def targets(self, endpoint):
        """Returns the IDs of the instances to which the endpoint routes connections."""
        return next(entry["targets"] for entry in self.status()["endpoints"] if entry["name"] == endpoint)

    def port(self, endpoint="main"):
        return int(next(entry["address"] for entry in self.status()["endpoints"] if entry["name"] == endpoint).rsplit(":", 1)[1])

    def connect(self, endpoint="main", port=None, timeout_s=10, **options):
        import pymysql
        options = {"user": "admin", "password": "secret", "autocommit": True, **options}
        return pymysql.connect(host="127.0.0.1", port=port or self.port(endpoint), connect_timeout=timeout_s * self.slow,
                               read_timeout=timeout_s * self.slow, write_timeout=timeout_s * self.slow, **options)

    def query(self, sql, endpoint="main", port=None, timeout_s=10):
        """Runs one statement on a new connection and returns its rows."""
        with contextlib.closing(self.connect(endpoint, port, timeout_s)) as connection, connection.cursor() as cursor:
            cursor.execute(sql)
            return cursor.fetchall()

    # Injecting faults.

    def kill(self, name, number=signal.SIGKILL):
        """Sends a signal to the named child of sixfoldd and returns the child's PID."""
        pid = self.pids()[name]
        os.kill(pid, number)
        return pid

    @contextlib.contextmanager
    def stalled(self, name):
        """Suspends the named child of sixfoldd for the duration of the block."""
        pid = self.kill(name, signal.SIGSTOP)
        try:
            yield
        finally:
            with contextlib.suppress(ProcessLookupError):  # sixfoldd may have replaced it.
                os.kill(pid, signal.SIGCONT)

    def kill_daemon(self):
        self.daemon.kill()
        self.daemon.wait()

    # Checking logs.

    def allow_error(self, pattern):
        """Permits logged errors that match the regular expression."""
        self.allowed.append(re.compile(pattern))

    def logs(self):
        patterns = ("var/log/*.log", "var/clusters/*/log/*.log", "sixfoldd-*.log")
        return [log for pattern in patterns for log in sorted(self.directory.glob(pattern))]

    def check_logs(self):
        """Raises Failure if a log contains an error, failed assertion or sanitizer report that was not permitted."""
        found = []
        for log in self.logs():
            text = log.read_text(errors="replace")
            for line in (complete_log_lines(text) if self.log_disk_fills_up else text.split("\n")):
                is_error = " error [" in line or "CHECK failed" in line or "AddressSanitizer" in line or \
                    "runtime error:" in line or "LeakSanitizer" in line
                if is_error and not any(pattern.search(line) for pattern in self.allowed):
                    found.append(f"{log.name}: {line}")
        if found:
            raise Failure("unexpected errors in the logs:\n" + "\n".join(found[:20]))

    def show_logs(self, lines=60):
        for log in self.logs():
            text = log.read_text(errors="replace").rstrip().split("\n")
            print(f"--- {log.name}")
            print("\n".join(text[-lines:]))
