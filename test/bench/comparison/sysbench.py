"""Runs sysbench, with one of its own workloads or with a script from the directory lua/."""
import dataclasses
import pathlib
import re
import subprocess

from .server import HOST, PASSWORD, USER

SCRIPTS = pathlib.Path(__file__).resolve().parent / "lua"
GRACE_S = 60  # The time that sysbench may need beyond its run, to connect and to finish its transactions.


@dataclasses.dataclass(frozen=True)
class Summary:
    transactions: int
    rate: float  # Transactions per second.
    output: str


def command(server, workload, database, action="run", **options):
    """Returns a command line. An option such as table_size=10 becomes --table-size=10."""
    script = SCRIPTS / f"{workload}.lua"
    return ["sysbench", str(script) if script.exists() else workload, "--db-driver=mysql", f"--mysql-host={HOST}", f"--mysql-port={server.port}",
            f"--mysql-user={USER}", f"--mysql-password={PASSWORD}", f"--mysql-db={database}", "--mysql-ssl=off",
            *(f"--{name.replace('_', '-')}={value}" for name, value in options.items()), action]


def parse_summary(output):
    found = re.search(r"transactions:\s+(\d+)\s+\(([\d.]+) per sec", output)
    if found is None or "FATAL" in output:
        raise RuntimeError(f"sysbench failed: {first_error(output)}")
    return Summary(int(found[1]), float(found[2]), output)


def first_error(output):
    return next((line for line in output.splitlines() if "FATAL" in line), output[-200:])


def parse_rates(output):
    """Returns the transactions per second of each interval that --report-interval has printed."""
    return [float(rate) for rate in re.findall(r"^\[ \d+s \] thds: \d+ tps: ([\d.]+)", output, re.M)]


def prepare(server, workload, database, **options):
    """Creates a database and lets the workload fill it."""
    server.create_database(database)
    subprocess.run(command(server, workload, database, "prepare", **options), check=True, stdout=subprocess.DEVNULL)


def run(server, workload, database, **options):
    """Runs a workload for options["time"] seconds and returns its Summary."""
    try:
        done = subprocess.run(command(server, workload, database, **options), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=options["time"] + GRACE_S)
    except subprocess.TimeoutExpired:
        raise TimeoutError(f"sysbench was still running {GRACE_S} s after the end of its time") from None
    return parse_summary(done.stdout)


class BackgroundLoad:
    """Runs a workload for the duration of a `with` statement, and writes its throughput to `log` every second."""

    def __init__(self, log, server, workload, database, **options):
        self.log = log
        self.command = command(server, workload, database, **{"time": 0, "report_interval": 1, **options})
        self.process = None

    def __enter__(self):
        with open(self.log, "w") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=log)
        return self

    def __exit__(self, kind, error, trace):
        self.process.kill()
        self.process.wait()

    def is_running(self):
        return self.process.poll() is None

    def check_running(self):
        if not self.is_running():
            raise RuntimeError(f"sysbench exited with status {self.process.returncode}: {first_error(self.log.read_text())}")

    def rates(self):
        return parse_rates(self.log.read_text())
