"""Mounts an empty FUSE file system that looks like an sshfs mount, for tests that need a network file system.

The protocol is defined in linux/fuse.h.
"""
import contextlib
import ctypes
import os
import struct
import threading

REQUEST = struct.Struct("<IIQQIIII")  # length, opcode, unique, node, uid, gid, pid, padding
GETATTR, FORGET, INIT = 3, 2, 26
PROTOCOL = (7, 31)
ENOSYS = 38


def attributes():
    """Returns the struct fuse_attr_out of an empty, world-writable directory."""
    return struct.pack("<QII" "QQQQQQ" "IIIIIIIIII", 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0o40777, 2, 0, 0, 0, 4096, 0)


def reply_to(opcode):
    """Returns the error code and the body of the reply to a request."""
    if opcode == INIT:
        return 0, struct.pack("<IIII", *PROTOCOL, 0, 0).ljust(64, b"\0")
    return (0, attributes()) if opcode == GETATTR else (-ENOSYS, b"")


def serve(device):
    with contextlib.suppress(OSError):  # The file system was unmounted.
        while request := os.read(device, 1 << 17):
            _, opcode, unique, *_ = REQUEST.unpack_from(request)
            if opcode == FORGET:
                continue
            error, body = reply_to(opcode)
            os.write(device, struct.pack("<IiQ", 16 + len(body), error, unique) + body)


@contextlib.contextmanager
def mounted(directory):
    """Mounts the file system at `directory`. Raises OSError if this machine does not allow that."""
    libc = ctypes.CDLL(None, use_errno=True)
    device = os.open("/dev/fuse", os.O_RDWR)
    try:
        options = f"fd={device},rootmode=40000,user_id=0,group_id=0,allow_other".encode()
        if libc.mount(b"user@remote:/", os.fsencode(directory), b"fuse.sshfs", 0, options) != 0:
            raise OSError(ctypes.get_errno(), f"mount {directory}: {os.strerror(ctypes.get_errno())}")
        server = threading.Thread(target=serve, args=(device,))
        server.start()
        try:
            yield
        finally:
            libc.umount2(os.fsencode(directory), 2)  # MNT_DETACH
            server.join()
    finally:
        os.close(device)
