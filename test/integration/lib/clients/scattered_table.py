"""A table that is large enough for checkpoints to write its scattered changes as sorted runs."""
ROWS = 1 << 16
STRIDE = 8
CONTENTS = "SELECT COUNT(*), SUM(n), BIT_XOR(CRC32(CONCAT(id, pad))) FROM scattered.t"


def create(cluster):
    cluster.query("CREATE DATABASE scattered")
    cluster.query("CREATE TABLE scattered.t (id INT PRIMARY KEY, n INT, pad VARBINARY(200), KEY (n))")
    cluster.query("INSERT INTO scattered.t VALUES (0, 0, RANDOM_BYTES(150))")
    for power in range(ROWS.bit_length() - 1):
        cluster.query(f"INSERT INTO scattered.t SELECT id + {1 << power}, id, RANDOM_BYTES(150) FROM scattered.t", timeout_s=60)
    cluster.ctl("copy", "verify")


def change(cluster, number):
    """Updates and deletes a few rows of each page. Returns the new CONTENTS."""
    cluster.query(f"UPDATE scattered.t SET n = n + 1, pad = RANDOM_BYTES(150) WHERE id % {STRIDE} = {number % STRIDE}", timeout_s=60)
    cluster.query(f"DELETE FROM scattered.t WHERE id % 101 = {number}", timeout_s=60)
    return cluster.query(CONTENTS)


def run_bytes(cluster):
    """Returns the size of the sorted runs of each copy."""
    return [copy["run_bytes"] for copy in cluster.status()["copies"]]
