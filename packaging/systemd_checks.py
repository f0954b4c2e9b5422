"""Tests sixfold.service inside the virtual machine that test_systemd.sh boots.

The checks run in the order of BOOTS, and each one depends on the state that the previous ones leave.
"""
import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import time
import traceback

import pymysql

TIMEOUT_S = 300
CONFIG = pathlib.Path("/etc/sixfold/sixfold.yaml")
GROUP = pathlib.Path("/sys/fs/cgroup/system.slice/sixfold.service")
BOOT_COUNT = pathlib.Path("/packages/boots")
DB_2_PORT = 312  # A privileged port, which requires CAP_NET_BIND_SERVICE.


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT_S)
    assert done.returncode == 0, f"{' '.join(command)}: {done.stdout}{done.stderr}"
    return done.stdout.strip()


def eventually(condition, what):
    """Polls condition() and returns its first true result. Ignores exceptions. Raises AssertionError on timeout."""
    deadline, last = time.monotonic() + TIMEOUT_S, None
    while time.monotonic() < deadline:
        with contextlib.suppress(Exception):
            last = condition()
            if last:
                return last
        time.sleep(0.5)
    raise AssertionError(f"{what}: not within {TIMEOUT_S} s (last: {last!r})")


def unit(name):
    return run("systemctl", "show", "--value", "--property", name, "sixfold")


def status():
    return json.loads(run("sixfoldctl", "status", "--json"))


def children():
    """Returns the process ids of the instances, the storage daemons and the proxy, by name."""
    now = status()
    pids = {entry.get("id") or entry["az"]: entry["pid"] for entry in now["instances"] + now["storage"]}
    return {**pids, "proxy": now["proxy"]["pid"]}


def password():
    return pathlib.Path("/var/lib/sixfold/master_password").read_text().strip()


def connect(port=3306):
    return pymysql.connect(host="127.0.0.1", port=port, user="admin", password=password(), autocommit=True,
                           connect_timeout=TIMEOUT_S, read_timeout=TIMEOUT_S)


def query(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def execute(*statements, port=3306):
    with contextlib.closing(connect(port)) as connection:
        return query(connection, *statements)


def journal(*matches):
    return [json.loads(line) for line in run("journalctl", "--output=json", *matches).splitlines()]


def limits(instance):
    group = GROUP / f"{instance}@main"
    return {name: (group / name).read_text().strip() for name in ("memory.max", "cpu.max", "cgroup.procs")}


def ready():
    return unit("ActiveState") == "active" and run("sixfoldctl", "wait", "--timeout", str(TIMEOUT_S)) is not None


def the_service_is_ready():
    eventually(lambda: unit("ActiveState") in ("active", "failed"), "the start of the service")
    assert unit("ActiveState") == "active", run("systemctl", "status", "--no-pager", "sixfold")
    assert unit("StatusText") == "all endpoints are available"
    print(re.search("Overall exposure.*", run("systemd-analyze", "--no-pager", "security", "sixfold"))[0])


def the_master_user_can_log_in():
    execute("CREATE DATABASE kept", "CREATE TABLE kept.t (id INT PRIMARY KEY)", "INSERT INTO kept.t VALUES (42)")


def a_reload_applies_the_configuration():
    endpoint = f'- {{name: db-2, type: instance, instance: db-2, listen: "127.0.0.1:{DB_2_PORT}"}}'
    CONFIG.write_text(CONFIG.read_text().replace("    endpoints:\n", f"    endpoints:\n      {endpoint}\n"))
    run("systemctl", "reload", "sixfold")
    assert eventually(lambda: execute("SELECT @@aurora_server_id", port=DB_2_PORT), "the new endpoint") == (("db-2",),)


def size_class_limits_are_enforced():
    assert status()["class_limits"] == {"memory": True, "cpu": True, "reason": ""}, status()["class_limits"]
    for size_class, gib in ("db.t.medium", 4), ("db.t.small", 2):
        run("sixfoldctl", "instance", "modify", "db-2", "--class", size_class)
        expected = {"memory.max": str((gib + 1) << 30), "cpu.max": "300000 100000", "cgroup.procs": str(children()["db-2"])}
        eventually(lambda: (GROUP / "db-2@main").exists() and limits("db-2") == expected, f"the limits of {size_class}")
    assert not (GROUP / "db-1@main").exists()


def check_sixfoldd_restart(end_sixfoldd):
    """Checks that a new sixfoldd adopts the processes, leaves sessions connected and restores the limits."""
    before, main_pid, restarts = children(), unit("MainPID"), int(unit("NRestarts"))
    with contextlib.closing(connect()) as session:
        query(session, "SET @n = 41")
        end_sixfoldd(int(main_pid))
        eventually(lambda: int(unit("NRestarts")) == restarts + 1 and ready(), "the restart of sixfoldd")
        assert unit("MainPID") != main_pid
        assert children() == before
        assert query(session, "SELECT @n + 1") == ((42,),)
    assert limits("db-2")["cgroup.procs"] == str(before["db-2"])
    assert limits("db-2")["memory.max"] == str(3 << 30)


def a_killed_sixfoldd_is_restarted():
    check_sixfoldd_restart(lambda pid: os.kill(pid, signal.SIGKILL))


def a_hung_sixfoldd_is_restarted():
    check_sixfoldd_restart(lambda pid: os.kill(pid, signal.SIGSTOP))
    assert any("Watchdog timeout" in entry["MESSAGE"] for entry in journal("--unit=sixfold"))


def an_oom_kill_affects_only_one_instance():
    before, group = children(), GROUP / "db-2@main"
    limit = int((group / "memory.current").read_text()) + (60 << 20)  # Reaching the class's limit would take too long.
    (group / "memory.max").write_text(str(limit))
    with contextlib.closing(connect(DB_2_PORT)) as session, contextlib.suppress(pymysql.err.OperationalError):
        query(session, "CREATE TEMPORARY TABLE kept.aside (v LONGTEXT)")  # Its rows are in memory and are not accounted for.
        for _ in range(40):
            query(session, "INSERT INTO kept.aside VALUES (REPEAT(REPEAT('x', 10000), 1000))")
        raise AssertionError(f"400 MB of rows did not exceed memory.max ({limit}); memory.current is {(group / 'memory.current').read_text()}")
    eventually(lambda: execute("SELECT 1", port=DB_2_PORT) and children()["db-2"] != before["db-2"], "the restart of db-2")
    after = children()
    assert {name for name in before if before[name] != after[name]} == {"db-2"}, (before, after)
    assert any("db-2: killed by the kernel (out of memory)" in entry["MESSAGE"] for entry in journal("--unit=sixfold"))


def journal_entries_name_their_source():
    execute("ALTER SYSTEM SIMULATE 1 PERCENT READ REPLICA FAILURE FOR INTERVAL 1 SECOND", "SET GLOBAL log_output = 'JOURNAL'",
        "SET GLOBAL slow_query_log = ON", "SET SESSION long_query_time = 0", "SELECT 'a slow one'")
    warning = eventually(lambda: journal("SIXFOLD_PROCESS=compute db-1"), "the writer's warning")[-1]
    assert (warning["_SYSTEMD_UNIT"], warning["PRIORITY"]) == ("sixfold.service", "4"), warning
    slow = eventually(lambda: journal("SIXFOLD_LOG=slow", "SIXFOLD_INSTANCE=db-1", "MESSAGE=SELECT 'a slow one'"), "the slow log")
    assert slow[0]["SIXFOLD_USER"] == "admin", slow


def log_files_are_private():
    for log in ("compute-db-1", "storage-az-a", "proxy"):
        assert f"{log}.log" in run("sixfoldctl", "log", "list")
        assert run("stat", "--format=%a %U", f"/var/log/sixfold/{log}.log") == "600 sixfold"


def the_service_stops_cleanly():
    run("systemctl", "stop", "sixfold")
    assert (unit("ActiveState"), unit("Result")) == ("inactive", "success")
    assert not GROUP.exists()


def data_survives_a_restart():
    run("systemctl", "start", "sixfold")
    assert execute("SELECT id FROM kept.t") == ((42,),)


def upgrade_status():
    return json.loads(run("sixfoldctl", "upgrade", "show", "--json"))


def an_upgrade_replaces_the_processes():
    old_pids = {process["pid"] for process in upgrade_status()["processes"]}
    before = unit("MainPID")
    run("dpkg", "--install", *map(str, pathlib.Path("/packages").glob("*.deb")))
    eventually(lambda: upgrade_status()["state"] == "current", "the upgrade")
    assert unit("MainPID") == before and ready()
    assert old_pids & {process["pid"] for process in upgrade_status()["processes"]} == {int(before)}
    assert execute("SELECT id FROM kept.t") == ((42,),)


def run_init():
    """The other two hosts do not exist, so the service waits for them with a single member of etcd."""
    run("systemctl", "disable", "sixfold")
    run("sixfoldctl", "wait", "--healthy", "--timeout", str(TIMEOUT_S))
    output = run("sixfoldctl", "init", "--hosts", "a=127.0.0.1,b=127.0.0.2,c=127.0.0.3", "--mounts", "/mnt/disk1,/mnt/disk2")
    assert output.count("sixfoldctl join ") == 2, output
    return output


def init_grows_the_running_cluster():
    before = unit("MainPID")
    assert "operation wait" in run_init()
    eventually(lambda: upgrade_status()["state"] == "current", "the replacement of the processes")
    assert unit("MainPID") == before and ready()


def the_host_comes_back_after_a_reboot():
    eventually(lambda: status()["etcd"]["quorum"] and status()["hosts"][0]["leader"] and status()["storage"][0]["pid"], "the start of the host")
    assert status()["pid"] == int(unit("MainPID"))


def the_host_serves_its_data():
    eventually(ready, "the readiness of the service")
    assert execute("INSERT INTO kept.t VALUES (43)", "SELECT id FROM kept.t ORDER BY id") == ((42,), (43,))
    eventually(lambda: "waiting for b and c" in run("sixfoldctl", "operation", "list"), "the resumption of the growth")


def init_replaces_an_unused_cluster():
    the_service_stops_cleanly()
    run("find", "/var/lib/sixfold", "-mindepth", "1", "-delete")
    CONFIG.with_suffix(".yaml.previous").replace(CONFIG)
    run("systemctl", "start", "sixfold")
    assert "former-cluster-" in run_init()


def the_journal_has_no_errors_or_passwords():
    assert not any(password() in entry["MESSAGE"] for entry in journal("--unit=sixfold"))
    errors = [entry["MESSAGE"] for entry in journal("_SYSTEMD_UNIT=sixfold.service", "--priority=err")]
    assert errors == [], errors
    failed_units = run("systemctl", "--failed", "--quiet", "--no-legend")
    assert failed_units == "", failed_units


def a_postgresql_cluster_keeps_its_data_across_a_failover():
    def psql(statement):
        return run("sixfoldctl", "--cluster", "pg", "sql", "--execute", statement)
    run("sixfoldctl", "cluster", "create", "pg", "--engine", "aurora-postgresql", "--instances", "2")
    psql("CREATE TABLE kept AS SELECT 4242 AS id")
    run("sixfoldctl", "--cluster", "pg", "failover")
    assert "4242" in psql("TABLE kept")
    run("sixfoldctl", "cluster", "delete", "pg", "--skip-final-snapshot")


FIRST_BOOT = (
    the_service_is_ready,
    the_master_user_can_log_in,
    a_reload_applies_the_configuration,
    size_class_limits_are_enforced,
    a_killed_sixfoldd_is_restarted,
    a_hung_sixfoldd_is_restarted,
    an_oom_kill_affects_only_one_instance,
    journal_entries_name_their_source,
    log_files_are_private,
    the_service_stops_cleanly,
    data_survives_a_restart,
    an_upgrade_replaces_the_processes,
    the_journal_has_no_errors_or_passwords,
    a_postgresql_cluster_keeps_its_data_across_a_failover,
    init_grows_the_running_cluster,
)
BOOTS = (
    FIRST_BOOT,
    (the_host_comes_back_after_a_reboot, the_host_serves_its_data, init_replaces_an_unused_cluster),
    (the_host_comes_back_after_a_reboot,),
)


def main():
    boot = int(BOOT_COUNT.read_text()) if BOOT_COUNT.exists() else 0
    BOOT_COUNT.write_text(str(boot + 1))
    for check in BOOTS[boot]:
        begun = time.monotonic()
        try:
            check()
        except Exception:
            traceback.print_exc()
            for selection in ("UNIT=sixfold.service", "--lines=60"):  # The first has systemd's reasons for restarts.
                print(subprocess.run(["journalctl", "--no-pager", selection], capture_output=True, text=True).stdout)
            return
        print(f"{check.__name__.replace('_', ' ')}: {time.monotonic() - begun:.0f} s")
    print("all checks passed" if boot + 1 == len(BOOTS) else "reboot requested")


main()
