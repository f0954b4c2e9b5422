"""The operations of the soak test.

Each takes the Soak and the host that runs its commands. It raises Failure if a command fails, which a fault may cause. It may
return a function that checks the result, and that is called when the cluster is healthy again.
"""
import contextlib
import random

from lib.cluster import Failure, eventually
from lib.runtime_clusters import address_of
from lib.soak.comparison import assert_equal, digests_of
from lib.soak.deployment import CLUSTER_ID, CONNECTIONS_PER_READER, WAIT_S
from lib.soak.workloads import audit_shop

# All clones and restored clusters have this ID, because each new ID stays in etcd; see docs/reference/limitations.md.
DERIVED_ID = "derived"


def connect_to_derived_cluster(soak, host):
    soak.deployment.ctl(host, "--cluster", DERIVED_ID, "wait", "--timeout", "170")
    return soak.deployment.cluster.connect(host, address_of(host, DERIVED_ID)[1], timeout_s=60, database="bank")


def check_derived_cluster(soak, host, bank):
    with connect_to_derived_cluster(soak, host) as connection:
        if violations := bank.check(connection):
            raise Failure(f"the bank of the new cluster has {len(violations)} violations: {violations[:10]}")
        audit_shop(connection)


def clone(soak, host):
    bank = soak.workloads.bank.so_far()
    soak.deployment.ctl(host, "cluster", "clone", DERIVED_ID)
    return lambda: check_derived_cluster(soak, host, bank)


def restore_snapshot(soak, host):
    name, bank = soak.new_snapshot_name(), soak.workloads.bank.so_far()
    soak.deployment.ctl(host, "snapshot", "create", name)
    soak.deployment.ctl(host, "cluster", "restore", DERIVED_ID, "--snapshot", name)
    soak.deployment.ctl(host, "snapshot", "delete", name)
    return lambda: check_derived_cluster(soak, host, bank)


def restore_to_time(soak, host):
    point = random.choice(soak.points)
    soak.deployment.ctl(host, "cluster", "restore", DERIVED_ID, "--time", point.time)

    def check():
        with connect_to_derived_cluster(soak, host) as connection:
            assert_equal(digests_of(connection), point.digests, f"the restore to {point.time}")
    return check


def verify_backup(soak, host):
    try:
        soak.deployment.ctl(host, "backup", "verify")
    except Failure as failure:
        if "not known to be affected" in str(failure):  # Damage must fail the test, even if the backup repairs it later.
            raise RuntimeError(failure) from failure
        raise


def scale_out_and_in(soak, host):
    def ready():
        return [instance["state"] for instance in soak.deployment.ctl_json(host, "status")["instances"]].count("ready")

    with contextlib.ExitStack() as sessions:
        for _ in range(3 * CONNECTIONS_PER_READER):
            sessions.enter_context(eventually(lambda: soak.deployment.cluster.connect(host, 3307), 30, "a reader"))
        eventually(lambda: ready() == 4, 60, "another reader", interval_s=0.5)


def fail_over(soak, host):
    soak.deployment.ctl(host, "failover")


def switch_regions(soak, _host):
    secondary = soak.deployment.secondary
    for primary, other in ((secondary.id, CLUSTER_ID), (CLUSTER_ID, secondary.id)):
        secondary.manage("switchover", "--to", primary, timeout_s=WAIT_S)
        secondary.await_states({primary: "writable", other: "streaming"}, WAIT_S)


def upgrade(soak, _host):
    """Installs the packages on all hosts. They replace the earlier packages the first time, and themselves from then on."""
    deployment = soak.deployment
    for host in deployment.hosts:
        host.install_packages(soak.packages)
        if deployment.ctl_json(host, "upgrade", "show")["state"] != "pending":
            raise RuntimeError(f"{host.name} has not noticed the new programs")
    for host in deployment.hosts:
        deployment.ctl(host, "upgrade", "start", "--all", "--no-wait")
    eventually(lambda: all(deployment.ctl_json(host, "upgrade", "show")["state"] == "current" for host in deployment.hosts), 600, "the upgrade",
               interval_s=1)


# These restart no process of the cluster, and may run during a fault.
ROUTINE_OPERATIONS = (clone, restore_snapshot, restore_to_time, verify_backup, scale_out_and_in)
DISRUPTIVE_OPERATIONS = (fail_over, switch_regions, upgrade)
