"""Generates small TPC-H tables from a seed, with the distributions and value ranges that the queries expect.

The data differs from dbgen's, so results can be compared between servers but not with the published answers.
"""
import datetime
import random

TABLES = {
    "region": "r_regionkey INT PRIMARY KEY, r_name CHAR(25), r_comment VARCHAR(152)",
    "nation": "n_nationkey INT PRIMARY KEY, n_name CHAR(25), n_regionkey INT, n_comment VARCHAR(152)",
    "supplier": "s_suppkey INT PRIMARY KEY, s_name CHAR(25), s_address VARCHAR(40), s_nationkey INT, s_phone CHAR(15),"
                " s_acctbal DECIMAL(15,2), s_comment VARCHAR(101)",
    "part": "p_partkey INT PRIMARY KEY, p_name VARCHAR(55), p_mfgr CHAR(25), p_brand CHAR(10), p_type VARCHAR(25), p_size INT,"
            " p_container CHAR(10), p_retailprice DECIMAL(15,2), p_comment VARCHAR(23)",
    "partsupp": "ps_partkey INT, ps_suppkey INT, ps_availqty INT, ps_supplycost DECIMAL(15,2), ps_comment VARCHAR(199),"
                " PRIMARY KEY (ps_partkey, ps_suppkey)",
    "customer": "c_custkey INT PRIMARY KEY, c_name VARCHAR(25), c_address VARCHAR(40), c_nationkey INT, c_phone CHAR(15),"
                " c_acctbal DECIMAL(15,2), c_mktsegment CHAR(10), c_comment VARCHAR(117)",
    "orders": "o_orderkey INT PRIMARY KEY, o_custkey INT, o_orderstatus CHAR(1), o_totalprice DECIMAL(15,2), o_orderdate DATE,"
              " o_orderpriority CHAR(15), o_clerk CHAR(15), o_shippriority INT, o_comment VARCHAR(79)",
    "lineitem": "l_orderkey INT, l_partkey INT, l_suppkey INT, l_linenumber INT, l_quantity DECIMAL(15,2),"
                " l_extendedprice DECIMAL(15,2), l_discount DECIMAL(15,2), l_tax DECIMAL(15,2), l_returnflag CHAR(1),"
                " l_linestatus CHAR(1), l_shipdate DATE, l_commitdate DATE, l_receiptdate DATE, l_shipinstruct CHAR(25),"
                " l_shipmode CHAR(10), l_comment VARCHAR(44), PRIMARY KEY (l_orderkey, l_linenumber)",
}
NATIONS = ("ALGERIA 0,ARGENTINA 1,BRAZIL 1,CANADA 1,EGYPT 4,ETHIOPIA 0,FRANCE 3,GERMANY 3,INDIA 2,INDONESIA 2,IRAN 4,IRAQ 4,"
           "JAPAN 2,JORDAN 4,KENYA 0,MOROCCO 0,MOZAMBIQUE 0,PERU 1,CHINA 2,ROMANIA 3,SAUDI ARABIA 4,VIETNAM 2,RUSSIA 3,"
           "UNITED KINGDOM 3,UNITED STATES 1").split(",")
REGIONS = ("AFRICA", "AMERICA", "ASIA", "EUROPE", "MIDDLE EAST")
COLORS = ("almond antique azure beige black blue blush brown chocolate coral cream cyan dark forest ghost green grey indian ivory "
          "khaki lace lime linen magenta maroon navy olive orange peach pink plum puff purple red rose salmon sky snow").split()
TYPES = [f"{a} {b} {c}" for a in ("STANDARD", "SMALL", "MEDIUM", "LARGE", "ECONOMY", "PROMO")
         for b in ("ANODIZED", "BURNISHED", "PLATED", "POLISHED", "BRUSHED") for c in ("TIN", "NICKEL", "BRASS", "STEEL", "COPPER")]
CONTAINERS = [f"{a} {b}" for a in ("SM", "LG", "MED", "JUMBO", "WRAP") for b in ("CASE", "BOX", "BAG", "JAR", "PKG", "PACK", "CAN", "DRUM")]
SEGMENTS = ("AUTOMOBILE", "BUILDING", "FURNITURE", "MACHINERY", "HOUSEHOLD")
PRIORITIES = ("1-URGENT", "2-HIGH", "3-MEDIUM", "4-NOT SPECIFIED", "5-LOW")
MODES = ("REG AIR", "AIR", "RAIL", "SHIP", "TRUCK", "MAIL", "FOB")
INSTRUCTIONS = ("DELIVER IN PERSON", "COLLECT COD", "NONE", "TAKE BACK RETURN")
WORDS = "special pending unusual express requests deposits accounts packages Customer Complaints quick final ideas furiously".split()
FIRST_DAY = datetime.date(1992, 1, 1)
TODAY = datetime.date(1995, 6, 17)


def rows(scale=1.0, seed=1):
    """Returns a dictionary of the rows of each table. Scale 1 has 1,500 orders with about 6,000 line items."""
    rng = random.Random(seed)
    suppliers, parts, customers, orders = (max(4, int(n * scale)) for n in (20, 200, 150, 1500))

    def comment():
        return " ".join(rng.choice(WORDS) for _ in range(4))[:40]

    def phone(nation):
        return f"{nation + 10}-{rng.randrange(100, 1000)}-{rng.randrange(100, 1000)}-{rng.randrange(1000, 10000)}"

    def money(low, high):
        return f"{rng.randrange(low * 100, high * 100) / 100:.2f}"

    data = {"region": [(i, name, comment()) for i, name in enumerate(REGIONS)],
            "nation": [(i, text.rsplit(" ", 1)[0], int(text[-1]), comment()) for i, text in enumerate(NATIONS)]}
    data["supplier"] = [(i, f"Supplier#{i:09}", comment(), n := rng.randrange(25), phone(n), money(-999, 9999), comment())
                        for i in range(1, suppliers + 1)]
    data["part"] = [(i, " ".join(rng.sample(COLORS, 5)), f"Manufacturer#{(m := rng.randrange(1, 6))}", f"Brand#{m}{rng.randrange(1, 6)}",
                     rng.choice(TYPES), rng.randrange(1, 51), rng.choice(CONTAINERS), f"{900 + i % 1000:.2f}", "x")
                    for i in range(1, parts + 1)]
    data["partsupp"] = [(part, (part + k * (suppliers // 4)) % suppliers + 1, rng.randrange(1, 10000), money(1, 1000), comment())
                        for part in range(1, parts + 1) for k in range(4)]
    data["customer"] = [(i, f"Customer#{i:09}", comment(), n := rng.randrange(25), phone(n), money(-999, 9999), rng.choice(SEGMENTS),
                         comment()) for i in range(1, customers + 1)]
    data["orders"], data["lineitem"] = [], []
    for number in range(1, orders + 1):
        add_order(number * 4, rng, parts, suppliers, customers, data, comment)
    return data


def add_order(key, rng, parts, suppliers, customers, data, comment):
    date = FIRST_DAY + datetime.timedelta(rng.randrange(2406 - 151))
    states, total = set(), 0
    for line in range(1, rng.randrange(1, 8) + 1):
        part, quantity = rng.randrange(1, parts + 1), rng.randrange(1, 51)
        supplier = (part + rng.randrange(4) * (suppliers // 4)) % suppliers + 1
        price = quantity * (900 + part % 1000)
        ship, commit = date + datetime.timedelta(rng.randrange(1, 122)), date + datetime.timedelta(rng.randrange(30, 91))
        receipt = ship + datetime.timedelta(rng.randrange(1, 31))
        flag = rng.choice("RA") if receipt <= TODAY else "N"
        state = "O" if ship > TODAY else "F"
        states.add(state)
        total += price
        data["lineitem"].append((key, part, supplier, line, quantity, price, f"0.{rng.randrange(11):02}", f"0.{rng.randrange(9):02}", flag,
                                 state, ship, commit, receipt, rng.choice(INSTRUCTIONS), rng.choice(MODES), comment()))
    customer = rng.randrange(1, customers + 1)
    customer -= customer % 3 == 0  # A third of the customers have no orders.
    data["orders"].append((key, max(1, customer), states.pop() if len(states) == 1 else "P", total, date, rng.choice(PRIORITIES),
                           f"Clerk#{rng.randrange(1, 1000):09}", 0, comment()))


def load(connection, scale=1.0):
    """Creates and fills the tables in the connection's current database."""
    data = rows(scale)
    with connection.cursor() as cursor:
        for table, columns in TABLES.items():
            cursor.execute(f"CREATE TABLE {table} ({columns})")
            placeholders = ",".join(["%s"] * len(data[table][0]))
            for begin in range(0, len(data[table]), 1000):
                cursor.executemany(f"INSERT INTO {table} VALUES ({placeholders})", data[table][begin:begin + 1000])
    connection.commit()
