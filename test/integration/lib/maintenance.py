"""Support for tests of the maintenance window."""
import datetime
import re


def current_maintenance_window():
    """Returns a maintenance window that opened an hour ago and closes in two hours."""
    now = datetime.datetime.now(datetime.timezone.utc)
    begin, end = now - datetime.timedelta(hours=1), now + datetime.timedelta(hours=2)
    return f"{begin:%a:%H:%M}-{end:%a:%H:%M}".lower()


def distant_maintenance_window():
    """Returns a maintenance window that opens in three days."""
    begin = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=3)
    return f"{begin:%a:%H:%M}-{begin + datetime.timedelta(hours=1):%a:%H:%M}".lower()


def find_in_daemon_logs(cluster, pattern):
    """Returns all matches of the regular expression in the sixfoldd logs of a Cluster or Host."""
    return [found for log in sorted(cluster.directory.glob("sixfoldd-*.log")) for found in re.findall(pattern, log.read_text())]
