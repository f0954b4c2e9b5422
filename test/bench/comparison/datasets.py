"""The tables that the sections use. Their rows are generated once, as text files, and loaded with LOAD DATA."""
import collections
import dataclasses
import datetime
import multiprocessing
import pathlib
import random
import sys
import threading
from typing import Callable

from .host import in_parallel
from .peers import MySql

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "integration/differential"))
import tpch_data  # noqa: E402


@dataclasses.dataclass(frozen=True)
class Dataset:
    database: str
    generate: Callable  # generate(settings) returns the rows of each file by name.
    load: Callable  # load(server, directory, settings) creates and fills the tables from the files in the directory.


def write_files(dataset, settings, directory):
    directory.mkdir(parents=True, exist_ok=True)
    for name, rows in dataset.generate(settings).items():
        with open(directory / name, "w") as file:
            file.writelines("\t".join(map(str, row)) + "\n" for row in rows)


def load_statement(path, table):
    return f"LOAD DATA LOCAL INFILE '{path}' INTO TABLE {table}"


class Loader:
    """Generates each dataset at most once, and loads it at most once into each server. Threads can share it."""

    def __init__(self, directory, settings):
        self.directory, self.settings = directory, settings
        self.locks = collections.defaultdict(threading.Lock)
        self.generated, self.loaded = set(), set()

    def files(self, dataset):
        """Returns the directory of a dataset's files. Another process writes them, so that it does not stall our threads."""
        directory = self.directory / dataset.database
        with self.locks[dataset]:
            if dataset not in self.generated:
                writer = multiprocessing.get_context("spawn").Process(target=write_files, args=(dataset, self.settings, directory), daemon=True)
                writer.start()
                writer.join()
                if writer.exitcode != 0:
                    raise RuntimeError(f"cannot generate the rows of the database {dataset.database}")
                self.generated.add(dataset)
        return directory

    def has_loaded(self, dataset, server):
        return (dataset, server) in self.loaded

    def load(self, dataset, server):
        if not self.has_loaded(dataset, server):
            directory = self.files(dataset)
            server.create_database(dataset.database)
            dataset.load(server, directory, self.settings)
            self.loaded.add((dataset, server))


# The table of the bulk operations. A line of its file has about 70 bytes.

CARRIERS = ("air", "rail", "road", "sea")


def generate_shipments(settings):
    rng = random.Random(1)
    days = [str(datetime.date(2023, 1, 1) + datetime.timedelta(day)) for day in range(730)]
    times = [f"{minute // 60:02}:{minute % 60:02}:00" for minute in range(1440)]
    names = ["".join(rng.choices("abcdefghijklmnopqrstuvwxyz", k=rng.randint(5, 10))) for _ in range(4096)]
    bits = rng.getrandbits
    return {"shipments": ((number, bits(17), bits(19) / 100, f"{days[bits(20) % 730]} {times[bits(20) % 1440]}",
                           f"{names[bits(12)]} {names[bits(12)]} {bits(16)}", CARRIERS[bits(2)]) for number in range(1, settings.bulk_rows + 1))}


def load_shipments(server, directory, settings):
    server.execute("CREATE TABLE shipments (shipment_id BIGINT PRIMARY KEY, account_id INT, weight DECIMAL(9,2), shipped_at DATETIME, "
                   "recipient VARCHAR(64), carrier VARCHAR(12), KEY (account_id))",
                   load_statement(directory / "shipments", "shipments"), database="freight")


# The tables of sysbench's OLTP workloads. All tables of a dataset start with the same rows.

def sysbench_rows(count):
    rng = random.Random(2)
    groups = [f"{rng.randrange(10**11):011}" for _ in range(1 << 16)]
    halves = ["-".join(rng.choices(groups, k=5)) for _ in range(1 << 16)]
    bits = rng.getrandbits
    return {"sbtest": ((number, bits(40) % count + 1, f"{halves[bits(16)]}-{halves[bits(16)]}", halves[bits(16)]) for number in range(1, count + 1))}


def load_sysbench_tables(server, path, database, count):
    def load_tables(names):
        for name in names:
            server.execute(f"CREATE TABLE {name} (id INT NOT NULL AUTO_INCREMENT PRIMARY KEY, k INT NOT NULL DEFAULT 0, "
                           "c CHAR(120) NOT NULL DEFAULT '', pad CHAR(60) NOT NULL DEFAULT '')",
                           load_statement(path, name), f"CREATE INDEX k ON {name} (k)", database=database)
    names = [f"sbtest{number + 1}" for number in range(count)]
    if isinstance(server, MySql) and database == "large":
        load_tables(names[:1])
        server.copy_table(database, names[0], names[1:])
    else:
        in_parallel(load_tables, (names[::2], names[1::2]))


def generate_small(settings):
    return sysbench_rows(settings.oltp_rows)


def load_small(server, directory, settings):
    load_sysbench_tables(server, directory / "sbtest", "small", settings.oltp_tables)


def small_tables(settings):
    """Returns the arguments with which sysbench uses the small tables."""
    return {"database": "small", "tables": settings.oltp_tables, "table_size": settings.oltp_rows}


def generate_large(settings):
    return sysbench_rows(settings.large_rows)


def load_large(server, directory, settings):
    load_sysbench_tables(server, directory / "sbtest", "large", settings.large_tables)


def large_tables(settings):
    """Returns the arguments with which sysbench uses the large tables."""
    return {"database": "large", "tables": settings.large_tables, "table_size": settings.large_rows}


# The tables of TPC-H, with indexes on the foreign keys of the large ones.

TPCH_INDEXES = {"supplier": ["s_nationkey"], "customer": ["c_nationkey"], "partsupp": ["ps_suppkey"], "orders": ["o_custkey"],
                "lineitem": ["l_suppkey", "l_partkey, l_suppkey"]}


def generate_tpch(settings):
    return tpch_data.rows(settings.tpch_scale)


def load_tables(server, directory, database, tables, indexes):
    """Creates, loads, indexes and analyzes tables. `tables` gives their columns, and `indexes` their secondary keys."""
    for table, columns in tables.items():
        keys = ", ".join(f"ADD KEY ({key})" for key in indexes.get(table, ()))
        server.execute(f"CREATE TABLE {table} ({columns})", load_statement(directory / table, table),
                       *([f"ALTER TABLE {table} {keys}"] if keys else []), f"ANALYZE TABLE {table}", database=database)


def load_tpch(server, directory, settings):
    load_tables(server, directory, "tpch", tpch_data.TABLES, TPCH_INDEXES)


SHIPMENTS = Dataset("freight", generate_shipments, load_shipments)
SMALL = Dataset("small", generate_small, load_small)
LARGE = Dataset("large", generate_large, load_large)
TPCH = Dataset("tpch", generate_tpch, load_tpch)
