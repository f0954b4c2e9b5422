"""Compares the disk space and the checkpoint writes of a cluster that has log-only copies with those of six full copies."""
import pathlib

from lib.backups import create_filler_table, one_instance, write_filler
from lib.cluster import Cluster

TITLE = "three log-only copies, relative to six full copies"


def add_arguments(parser):
    parser.add_argument("--log-only-mb", type=int, default=128, metavar="N", help="the size of the data (default: 128)")


def bytes_written_by_storage(cluster):
    pids = [pid for name, pid in cluster.pids().items() if name.startswith("az-")]
    return sum(int(pathlib.Path(f"/proc/{pid}/io").read_text().split("\nwrite_bytes: ")[1].split()[0]) for pid in pids)


def costs(options, full_copies):
    """Returns the bytes that the base stores occupy, and the bytes that their checkpoint wrote."""
    def change(config):
        one_instance(config)
        config["full_copies"] = full_copies
    with Cluster(options.bin.parent, settings={"recent_bytes": 1 << 30, "checkpoint_bytes": 4 << 30}, change=change) as cluster:
        create_filler_table(cluster)
        write_filler(cluster, options.log_only_mb)
        before = bytes_written_by_storage(cluster)
        cluster.ctl("copy", "verify")  # It checkpoints every copy.
        written = bytes_written_by_storage(cluster) - before
        files = [file for copy in cluster.status()["copies"] for file in pathlib.Path(copy["path"]).glob("base/**/*")]
        return sum(file.stat().st_blocks * 512 for file in files), written


def measure(options):
    (space, written), (full_space, full_written) = costs(options, 3), costs(options, 6)
    return f"space for rows {space / full_space:.2f}, bytes written by a checkpoint {written / full_written:.2f}"
