"""Functions that inspect the six storage copies of a cluster."""


def all_copies_equal(cluster):
    """Returns true if all six copies are healthy and `sixfoldctl compare` finds that their rows have the same digest.
    """
    status = cluster.status()
    copies = status["copies"]
    if len(copies) != 6 or any(copy["state"] != "ok" for copy in copies):
        return False
    compared = cluster.ctl("compare", "--json", check=False)
    return compared.returncode == 0


def copy_state(cluster, path):
    """Returns the state that `sixfoldctl status` reports for the copy in the directory `path`."""
    return next(copy["state"] for copy in cluster.status()["copies"] if copy["path"] == path)
