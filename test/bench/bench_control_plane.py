#!/usr/bin/python3
"""Measures how long the control plane takes.

    bench_control_plane.py [--only create,many] [--rounds 10] [--clusters 200] [--bin build/release/bin] [--out build/bench]

`create` creates a cluster with one instance, and measures the time from the request to the result of the first query. It
does so with one request, and with two as clients of the RDS API do: first the cluster, then its instance.

`many` creates and stops many clusters, and measures the time to list them.
"""
import argparse
import contextlib
import http.client
import json
import pathlib
import shutil
import socket
import statistics
import time

import pymysql

from comparison.sixfold import Sixfold

POLL_S = 0.002
TIMEOUT_S = 120


def poll(what, condition):
    """Returns the first true result of condition()."""
    deadline = time.monotonic() + TIMEOUT_S
    while time.monotonic() < deadline:
        if result := condition():
            return result
        time.sleep(POLL_S)
    raise TimeoutError(what)


class Cluster(Sixfold):
    def call(self, method, path, body=None, at=None):
        """Sends a request to the API of this cluster, or of its run-time cluster `at`."""
        connection = http.client.HTTPConnection("sixfold", timeout=TIMEOUT_S)
        connection.sock = socket.socket(socket.AF_UNIX)
        with contextlib.closing(connection):
            connection.sock.connect(str(self.run / "api.sock"))
            connection.request(method, f"{path}?target_cluster={at}" if at else path, None if body is None else json.dumps(body))
            response = json.load(connection.getresponse())
        if not response["ok"]:
            raise RuntimeError(f"{method} {path}: {response['error']}")
        return response

    def run_operation(self, method, path, body=None):
        """Starts an operation and returns its result."""
        progress = "/v1/operations/" + self.call(method, path, body)["operation"]["id"]
        poll(f"{method} {path}", lambda: "finished_us" in self.call("GET", progress)["operation"])
        operation = self.call("GET", progress)["operation"]
        if operation["state"] != "succeeded":
            raise RuntimeError(f"{method} {path}: {operation['error']['message']}")
        return operation["result"]

    def create(self, name, **config):
        """Creates a run-time cluster, and returns the host and the port of its writer's endpoint."""
        cluster = self.run_operation("POST", "/v1/clusters", {"id": name, "inherit": "storage", "config": config})["cluster"]
        return cluster["endpoints"][0]["host"], cluster["port"]

    def delete(self, name):
        self.run_operation("DELETE", f"/v1/clusters/{name}", {"skip_final_snapshot": True})


@contextlib.contextmanager
def running_cluster(options):
    shutil.rmtree(options.out, ignore_errors=True)
    cluster = Cluster(options.out, options.bin)
    try:
        cluster.start()
        yield cluster
    finally:
        cluster.stop()
        shutil.rmtree(options.out)


def query(address, sql="SELECT 1"):
    with pymysql.connect(host=address[0], port=address[1], user="admin", password="sixfold", autocommit=True) as connection:
        cursor = connection.cursor()
        cursor.execute(sql)
        return cursor.fetchall()


def timed(action):
    start = time.monotonic()
    action()
    return time.monotonic() - start


def report(what, seconds):
    print(f"{what}: median {statistics.median(seconds):.3f} s, maximum {max(seconds):.3f} s", flush=True)


def measure_create(options):
    def in_one_request():
        query(cluster.create("bench-new", instances=[{"id": "a", "endpoint": True}]))

    def in_two_requests():
        address = cluster.create("bench-new")
        cluster.call("POST", "/v1/instances", {"id": "a", "endpoint": True}, at="bench-new")
        query(address)  # The proxy holds the connection until there is a writer.

    with running_cluster(options) as cluster:
        for what, create in (("in one request", in_one_request), ("then its instance", in_two_requests)):
            seconds = []
            for _ in range(options.rounds):
                seconds.append(timed(create))
                cluster.delete("bench-new")
            report(f"create a cluster {what}, to the first query", seconds)


def measure_many(options):
    with running_cluster(options) as cluster:
        seconds = []
        for number in range(options.clusters):
            seconds.append(timed(lambda: cluster.create(f"bench-{number}", instances=[{"id": "a"}], settings={"segment_bytes": 1 << 20})))
            cluster.run_operation("POST", f"/v1/clusters/bench-{number}/stop")
        report(f"create one of {options.clusters} clusters", seconds)
        report("list them", [timed(lambda: cluster.call("GET", "/v1/clusters")) for _ in range(options.rounds)])


MEASUREMENTS = {
    "create": measure_create,
    "many": measure_many,
}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default=",".join(MEASUREMENTS))
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--clusters", type=int, default=200)
    parser.add_argument("--bin", type=pathlib.Path, default=pathlib.Path("build/release/bin"))
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("build/bench"))
    options = parser.parse_args()
    options.bin, options.out = options.bin.resolve(), options.out.resolve()
    for name in options.only.split(","):
        MEASUREMENTS[name](options)


if __name__ == "__main__":
    main()
