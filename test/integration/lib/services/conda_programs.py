#!/usr/bin/python3
"""Finds and installs the programs that the tests need and that Debian does not package.

A program is taken from its environment variable, such as SIXFOLD_MINIO, from PATH, or from the user's cache directory.
`conda_programs.py NAME...` installs conda-forge's builds into that directory, if micromamba is available.
"""
import fcntl
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

CACHE_DIRECTORY = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "sixfold"


class CondaProgram:
    """A program from conda-forge. `make_target` is the target of the Makefile that installs it.

    `on_path` is false if a program of that name on PATH would be another version.
    """

    def __init__(self, title, executable, packages, make_target, on_path=True):
        self.on_path = on_path
        self.title, self.executable, self.packages, self.make_target = title, executable, packages, make_target
        self.variable, self.prefix = f"SIXFOLD_{title.upper()}", CACHE_DIRECTORY / title.lower()
        self.installed = self.prefix / "installed"  # Created last, so that an interrupted download is restarted.

    def find(self):
        """Returns the path of the program, or None if it is not installed."""
        cached = self.prefix / "bin" / self.executable if self.installed.exists() else None
        return os.environ.get(self.variable) or (self.on_path and shutil.which(self.executable)) or cached

    def require(self):
        """Returns the path of the program, and skips the test if it is not installed."""
        if program := self.find():
            return program
        raise unittest.SkipTest(f"{self.title} is not installed: run `make {self.make_target}` with micromamba on PATH, or set {self.variable}")

    def install(self):
        """Downloads the program unless it is installed. Returns the reason for a failure, or None."""
        CACHE_DIRECTORY.mkdir(parents=True, exist_ok=True)
        with open(f"{self.prefix}.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if self.find():
                return None
            if shutil.which("micromamba") is None:
                return "micromamba is not installed"
            shutil.rmtree(self.prefix, ignore_errors=True)
            done = subprocess.run(["timeout", "600", "micromamba", "create", "--yes", "--prefix", self.prefix, "--channel", "conda-forge",
                                   *self.packages], capture_output=True, text=True)
            if done.returncode != 0:
                return (done.stderr or done.stdout).strip()[-300:] or "the download timed out"
            self.installed.touch()
        return None


MINIO = CondaProgram("MinIO", "minio", ["minio-server"], "deps-test")
MOTO = CondaProgram("moto", "moto_server", ["moto", "flask", "flask-cors"], "deps-services")
VAULT = CondaProgram("Vault", "vault", ["vault"], "deps-services")
MYSQL_57 = CondaProgram("MySQL57", "mysqld", ["mysql=5.7"], "deps-services", on_path=False)
MYSQL_80 = CondaProgram("MySQL80", "mysqld", ["mysql-server=8.0", "mysql-client=8.0"], "deps-test", on_path=False)
MYSQL_84 = CondaProgram("MySQL84", "mysqld", ["mysql-server=8.4", "mysql-client=8.4"], "deps-services", on_path=False)
# The recorded requests are those of this version of the provider, which an OpenTofu on PATH would lack.
OPENTOFU = CondaProgram("OpenTofu", "tofu", ["opentofu", "terraform-provider-aws=6.46"], "deps-services", on_path=False)
ANSIBLE = CondaProgram("Ansible", "ansible-playbook", ["ansible", "boto3"], "deps-services", on_path=False)
PGVECTOR = CondaProgram("pgvector", "postgres", ["pgvector", "postgresql=15"], "deps-services", on_path=False)
COMPOSE = CondaProgram("Compose", "docker-compose", ["docker-compose"], "test-image", on_path=False)
KUBERNETES = CondaProgram("Kubernetes", "helm", ["kubernetes-helm", "kubernetes-server", "kubernetes-client"], "test-image", on_path=False)


def main(names):
    programs = {program.title.lower(): program for program in globals().values() if isinstance(program, CondaProgram)}
    if not names or not set(names) <= programs.keys():
        return f"usage: conda_programs.py [{' | '.join(programs)}]..."
    failures = [f"{programs[name].title} could not be installed, so the tests that need it cannot run: {reason}"
                for name in names if (reason := programs[name].install())]
    return "\n".join(failures) or 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
