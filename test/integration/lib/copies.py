"""Functions that inspect the six storage copies of a cluster."""
import json
import pathlib
import socket


def all_copies_equal(cluster):
    """Returns true if all six copies are healthy and `sixfoldctl copy verify` finds that their rows have the same digest.
    """
    status = cluster.status()
    copies = status["copies"]
    if len(copies) != 6 or any(copy["state"] != "ok" for copy in copies):
        return False
    compared = cluster.ctl("copy", "verify", "--json", check=False)
    return compared.returncode == 0


def copy_state(cluster, path):
    """Returns the state that `sixfoldctl status` reports for the copy in the directory `path`."""
    return next(copy["state"] for copy in cluster.status()["copies"] if copy["path"] == path)


def replace_with_empty_disk(copy_path):
    """Replaces the mount that holds the copy in the directory `copy_path` with an empty directory."""
    mount = pathlib.Path(copy_path).parents[1]
    mount.rename(mount.with_name(mount.name + "-lost"))
    mount.mkdir()


def storage_request(cluster, az, request):
    """Sends a request directly to a storage daemon, bypassing the safety checks of sixfoldd. Returns the reply."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(60)
        connection.connect(str(cluster.run / f"storage-{az}.control.sock"))
        connection.sendall(json.dumps(request).encode() + b"\n")
        with connection.makefile() as replies:
            return json.loads(replies.readline())
