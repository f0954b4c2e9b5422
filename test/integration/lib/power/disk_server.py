"""A FUSE file system whose files behave like disks with a volatile write cache and one power supply.

Usage: disk_server.py MOUNT_POINT IMAGE...

The file /N holds the data of the Nth image. A write changes only the cache, and fsync, into which a loop device turns a
flush, copies the cache to the image. Each line of the standard input is a JSON array with the name of a method of
PowerSupply and its arguments, and is answered by one line. The server ends when its input does.
"""
import json
import os
import random
import stat
import sys
import threading

import fusepy

SECTOR_BYTES = 512  # The unit in which a write is atomic.


class Disk:
    def __init__(self, image):
        self.image = os.open(image, os.O_RDWR)
        self.size = os.fstat(self.image).st_size
        self.cache = []  # The (offset, bytes) of the writes since the last flush, oldest first.

    def read(self, size, offset):
        data = bytearray(os.pread(self.image, size, offset))
        for start, written in self.cache:
            first, end = max(start, offset), min(start + len(written), offset + len(data))
            if first < end:
                data[first - offset:end - offset] = written[first - start:end - start]
        return bytes(data)

    def flush(self):
        for offset, data in self.cache:
            os.pwrite(self.image, data, offset)
        self.cache = []

    def store_some_sectors(self, survives):
        """Copies each cached sector to the image if survives() is true. Returns the number of the others."""
        lost = 0
        for offset, data in self.cache:
            for start in range(0, len(data), SECTOR_BYTES):
                if survives():
                    os.pwrite(self.image, data[start:start + SECTOR_BYTES], offset + start)
                else:
                    lost += 1
        return lost


class PowerSupply:
    """After a failure the images no longer change, but the caches keep working so that the disks can be unmounted."""

    def __init__(self, disks):
        self.disks = disks
        self.lock = threading.Lock()
        self.flushes_return = threading.Event()
        self.flushes = 0
        self.switch_on()

    def switch_on(self):
        self.failed, self.last_flush = False, None
        self.flushes_return.set()
        for disk in self.disks:
            disk.cache = []

    def schedule_failure(self, flushes):
        """Lets the power fail after that many more flushes, as the next one begins."""
        self.last_flush = self.flushes + flushes

    def fail(self):
        """Blocks all flushes, so that no program can take one for complete."""
        self.failed = True
        self.flushes_return.clear()

    def lose_caches(self, survival_rate, seed):
        """Decides what the disks had stored at the failure, and unblocks the flushes. Returns the lost sectors."""
        generator = random.Random(seed)
        lost = sum(disk.store_some_sectors(lambda: generator.random() < survival_rate) for disk in self.disks)
        self.flushes_return.set()
        return lost

    def state(self):
        return {"failed": self.failed, "flushes": self.flushes}

    def flush(self, disk):
        with self.lock:
            if not self.failed and self.flushes == self.last_flush:
                self.fail()
            if not self.failed:
                self.flushes += 1
                disk.flush()
                return
        self.flushes_return.wait()

    def serve_commands(self):
        for line in sys.stdin:
            name, *arguments = json.loads(line)
            with self.lock:
                print(json.dumps(getattr(self, name)(*arguments)), flush=True)
        os._exit(0)


class DiskFiles(fusepy.Operations):
    use_ns = True

    def __init__(self, supply):
        self.supply = supply

    def disk(self, path):
        return self.supply.disks[int(path[1:])]

    def init(self, path):
        threading.Thread(target=self.supply.serve_commands).start()

    def getattr(self, path, fh=None):
        if path[1:].isdigit():
            return {"st_mode": stat.S_IFREG | 0o600, "st_nlink": 1, "st_size": self.disk(path).size}
        return super().getattr(path, fh)

    def read(self, path, size, offset, fh):
        with self.supply.lock:
            return self.disk(path).read(size, offset)

    def write(self, path, data, offset, fh):
        with self.supply.lock:
            self.disk(path).cache.append((offset, data))
        return len(data)

    def fsync(self, path, datasync, fh):
        self.supply.flush(self.disk(path))


if __name__ == "__main__":
    files = DiskFiles(PowerSupply([Disk(image) for image in sys.argv[2:]]))
    fusepy.FUSE(files, sys.argv[1], foreground=True, direct_io=True, big_writes=True)
