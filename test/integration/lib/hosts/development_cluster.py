"""Runs `sixfoldd --dev`. The caller must be in a network namespace of its own."""
import contextlib
import subprocess

from lib.cluster import Failure, eventually


@contextlib.contextmanager
def development_cluster(build, directory):
    """Yields the process once the cluster is up. It prints to the file `output` in `directory`."""
    output = directory / "output"
    with output.open("w") as file, subprocess.Popen([build / "bin/sixfoldd", "--dev"], cwd=directory, stdout=file, stderr=file) as daemon:
        try:
            eventually(lambda: "mysql -h" in output.read_text() or daemon.poll() is not None, 120, "the start")
            yield daemon
        finally:
            daemon.terminate()
            if daemon.wait(120) != 0:
                raise Failure(f"sixfoldd has failed: {output.read_text()}")
