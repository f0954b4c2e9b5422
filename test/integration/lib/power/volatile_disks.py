"""Provides ext4 file systems on disks that lose their write cache when the power fails (disk_server.py).

The test process moves into a private mount namespace. Create the disks before starting any thread or program that uses them.
"""
import importlib.util
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from lib.cluster import eventually
from lib.encrypted_disk import run_system_command
from lib.skips import MachineLimit
from lib.test_case import enter_mount_namespace

DISK_BYTES = 16 << 30  # The images are sparse.
# A periodic commit of the journal would hide a missing fsync.
MOUNT_OPTIONS = "loop,noinit_itable,commit=600"


class VolatileDisks:
    """Mounts an empty file system on each of `paths`. Skips the test if this machine cannot do that."""

    def __init__(self, paths):
        if importlib.util.find_spec("fusepy") is None:
            raise unittest.SkipTest("python3-fusepy is not installed")
        if not all(os.access(device, os.W_OK) for device in ("/dev/fuse", "/dev/loop-control")):
            raise MachineLimit("FUSE or loop devices are not available")
        enter_mount_namespace()
        self.paths = paths
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="sixfold-disks-"))
        self.devices = self.directory / "devices"
        self.devices.mkdir()
        images = [self.directory / f"image-{n}" for n in range(len(paths))]
        for image, path in zip(images, paths):
            path.mkdir(parents=True, exist_ok=True)
            image.touch()
            os.truncate(image, DISK_BYTES)
            run_system_command("mkfs.ext4", "-q", "-b", "4096", "-J", "size=16", "-E", "lazy_itable_init=1,lazy_journal_init=1", image)
        self.server = subprocess.Popen([sys.executable, pathlib.Path(__file__).with_name("disk_server.py"), self.devices, *images],
                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self._mount()

    def _call(self, *command):
        print(json.dumps(command), file=self.server.stdin, flush=True)
        return json.loads(self.server.stdout.readline())

    def _mount(self):
        self._call("switch_on")
        for n, path in enumerate(self.paths):
            run_system_command("mount", "-t", "ext4", "-o", MOUNT_OPTIONS, self.devices / str(n), path)

    def _unmount(self):
        for path in filter(os.path.ismount, self.paths):
            # A killed process keeps its files until its last write has returned.
            eventually(lambda: subprocess.run(["umount", path], capture_output=True).returncode == 0, 60, f"{path} to be unused")

    def flushes(self):
        """Returns the number of flushes that all disks have completed."""
        return self._call("state")["flushes"]

    def has_failed(self):
        return self._call("state")["failed"]

    def fail_after(self, flushes):
        """Lets the power fail when that many more flushes are complete and another one begins."""
        self._call("schedule_failure", flushes)

    def power_cycle(self, kill_users=lambda: None, survival_rate=0.0, seed=0):
        """Cuts the power unless it has failed, calls `kill_users`, and mounts what the disks have kept.

        Each cached sector survives with the probability `survival_rate`. Returns the number of sectors that were lost.
        """
        self._call("fail")
        kill_users()
        lost = self._call("lose_caches", survival_rate, seed)
        self._unmount()
        self._mount()
        return lost

    def close(self):
        """No process may use the file systems any more."""
        try:
            self._call("lose_caches", 0, 0)
            self._unmount()
        finally:
            self.server.communicate(timeout=60)
            subprocess.run(["umount", "-l", self.devices], check=True)
            shutil.rmtree(self.directory)
