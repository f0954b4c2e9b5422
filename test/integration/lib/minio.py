#!/usr/bin/python3
"""Runs a real MinIO server, which provides the S3 bucket for the tests of backups.

    with Minio() as minio:  # Skips the test if MinIO is not installed.
        with self.cluster(change=minio.configure) as cluster:
            ...

Debian does not package MinIO. The program is taken from SIXFOLD_MINIO, from PATH, or from the user's cache directory.
Running this file installs conda-forge's build into that directory, if micromamba is available.
"""
import contextlib
import fcntl
import hashlib
import hmac
import http.client
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.parse
import xml.etree.ElementTree

CACHE_DIRECTORY = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "sixfold/minio"
INSTALLED = CACHE_DIRECTORY / "installed"  # Created last, so that an interrupted download is restarted.
REGION = "us-east-1"


def find_program():
    """Returns the path of the MinIO server, or None if it is not installed."""
    return os.environ.get("SIXFOLD_MINIO") or shutil.which("minio") or (CACHE_DIRECTORY / "bin/minio" if INSTALLED.exists() else None)


def install():
    """Downloads MinIO unless it is installed. Returns the reason for a failure, or None."""
    CACHE_DIRECTORY.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{CACHE_DIRECTORY}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if find_program():
            return None
        if shutil.which("micromamba") is None:
            return "micromamba is not installed"
        shutil.rmtree(CACHE_DIRECTORY, ignore_errors=True)
        done = subprocess.run(["timeout", "300", "micromamba", "create", "--yes", "--prefix", CACHE_DIRECTORY, "--channel", "conda-forge",
                               "minio-server"], capture_output=True, text=True)
        if done.returncode != 0:
            return (done.stderr or done.stdout).strip()[-300:]
        INSTALLED.touch()
    return None


class Minio:
    """A MinIO server with one empty bucket, for use as a context manager.

    `address` is the IP address on which it listens. Its data is kept in a temporary directory under `parent`.
    """
    bucket = "backups"
    access_key = "sixfold"
    secret_key = "minio-test-secret"

    def __init__(self, address="127.0.0.1", parent=None):
        self.program = find_program()
        if self.program is None:
            raise unittest.SkipTest("MinIO is not installed: run `make deps-test` with micromamba on PATH, or set SIXFOLD_MINIO")
        self.address, self.process = address, None
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="sixfold-minio-", dir=parent))
        with socket.socket() as probe:
            probe.bind((address, 0))
            self.port = probe.getsockname()[1]
        self.endpoint = f"http://{address}:{self.port}"
        self.url = f"s3://{self.bucket}/sixfold"  # A backup location in the bucket.
        self.aws = {"endpoint": self.endpoint, "region": REGION, "access_key": self.access_key, "secret_key": self.secret_key}
        self.environment = {"AWS_ENDPOINT_URL": self.endpoint, "AWS_REGION": REGION, "AWS_ACCESS_KEY_ID": self.access_key,
                            "AWS_SECRET_ACCESS_KEY": self.secret_key}

    def __enter__(self):
        with contextlib.ExitStack() as on_failure:
            on_failure.push(self)
            self.start()
            self.request("PUT", f"/{self.bucket}")
            on_failure.pop_all()
        return self

    def __exit__(self, kind, error, trace):
        self.kill()
        shutil.rmtree(self.directory, ignore_errors=True)

    def configure(self, cluster):
        """Edits the configuration of a cluster so that its backup goes to `self.url`."""
        cluster["backup"] = {**cluster.get("backup", {}), "url": self.url}
        cluster["aws"] = dict(self.aws)

    # Starting the server and injecting faults.

    def start(self, timeout_s=90):
        """Starts the server and waits until it answers. After kill(), it has the same port and objects as before."""
        environment = {**os.environ, "MINIO_ROOT_USER": self.access_key, "MINIO_ROOT_PASSWORD": self.secret_key, "MINIO_UPDATE": "off",
                       "MINIO_BROWSER": "off", "MINIO_CALLHOME_ENABLE": "off", "HOME": str(self.directory)}
        with open(self.directory / "minio.log", "ab") as log:
            self.process = subprocess.Popen([self.program, "server", "--quiet", "--address", f"{self.address}:{self.port}", self.directory / "data"],
                                            stdout=log, stderr=log, env=environment)
        deadline = time.monotonic() + timeout_s
        while self.process.poll() is None and time.monotonic() < deadline:
            with contextlib.suppress(OSError, http.client.HTTPException):
                return self.request("GET", "/")
            time.sleep(0.1)
        raise AssertionError(f"MinIO did not start: {(self.directory / 'minio.log').read_text()[-1000:]}")

    def kill(self):
        """Kills the server, so that connections are refused."""
        if self.process is not None:
            self.process.kill()
            self.process.wait()
            self.process = None

    def pause(self):
        """Suspends the server, so that connections are accepted but never answered."""
        self.process.send_signal(signal.SIGSTOP)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)

    # Accessing objects. A key is relative to the bucket.

    def keys(self, prefix=""):
        """Returns the sorted keys that start with `prefix`."""
        keys = []
        while True:
            query = {"list-type": "2", "prefix": prefix, **({"start-after": keys[-1]} if keys else {})}
            page = xml.etree.ElementTree.fromstring(self.request("GET", f"/{self.bucket}", query))
            keys += [key.text for key in page.iterfind("{*}Contents/{*}Key")]
            if page.findtext("{*}IsTruncated") != "true":
                return keys

    def get(self, key):
        return self.request("GET", f"/{self.bucket}/{key}")

    def put(self, key, body):
        self.request("PUT", f"/{self.bucket}/{key}", body=body)

    def delete(self, key):
        self.request("DELETE", f"/{self.bucket}/{key}")

    def request(self, method, path, query=None, body=b""):
        """Sends a signed request and returns the body of the response. Raises HTTPException if it reports an error."""
        path = urllib.parse.quote(path)
        query = urllib.parse.urlencode(sorted((query or {}).items()), quote_via=urllib.parse.quote)
        with contextlib.closing(http.client.HTTPConnection(self.address, self.port, timeout=60)) as connection:
            connection.request(method, f"{path}?{query}" if query else path, body, self.sign(method, path, query, body))
            response = connection.getresponse()
            content = response.read()
        if response.status >= 300:
            raise http.client.HTTPException(f"{method} {path}: {response.status} {content[:300]!r}")
        return content

    def sign(self, method, path, query, body):
        """Returns the headers that authenticate a request with AWS Signature Version 4."""
        now, digest = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256(body).hexdigest()
        headers = {"host": f"{self.address}:{self.port}", "x-amz-content-sha256": digest, "x-amz-date": now}
        names, scope = ";".join(headers), f"{now[:8]}/{REGION}/s3/aws4_request"
        canonical = "\n".join([method, path, query, *(f"{name}:{value}" for name, value in headers.items()), "", names, digest])
        signature = f"AWS4{self.secret_key}".encode()
        for text in (*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}"):
            signature = hmac.digest(signature, text.encode(), "sha256")
        return {**headers, "authorization": f"AWS4-HMAC-SHA256 Credential={self.access_key}/{scope},SignedHeaders={names},Signature={signature.hex()}"}


if __name__ == "__main__":
    if reason := install():
        sys.exit(f"MinIO could not be installed, so the tests that need it will be skipped: {reason}")
