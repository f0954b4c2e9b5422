"""A directory of another machine, as sshfs would mount it: the kernel's own FUSE file system, with nothing but an
empty root behind it. For tests that must see such a mount; the protocol is that of linux/fuse.h."""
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
    """struct fuse_attr_out of an empty directory that everybody may write."""
    return struct.pack("<QII" "QQQQQQ" "IIIIIIIIII", 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0o40777, 2, 0, 0, 0, 4096, 0)


def answer(opcode):
    """(error, body) of a reply."""
    if opcode == INIT:
        return 0, struct.pack("<IIII", *PROTOCOL, 0, 0).ljust(64, b"\0")
    return (0, attributes()) if opcode == GETATTR else (-ENOSYS, b"")


def serve(device):
    with contextlib.suppress(OSError):  # it was unmounted
        while request := os.read(device, 1 << 17):
            _, opcode, unique, *_ = REQUEST.unpack_from(request)
            if opcode == FORGET:
                continue
            error, body = answer(opcode)
            os.write(device, struct.pack("<IiQ", 16 + len(body), error, unique) + body)


@contextlib.contextmanager
def mounted(directory):
    """Mounts it at `directory`; OSError where this machine does not allow that."""
    libc = ctypes.CDLL(None, use_errno=True)
    device = os.open("/dev/fuse", os.O_RDWR)
    try:
        options = f"fd={device},rootmode=40000,user_id=0,group_id=0,allow_other".encode()
        if libc.mount(b"somebody@far:/", os.fsencode(directory), b"fuse.sshfs", 0, options) != 0:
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
