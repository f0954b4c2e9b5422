"""Provides a loop device with an ext4 file system for the tests of encryption at rest.

The test process moves into a private mount namespace, which the programs that it starts inherit. The mounts and the loop
devices therefore disappear even if the test is killed. Create the first disk before starting any thread or program that uses it.
"""
import contextlib
import ctypes
import functools
import mmap
import os
import pathlib
import secrets
import shutil
import subprocess
import tempfile
import unittest

from lib.skips import MachineLimit

CLONE_NEWNS = 0x20000
SYSTEM_PATH = os.environ.get("PATH", "") + ":/usr/sbin:/sbin"


def run_system_command(*command):
    subprocess.run([str(part) for part in command], check=True, capture_output=True, text=True, timeout=60, env={"PATH": SYSTEM_PATH})


@functools.cache
def _enter_private_mount_namespace():
    if os.geteuid() != 0:
        raise MachineLimit("mounting a loop device requires root")
    if shutil.which("mkfs.ext4", path=SYSTEM_PATH) is None:
        raise unittest.SkipTest("mkfs.ext4 is not installed")
    if not os.path.exists("/sys/fs/ext4/features/encryption"):
        raise MachineLimit("the kernel's ext4 does not support encryption")
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        raise MachineLimit(f"cannot create a mount namespace: {os.strerror(ctypes.get_errno())}")
    run_system_command("mount", "--make-rprivate", "/")


def write_key_file(path):
    """Writes a key file with a new master key, and returns its path."""
    path = pathlib.Path(path)
    path.touch(mode=0o600)
    path.write_text(secrets.token_hex(32) + "\n")
    return path


class EncryptedDisk:
    """A file system at `path` that supports fscrypt unless `encrypt` is false. `key_file` is a master key outside it.

    The image is a sparse file. The constructor raises unittest.SkipTest, with the reason, if this machine cannot mount one.
    """

    def __init__(self, megabytes=2048, encrypt=True):
        _enter_private_mount_namespace()
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="sixfold-disk-"))
        self.image = self.directory / "image"
        self.path = self.directory / "m"
        self.path.mkdir()
        self.key_file = write_key_file(self.directory / "master.key")
        with open(self.image, "wb") as image:
            image.truncate(megabytes << 20)
        run_system_command("mkfs.ext4", "-q", "-b", "4096", "-m", "0", "-E", "lazy_itable_init=1,lazy_journal_init=1",
                           "-O", "encrypt" if encrypt else "^encrypt", self.image)
        try:
            self.mount()
        except subprocess.CalledProcessError as error:
            shutil.rmtree(self.directory)
            raise MachineLimit(f"cannot mount a loop device: {error.stderr.strip()}") from None

    def __enter__(self):
        return self

    @contextlib.contextmanager
    def frozen(self):
        """Makes every write to the file system wait until the end of the block."""
        run_system_command("fsfreeze", "--freeze", self.path)
        try:
            yield
        finally:
            run_system_command("fsfreeze", "--unfreeze", self.path)

    def __exit__(self, *exception):
        self.close()

    def mount(self):
        run_system_command("mount", "-o", "loop,noinit_itable", self.image, self.path)

    def unmount(self):
        run_system_command("umount", self.path)

    def remount(self):
        """Makes the kernel forget the file system's keys and cached pages, as a reboot does."""
        self.unmount()
        self.mount()

    def find(self, *markers):
        """Returns those of the markers (str) that occur in the raw image, after flushing the file system."""
        if os.path.ismount(self.path):
            run_system_command("sync", "--file-system", self.path)
        found = set()
        with open(self.image, "rb") as image, mmap.mmap(image.fileno(), 0, prot=mmap.PROT_READ) as raw:
            for start, end in _allocated_ranges(image.fileno(), len(raw)):
                found.update(marker for marker in markers if raw.find(marker.encode(), start, end) >= 0)
        return [marker for marker in markers if marker in found]

    def close(self):
        if os.path.ismount(self.path):
            run_system_command("umount", "--lazy", self.path)
        shutil.rmtree(self.directory)


def _allocated_ranges(descriptor, size):
    end = 0
    while end < size:
        try:
            start = os.lseek(descriptor, end, os.SEEK_DATA)
        except OSError:  # Only a hole follows.
            return
        end = os.lseek(descriptor, start, os.SEEK_HOLE)
        yield start, end
