"""Gives a simulated host its own network, disk, /dev/shm, host name, boot ID and monotonic clocks.

The disk is an ext4 file system on a loop device. The test sees it under the same path as the host, but other hosts do not.
The system clock stays correct, so that logs are comparable, unless a test moves it with ShiftedClock.

Only the network namespace is required. Whatever else this machine does not permit is shared with the other hosts.
"""
import fcntl
import functools
import os
import random
import shutil
import struct
import subprocess
import uuid

from lib.cluster import Failure
from lib.encrypted_disk import run_system_command
from lib.skips import MachineLimit
from lib.test_case import enter_mount_namespace

DISK_BYTES = 32 << 30  # The image is a sparse file.
MOUNT_OPTIONS = "loop,noinit_itable,nobarrier"
EXT4_IOC_SHUTDOWN, FLUSH_JOURNAL_ONLY = 0x8004587D, 1
BOOT_ID = "/proc/sys/kernel/random/boot_id"


def succeeds(*command):
    try:
        run_system_command(*command)
    except (OSError, subprocess.CalledProcessError):
        return False
    return True


@functools.cache
def permitted_namespaces():
    """Returns the kinds of namespace other than net. Also makes the mounts of this process end with it."""
    probes = {"uts": "hostname probe", "time": "true", "mount": f"mount -t tmpfs probe /dev/shm && mount --bind /dev/null {BOOT_ID}"}
    kinds = {kind for kind, probe in probes.items() if succeeds("unshare", f"--{kind}", "sh", "-c", probe)}
    try:
        if "mount" in kinds:
            enter_mount_namespace()
    except MachineLimit:
        kinds.remove("mount")
    return kinds


class HostMachine:
    """The namespaces and the disk of the host whose new directory is `directory`. The process `holder` keeps them alive."""

    def __init__(self, directory):
        self.directory, self.namespaces = directory, permitted_namespaces()
        self.shared_memory = directory.with_name(f"{directory.name}.shm")
        self.boot_id, self.image = (directory.with_name(f"{directory.name}.{suffix}") for suffix in ("boot-id", "disk"))
        directory.mkdir(parents=True)
        self.has_disk = "mount" in self.namespaces and self._mount_disk()
        self.shared_memory.mkdir()
        if "mount" in self.namespaces:
            run_system_command("mount", "-t", "tmpfs", "shm", self.shared_memory)
        self.lose_memory()
        self.holder = self._start_holder()

    def _mount_disk(self):
        with open(self.image, "wb") as image:
            image.truncate(DISK_BYTES)
        # Without barriers, a flush on this disk does not wait for the disk that holds the image.
        return (succeeds("mkfs.ext4", "-q", "-m", "0", "-O", "encrypt,sparse_super2,^resize_inode",
                         "-E", "lazy_itable_init=1,lazy_journal_init=1", self.image) and
                succeeds("mount", "--make-shared", "-o", MOUNT_OPTIONS, self.image, self.directory))

    def _start_holder(self):
        options, steps = ["--net", *(f"--{kind}" for kind in self.namespaces)], []
        if "time" in self.namespaces:
            uptime_s = str(random.randrange(10 ** 7))
            options += ["--monotonic", uptime_s, "--boottime", uptime_s]
        if "uts" in self.namespaces:
            steps.append(f"hostname {self.directory.name}")
        if "mount" in self.namespaces:
            options += ["--propagation", "slave"]  # The host sees what the test later mounts on its disk.
            steps += [f"mount --bind '{self.shared_memory}' /dev/shm", f"mount --bind '{self.boot_id}' {BOOT_ID}"]
            disks = (image.with_suffix("") for image in self.directory.parent.glob("*.disk") if image != self.image)
            steps += [f"umount --lazy '{disk}'" for disk in disks if disk.is_mount()]
        # The holder reads a pipe, so it exits if the test is killed.
        holder = subprocess.Popen(["unshare", *options, "sh", "-c", " && ".join([*steps, "echo", "exec cat"])], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if not holder.stdout.readline():
            raise Failure(f"cannot create the namespaces of {self.directory.name}")
        return holder

    def inside(self, *command, network=True):
        """Returns a command line that runs `command` on the host, in its directory."""
        files = {"net": "net", "mount": "mnt", "uts": "uts", "time": "time_for_children"}
        kinds = self.namespaces | ({"net"} if network else set())
        enter = ["nsenter", *(f"--{kind}=/proc/{self.holder.pid}/ns/{files[kind]}" for kind in kinds)] if kinds else []
        return [*enter, "env", f"--chdir={self.directory}", *map(str, command)]

    def fail_disk(self):
        """Makes the file system return EIO and lose its cached data."""
        descriptor = os.open(self.directory, os.O_RDONLY)
        fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", FLUSH_JOURNAL_ONLY))
        os.close(descriptor)

    def remount_disk(self):
        """Ends that failure. The host must have no processes."""
        namespaces = ([], ["nsenter", f"--mount=/proc/{self.holder.pid}/ns/mnt"])
        for enter in namespaces:
            run_system_command(*enter, "umount", "--lazy", self.directory)
        for enter in namespaces:
            run_system_command(*enter, "mount", "-o", MOUNT_OPTIONS, self.image, self.directory)

    def lose_memory(self):
        """Empties /dev/shm and changes the boot ID, as a reboot does."""
        for entry in self.shared_memory.iterdir():
            shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
        self.boot_id.write_text(f"{uuid.uuid4()}\n")

    def close(self):
        """Releases the namespaces and the disk. With SIXFOLD_KEEP=1, the files of the disk remain in the directory."""
        self.holder.kill()
        self.holder.communicate()
        if self.shared_memory.is_mount():
            run_system_command("umount", "--lazy", self.shared_memory)
        if not self.directory.is_mount():
            return
        kept = self.image.with_suffix(".kept")
        if os.environ.get("SIXFOLD_KEEP"):
            run_system_command("cp", "--archive", self.directory, kept)
        run_system_command("umount", "--lazy", self.directory)
        self.image.unlink()
        if kept.exists():
            kept.rename(self.directory)
