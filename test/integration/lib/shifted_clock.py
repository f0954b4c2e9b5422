"""Moves the clocks of a cluster's processes, or those of one simulated host, and no others."""
import struct

from lib.backups import now_us, timestamp


class ShiftedClock:
    """`machine` is a Cluster or a Host that has not been started yet."""

    def __init__(self, build, machine):
        self.error_s = self.skipped_s = 0
        self.path = machine.directory / "clock-shift"
        self.path.write_bytes(bytes(16))
        machine.environment.update(LD_PRELOAD=str(build.resolve() / "libshifted_clock.so"), SIXFOLD_CLOCK_SHIFT=str(self.path))

    def set_error(self, seconds):
        """Steps the system clock to the true time plus `seconds`."""
        self.error_s = seconds
        with open(self.path, "r+b") as file:
            file.write(struct.pack("qq", self.skipped_s + self.error_s, self.skipped_s))

    def skip(self, seconds):
        """Lets time pass, on the monotonic clock as well."""
        self.skipped_s += seconds
        self.set_error(self.error_s)

    def now_us(self):
        return now_us() + (self.skipped_s + self.error_s) * 1_000_000

    def now(self):
        return timestamp(self.now_us())
