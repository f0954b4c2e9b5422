#!/usr/bin/python3
"""Measures the cost of encryption at rest, of imports and exports with S3, and of predictions from SQL.

The sections are `encryption`, `load`, `export` and `predictions`. docs/benchmarks.md describes the method. The defaults take
about five minutes. `encryption` needs root, and `load` and `export` need MinIO. A section that cannot run says why, and makes
the exit status 1.
"""
import argparse
import contextlib
import http.server
import json
import pathlib
import random
import re
import shutil
import signal
import statistics
import sys
import threading
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))

from comparison import sysbench  # noqa: E402
from comparison.host import MIB  # noqa: E402
from comparison.sixfold import Sixfold  # noqa: E402
from lib.cluster import private_memory_bytes  # noqa: E402
from lib.encrypted_disk import EncryptedDisk  # noqa: E402
from lib.services.minio import Minio  # noqa: E402

ROW_BYTES = 256  # The length of one line of the generated file.
CREATE_ROWS = "CREATE TABLE d.t (id BIGINT PRIMARY KEY, k INT, body VARCHAR(255))"
LOOP_DEVICE_MIB = 32 << 10  # The image is sparse.
SETTLE_S = 10
MEMORY_SAMPLE_S = 0.01


@contextlib.contextmanager
def running_cluster(options, directory, **sections):
    """Yields a cluster with one instance and the given sections of the configuration, and removes it afterwards."""
    cluster = Sixfold(directory, options.bin, "".join(f"    {name}: {json.dumps(value)}\n" for name, value in sections.items()))
    try:
        cluster.start()
        yield cluster
    finally:
        cluster.remove()


def alternating_ratios(rounds, measure, subject, baseline, unit):
    """Measures the rate of both sides in each round, and returns the ratios. Every second round starts with the baseline."""
    ratios = []
    for number in range(rounds):
        rates = {side: measure(side) for side in ((subject, baseline) if number % 2 == 0 else (baseline, subject))}
        ratios.append(rates[subject] / rates[baseline])
        print(f"  round {number + 1}: {subject} {rates[subject]:,.1f} {unit}, {baseline} {rates[baseline]:,.1f} {unit}", flush=True)
    return ratios


def describe_ratios(ratios):
    return f"{statistics.median(ratios):.2f} (median of {len(ratios)} rounds, {min(ratios):.2f} to {max(ratios):.2f})"


def require(actual, expected, what):
    if actual != expected:
        sys.exit(f"{what}: expected {expected}, found {actual}")


def timed(cluster, statement):
    """Returns the seconds that a statement takes, without the login, and its rows."""
    with cluster.connect() as connection, connection.cursor() as cursor:
        start = time.monotonic()
        cursor.execute(statement)
        return time.monotonic() - start, cursor.fetchall()


def measure_encryption(options):
    tables = {"database": "sbtest", "tables": 4, "table_size": options.sysbench_rows}
    with (EncryptedDisk(LOOP_DEVICE_MIB) as disk,
          running_cluster(options, disk.path / "e", encryption={"key_file": str(disk.key_file)}) as encrypted,
          running_cluster(options, disk.path / "u") as unencrypted):
        clusters = {"encrypted": encrypted, "unencrypted": unencrypted}

        def measure(side, seconds=options.seconds):
            rate = sysbench.run(clusters[side], "oltp_read_write", threads=options.connections, time=seconds, rand_type="uniform", **tables).rate
            clusters[side].checkpoint()  # Otherwise it would slow down the other cluster.
            clusters[side].settle(SETTLE_S)
            return rate
        for side, cluster in clusters.items():
            sysbench.prepare(cluster, "oltp_read_write", **tables)
            measure(side, seconds=1)
        return describe_ratios(alternating_ratios(options.rounds, measure, *clusters, "transactions/s"))


def write_rows(cluster, mebibytes):
    """Writes a tab-separated file that the instance may read. Returns its path and its number of rows."""
    path = pathlib.Path(cluster.execute("SELECT @@secure_file_priv")[0][0]) / "rows.tsv"
    path.parent.mkdir(exist_ok=True)
    generator, rows = random.Random(1), mebibytes * MIB // ROW_BYTES
    with open(path, "w") as file:
        for key in range(rows):
            line = f"{key}\t{generator.randrange(1 << 30)}\t{generator.randbytes(ROW_BYTES // 2).hex()}"
            file.write(line[:ROW_BYTES - 1] + "\n")
    return path, rows


def measure_load(options):
    with Minio(parent=options.out) as minio, running_cluster(options, options.out / "load", aws=minio.aws) as cluster:
        path, rows = write_rows(cluster, options.load_mib)
        minio.put("rows.tsv", path.read_bytes())
        sources = {"S3": f"FROM S3 's3://{minio.bucket}/rows.tsv'", "file": f"INFILE '{path}'"}

        def measure(side):
            cluster.create_database("d")
            cluster.execute(CREATE_ROWS)
            cluster.checkpoint()
            cluster.settle(SETTLE_S)
            seconds, _ = timed(cluster, f"LOAD DATA {sources[side]} INTO TABLE d.t")
            require(cluster.execute("SELECT COUNT(*) FROM d.t")[0][0], rows, "loaded rows")
            return options.load_mib / seconds
        measure("file")  # The first load also allocates the log and the shared memory.
        return describe_ratios(alternating_ratios(options.rounds, measure, *sources, "MiB/s")) + f", for {options.load_mib} MiB"


def memory_growth(pid, work):
    """Calls `work`, and returns the largest growth of the process's anonymous memory in the meantime."""
    samples, finished = [private_memory_bytes(pid)], threading.Event()

    def sample():
        while not finished.wait(MEMORY_SAMPLE_S):
            samples.append(private_memory_bytes(pid))
    sampler = threading.Thread(target=sample)
    sampler.start()
    try:
        work()
    finally:
        finished.set()
        sampler.join()
    return max(samples) - samples[0]


def measure_export(options):
    table_mib = min(options.export_table_mib, options.export_mib)
    copies = options.export_mib // table_mib
    with Minio(parent=options.out) as minio, running_cluster(options, options.out / "export", aws=minio.aws) as cluster:
        path, _ = write_rows(cluster, table_mib)
        cluster.execute("CREATE DATABASE d", CREATE_ROWS, f"LOAD DATA INFILE '{path}' INTO TABLE d.t")
        cluster.checkpoint()
        cluster.stop()  # The export must not reuse memory that the load has left with the allocator.
        cluster.start()
        query = " UNION ALL ".join(["SELECT * FROM d.t"] * copies)
        growth = memory_growth(cluster.status()["instances"][0]["pid"], lambda: cluster.execute(f"{query} INTO OUTFILE S3 's3://{minio.bucket}/out'"))
        listing = minio.request("GET", f"/{minio.bucket}", {"list-type": "2", "prefix": "out"})
        require(sum(map(int, re.findall(rb"<Size>(\d+)", listing))), copies * table_mib * MIB, "exported bytes")
        return f"{growth / MIB:.0f} MiB, for {copies * table_mib} MiB (a table of {table_mib} MiB, read {copies} times)"


class Model(http.server.BaseHTTPRequestHandler):
    """Answers SageMaker's InvokeEndpoint with the sum of each line's integers. It adds no delay, and keeps connections open."""
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        lines = self.rfile.read(int(self.headers["content-length"])).splitlines()
        body = b"".join(b"%d\n" % sum(map(int, line.split(b","))) for line in lines)
        self.server.batches.append(len(lines))
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/csv\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


@contextlib.contextmanager
def running_model():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Model) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield server
        finally:
            server.shutdown()


def measure_predictions(options):
    rows = {"batched": options.predictions, "single": min(options.single_predictions, options.predictions)}
    with running_model() as model:
        aws = {"endpoint": f"http://127.0.0.1:{model.server_port}", "region": "us-east-1", "access_key": "bench", "secret_key": "bench"}
        with running_cluster(options, options.out / "predictions", aws=aws) as cluster:
            cluster.execute("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, k INT)")
            with cluster.connect() as connection, connection.cursor() as cursor:
                cursor.executemany("INSERT INTO d.t VALUES (%s, %s)", [(key, 2 * key) for key in range(options.predictions)])
            for side, size in (("batched", options.batch_size), ("single", 1)):
                cluster.execute(f"CREATE FUNCTION d.{side}(a INT, b INT) RETURNS BIGINT ALIAS AWS_SAGEMAKER_INVOKE_ENDPOINT "
                                f"ENDPOINT NAME 'model' MAX_BATCH_SIZE {size}")
            cluster.settle(SETTLE_S)

            def measure(side):
                model.batches = []
                seconds, result = timed(cluster, f"SELECT SUM(d.{side}(id, k)) FROM d.t WHERE id < {rows[side]}")
                require((result[0][0], sum(model.batches)), (3 * sum(range(rows[side])), rows[side]), "sum and number of the predictions")
                return rows[side] / seconds
            text = describe_ratios(alternating_ratios(options.rounds, measure, *rows, "rows/s"))
    scaled = f"; one call per row was measured on {rows['single']:,} rows and scaled" if rows["single"] < rows["batched"] else ""
    return f"{text}, for {rows['batched']:,} rows with MAX_BATCH_SIZE {options.batch_size}{scaled}"


# Encryption comes first, because its mount namespace must be entered before any thread has started.
SECTIONS = {"encryption": (measure_encryption, "read_write with encryption, relative to none"),
            "load": (measure_load, "LOAD DATA FROM S3, relative to a local file"),
            "export": (measure_export, "Growth of the instance's anonymous memory during INTO OUTFILE S3"),
            "predictions": (measure_predictions, "Predictions in batches, relative to one call per row")}


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--sections", type=lambda text: text.split(","), default=list(SECTIONS), help=f"a subset of {','.join(SECTIONS)}")
    parser.add_argument("--bin", type=pathlib.Path, default=pathlib.Path("build/release/bin"), help="the directory of Sixfold's programs")
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path("build/bench-services"), help="the directory of the data and the report")
    for name, default, meaning in (("rounds", 6, "the rounds of each ratio"), ("seconds", 8, "the length of a sysbench run"),
                                   ("connections", 16, "the connections of sysbench"), ("sysbench-rows", 50_000, "the rows of each of its 4 tables"),
                                   ("load-mib", 64, "the size of the loaded file"), ("export-mib", 2048, "the size of the export"),
                                   ("export-table-mib", 128, "the size of the table that the export reads repeatedly"),
                                   ("predictions", 100_000, "the rows that are predicted in batches"), ("batch-size", 10_000, "their MAX_BATCH_SIZE"),
                                   ("single-predictions", 10_000, "the rows that are predicted with one call each")):
        parser.add_argument(f"--{name}", type=int, default=default, metavar="N", help=f"{meaning} (default: {default})")
    options = parser.parse_args()
    if unknown := set(options.sections) - set(SECTIONS):
        parser.error(f"unknown section {unknown.pop()}; choose from {', '.join(SECTIONS)}")
    options.bin, options.out = options.bin.resolve(), options.out.resolve()
    return options


def main():
    options = parse_options()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))  # Unwind, so that the servers are stopped.
    options.out.mkdir(parents=True, exist_ok=True)
    lines, complete = [], True
    for name, (measure, title) in SECTIONS.items():
        if name not in options.sections:
            continue
        print(f"{name}:", flush=True)
        shutil.rmtree(options.out / name, ignore_errors=True)
        try:
            lines.append(f"{title}: {measure(options)}")
        except unittest.SkipTest as reason:
            lines.append(f"{title}: not measured, because {reason}")
            complete = False
        print(f"  {lines[-1]}", flush=True)
    (options.out / "report.txt").write_text("\n".join(lines) + "\n")
    print("\n" + "\n".join(lines))
    return 0 if complete else 1


if __name__ == "__main__":
    sys.exit(main())
