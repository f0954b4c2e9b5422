"""Looks at sixfold.service from inside a machine that systemd runs and whose kernel deals out memory and processors.
test_systemd.sh boots it. The checks go in the order they stand in, each with what the one before left."""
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

PATIENCE_S = 300
CONFIG = pathlib.Path("/etc/sixfold/sixfold.yaml")
GROUP = pathlib.Path("/sys/fs/cgroup/system.slice/sixfold.service")
DB_2_PORT = 312  # one that only root or a capability may have


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE_S)
    assert done.returncode == 0, f"{' '.join(command)}: {done.stdout}{done.stderr}"
    return done.stdout.strip()


def eventually(condition, what):
    """The first true value of condition(); exceptions count as false until the time is over."""
    deadline, last = time.monotonic() + PATIENCE_S, None
    while time.monotonic() < deadline:
        with contextlib.suppress(Exception):
            last = condition()
            if last:
                return last
        time.sleep(0.5)
    raise AssertionError(f"{what}: not within {PATIENCE_S} s (last: {last!r})")


def unit(name):
    return run("systemctl", "show", "--value", "--property", name, "sixfold")


def status():
    return json.loads(run("sixfoldctl", "status", "--json"))


def children():
    """The pid of each, by name."""
    now = status()
    pids = {entry.get("id") or entry["az"]: entry["pid"] for entry in now["instances"] + now["storage"]}
    return {**pids, "proxy": now["proxy"]["pid"]}


def password():
    return pathlib.Path("/var/lib/sixfold/master_password").read_text().strip()


def connect(port=3306):
    return pymysql.connect(host="127.0.0.1", port=port, user="admin", password=password(), autocommit=True,
                           connect_timeout=PATIENCE_S, read_timeout=PATIENCE_S)


def query(connection, *statements):
    with connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall()


def ask(*statements, port=3306):
    with contextlib.closing(connect(port)) as connection:
        return query(connection, *statements)


def journal(*matches):
    return [json.loads(line) for line in run("journalctl", "--output=json", *matches).splitlines()]


def limits(instance):
    group = GROUP / f"{instance}@main"
    return {name: (group / name).read_text().strip() for name in ("memory.max", "cpu.max", "cgroup.procs")}


def ready():
    return unit("ActiveState") == "active" and run("sixfoldctl", "wait", "--timeout", str(PATIENCE_S)) is not None


def the_service_is_ready():
    assert unit("ActiveState") == "active", run("systemctl", "status", "--no-pager", "sixfold")
    assert unit("StatusText") == "every endpoint leads somewhere"
    print(re.search("Overall exposure.*", run("systemd-analyze", "--no-pager", "security", "sixfold"))[0])


def the_first_account_can_log_in():
    ask("CREATE DATABASE kept", "CREATE TABLE kept.t (id INT PRIMARY KEY)", "INSERT INTO kept.t VALUES (42)")


def a_reload_applies_the_yaml():
    endpoint = f'- {{name: db-2, type: instance, instance: db-2, listen: "127.0.0.1:{DB_2_PORT}"}}'
    CONFIG.write_text(CONFIG.read_text().replace("    endpoints:\n", f"    endpoints:\n      {endpoint}\n"))
    run("systemctl", "reload", "sixfold")
    assert eventually(lambda: ask("SELECT @@aurora_server_id", port=DB_2_PORT), "the new endpoint") == (("db-2",),)


def the_kernel_holds_instances_to_their_size_class():
    assert status()["class_limits"] == {"memory": True, "cpu": True, "reason": ""}, status()["class_limits"]
    for size_class, gib in ("db.t.medium", 4), ("db.t.small", 2):
        run("sixfoldctl", "instance", "change", "db-2", "--class", size_class)
        run("sixfoldctl", "reboot", "db-2")
        assert limits("db-2") == {"memory.max": str((gib + 1) << 30), "cpu.max": "300000 100000",
                                  "cgroup.procs": str(children()["db-2"])}, limits("db-2")
    assert not (GROUP / "db-1@main").exists()


def its_successor_takes_over(end_sixfoldd):
    """Whoever is connected notices nothing, and the limits are there again."""
    before, main_pid, restarts = children(), unit("MainPID"), int(unit("NRestarts"))
    with contextlib.closing(connect()) as session:
        query(session, "SET @n = 41")
        end_sixfoldd(int(main_pid))
        eventually(lambda: int(unit("NRestarts")) == restarts + 1 and ready(), "another sixfoldd")
        assert unit("MainPID") != main_pid
        assert children() == before
        assert query(session, "SELECT @n + 1") == ((42,),)
    assert limits("db-2")["cgroup.procs"] == str(before["db-2"])
    assert limits("db-2")["memory.max"] == str(3 << 30)


def a_killed_sixfoldd_has_a_successor():
    its_successor_takes_over(lambda pid: os.kill(pid, signal.SIGKILL))


def a_hung_sixfoldd_has_a_successor():
    its_successor_takes_over(lambda pid: os.kill(pid, signal.SIGSTOP))
    assert any("Watchdog timeout" in entry["MESSAGE"] for entry in journal("--unit=sixfold"))


def an_instance_beyond_its_memory_ends_alone():
    before, group = children(), GROUP / "db-2@main"
    limit = int((group / "memory.current").read_text()) + (60 << 20)  # what its class allows takes long to fill
    (group / "memory.max").write_text(str(limit))
    with contextlib.closing(connect(DB_2_PORT)) as session, contextlib.suppress(pymysql.err.OperationalError):
        query(session, "CREATE TEMPORARY TABLE kept.aside (v LONGTEXT)")  # their rows are in memory, and not counted
        for _ in range(40):
            query(session, "INSERT INTO kept.aside VALUES (REPEAT(REPEAT('x', 10000), 1000))")
        raise AssertionError(f"400 MB more fit into {limit}: {(group / 'memory.current').read_text()}")
    eventually(lambda: ask("SELECT 1", port=DB_2_PORT) and children()["db-2"] != before["db-2"], "db-2 again")
    after = children()
    assert {name for name in before if before[name] != after[name]} == {"db-2"}, (before, after)
    assert any("more memory than its size class allows" in entry["MESSAGE"] for entry in journal("--unit=sixfold"))


def the_journal_knows_who_said_what():
    ask("ALTER SYSTEM SIMULATE 1 PERCENT READ REPLICA FAILURE FOR INTERVAL 1 SECOND", "SET GLOBAL log_output = 'JOURNAL'",
        "SET GLOBAL slow_query_log = ON", "SET SESSION long_query_time = 0", "SELECT 'a slow one'")
    warning = eventually(lambda: journal("SIXFOLD_PROCESS=compute db-1"), "the writer's warning")[-1]
    assert (warning["_SYSTEMD_UNIT"], warning["PRIORITY"]) == ("sixfold.service", "4"), warning
    slow = eventually(lambda: journal("SIXFOLD_LOG=slow", "SIXFOLD_INSTANCE=db-1", "MESSAGE=SELECT 'a slow one'"), "the slow log")
    assert slow[0]["SIXFOLD_USER"] == "admin", slow


def logs_are_for_their_owner():
    for log in ("compute-db-1", "storage-az-a", "proxy"):
        assert f"{log}.log" in run("sixfoldctl", "logs")
        assert run("stat", "--format=%a %U", f"/var/log/sixfold/{log}.log") == "600 sixfold"


def it_stops_in_order():
    run("systemctl", "stop", "sixfold")
    assert (unit("ActiveState"), unit("Result")) == ("inactive", "success")
    assert not GROUP.exists()


def it_finds_its_data_again():
    run("systemctl", "start", "sixfold")
    assert ask("SELECT id FROM kept.t") == ((42,),)


def an_upgrade_starts_it_anew():
    before = unit("MainPID")
    run("dpkg", "--install", *map(str, pathlib.Path("/packages").glob("*.deb")))
    assert unit("MainPID") != before and ready()
    assert ask("SELECT id FROM kept.t") == ((42,),)


def nothing_went_wrong_unseen():
    assert not any(password() in entry["MESSAGE"] for entry in journal("--unit=sixfold"))
    errors = [entry["MESSAGE"] for entry in journal("_SYSTEMD_UNIT=sixfold.service", "--priority=err")]
    assert errors == [], errors
    assert run("systemctl", "--failed", "--quiet", "--no-legend") == ""


CHECKS = (
    the_service_is_ready, the_first_account_can_log_in, a_reload_applies_the_yaml,
    the_kernel_holds_instances_to_their_size_class, a_killed_sixfoldd_has_a_successor, a_hung_sixfoldd_has_a_successor,
    an_instance_beyond_its_memory_ends_alone, the_journal_knows_who_said_what, logs_are_for_their_owner, it_stops_in_order,
    it_finds_its_data_again, an_upgrade_starts_it_anew, nothing_went_wrong_unseen)


def main():
    for check in CHECKS:
        begun = time.monotonic()
        try:
            check()
        except Exception:
            traceback.print_exc()
            print(subprocess.run(["journalctl", "--no-pager", "--lines=60"], capture_output=True, text=True).stdout)
            return
        print(f"{check.__name__.replace('_', ' ')}: {time.monotonic() - begun:.0f} s")
    print("all fine")


main()
