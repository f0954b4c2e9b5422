"""Makes programs of other releases from one build, and installs them.

A program has its version and feature levels in one ELF section (core/cluster/release/release.h), and nowhere else. A copy in
which that section is changed therefore equals a build with other values in core/cluster/release/this_release.cc.
"""
import collections
import json
import mmap
import os
import pathlib
import re
import shutil
import subprocess

from lib.cluster import PROGRAMS, eventually

SECTION_BYTES = 64
CLUSTER_PROGRAMS = ("sixfoldd", "sixfold-storage", "sixfold-read-server", "sixfold-backup", "sixfold-replicator", "sixfold-compute", "sixfold-proxy")

Release = collections.namedtuple("Release", "version min_level max_level")


def section_of(release):
    return " ".join(map(str, release)).encode().ljust(SECTION_BYTES, b"\0")


class Releases:
    """The release of a build, and its neighbors. Their programs are kept in `directory`, which the caller removes."""

    def __init__(self, build, directory):
        self.built, self.directory = pathlib.Path(build) / "bin", pathlib.Path(directory)
        printed = subprocess.run([self.built / "sixfoldd", "--version"], capture_output=True, text=True, check=True).stdout
        version, low, high = re.fullmatch(r"(\S+) \(feature levels (\d+) to (\d+)\)\n", printed).groups()
        low, high = int(low), int(high)
        self.previous = Release("0.0.1", max(low - 1, 1), low)
        self.current = Release(version, low, high)
        self.next = Release("98.0.0", high, high + 1)
        self.after_next = Release("99.0.0", high + 1, high + 2)

    def program(self, release, name):
        """Returns the path of a program of the release, and makes it first if necessary."""
        path = self.directory / f"{name}-{release.version}"
        if not path.exists():
            shutil.copy2(self.built / name, path)
            with open(path, "r+b") as file, mmap.mmap(file.fileno(), 0) as image:
                offset = image.rfind(section_of(self.current))
                assert offset >= 0, f"{name} has no release section"
                image[offset:offset + SECTION_BYTES] = section_of(release)
        return path

    def install(self, release, programs, names=CLUSTER_PROGRAMS):
        """Replaces the programs in the directory `programs` by renaming, as a package manager does."""
        programs.mkdir(exist_ok=True)
        for name in set(PROGRAMS) - set(CLUSTER_PROGRAMS):
            if not (programs / name).is_symlink():
                (programs / name).symlink_to((self.built / name).resolve())
        for name in names:
            if not (programs / name).exists() or not (programs / name).samefile(self.program(release, name)):
                os.link(self.program(release, name), programs / "new")
                os.rename(programs / "new", programs / name)

    def install_broken(self, release, programs, name):
        """Installs a program that belongs to the release, but exits as soon as it starts."""
        (self.directory / "section").write_bytes(section_of(release))
        subprocess.run(["objcopy", f"--add-section=.sixfold_release={self.directory}/section", shutil.which("false"), programs / "new"], check=True)
        os.rename(programs / "new", programs / name)

    def prepare(self, cluster, release):
        """Makes a Cluster or a Host, which has not started yet, run the release from a directory of its own."""
        # A host may have its own disk, which a hard link cannot reach.
        cluster.programs = cluster.directory.with_suffix(".bin") if cluster.directory.is_mount() else cluster.directory / "bin"
        self.install(release, cluster.programs)
        return cluster


def upgrade_status(manager, *options):
    return json.loads(manager.ctl(*options, "upgrade", "show", "--json").stdout)


def wait_for_feature_level(hosts, *options):
    """Waits until a new cluster has the highest feature level. On several hosts, it begins at the lowest."""
    def done(host):
        status = upgrade_status(host, *options)
        return status["feature_level"] == status["installed"]["max_feature_level"]
    eventually(lambda: all(map(done, hosts)), 60, "the highest feature level", interval_s=0.1)


def wait_for_upgrade(manager, release, *options):
    """Waits until all processes run the release and the cluster has its highest feature level."""
    def done():
        status = upgrade_status(manager, *options)
        versions = {process["version"] for process in status["processes"]}
        return (status["state"], versions, status["feature_level"]) == ("current", {release.version}, release.max_level)
    eventually(done, 180, f"release {release.version}")
