"""Compares the health that each host reports with the outcome of writes through that host."""
import collections
import contextlib
import http.client
import json
import threading
import time

import pymysql

from lib.cluster import Failure, request_on_socket

# docs/concepts/health.md: a delay changes the health after quorum_loss_timeout_ms, and a silent daemon after about four seconds.
TOLERANCE_S = 20

# `writable` is None if sixfoldd has not answered.
Observation = collections.namedtuple("Observation", "time_s writable wrote")


def longest_disagreement(observations):
    """Returns the length in seconds, and the first observation, of the longest period in which the health was wrong in one way."""
    longest, first = (0, None), None
    for observation in observations:
        if observation.writable in (None, observation.wrote):
            first = None
            continue
        if first is None or first.wrote != observation.wrote:
            first = observation
        if observation.time_s - first.time_s > longest[0]:
            longest = observation.time_s - first.time_s, first
    return longest


def longest_outage_s(observations):
    """Returns the longest time between two successful writes."""
    times = sorted(observation.time_s for observation in observations if observation.wrote)
    return max((later - earlier for earlier, later in zip(times, times[1:])), default=0)


class HealthMonitor:
    """Observes each host about once a second while it is entered as a context manager."""

    def __init__(self, cluster):
        self.cluster, self._stopping = cluster, threading.Event()
        self.observations = {host: [] for host in cluster.others()}
        self._threads = [threading.Thread(target=self._observe, args=(host,), daemon=True) for host in self.observations]

    def __enter__(self):
        self.cluster.query("CREATE DATABASE probe")
        self.cluster.query("CREATE TABLE probe.t (host VARCHAR(20) PRIMARY KEY, time DOUBLE)")
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self._stopping.set()
        for thread in self._threads:
            thread.join(60)

    def _observe(self, host):
        while not self._stopping.wait(1):
            writable, wrote = None, False
            with contextlib.suppress(OSError, http.client.HTTPException):
                writable = json.loads(request_on_socket(host.data_dir / "run/api.sock", "GET", "/v1/health", timeout_s=3)[1]).get("writable")
            with contextlib.suppress(pymysql.MySQLError):
                self.cluster.query(f"REPLACE INTO probe.t VALUES ('{host.name}', {time.time()})", host, timeout_s=5)
                wrote = True
            self.observations[host].append(Observation(time.time(), writable, wrote))

    def longest_outage_s(self, since_s):
        """Returns the longest time since `since_s` in which no host accepted a write."""
        return longest_outage_s(each for observations in self.observations.values() for each in observations if each.time_s > since_s - 2)

    def check(self):
        """Returns the longest disagreement in seconds. Raises Failure if it exceeds the tolerance."""
        periods = {host: longest_disagreement(list(observations)) for host, observations in self.observations.items()}
        for host, (seconds, first) in periods.items():
            if not any(observation.writable and observation.wrote for observation in self.observations[host]):
                raise Failure(f"{host.name} was never seen to be writable")
            if seconds > TOLERANCE_S:
                raise Failure(f"{host.name} reported writable={first.writable} for {seconds:.0f} s from "
                              f"{time.strftime('%T', time.localtime(first.time_s))}, while writes {'succeeded' if first.wrote else 'failed'}")
        return max(seconds for seconds, _ in periods.values())
