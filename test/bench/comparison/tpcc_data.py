"""The tables of the TPC-C-style workload, their initial rows, and the consistency conditions of the specification.

The addresses are single columns. Otherwise the tables follow clauses 1.3 and 4.3 of TPC-C 5.11.
"""
import collections
import random

from .datasets import Dataset, load_tables

TABLES = {
    "warehouse": "w_id INT PRIMARY KEY, w_name VARCHAR(10), w_address VARCHAR(71), w_tax DECIMAL(4,4), w_ytd DECIMAL(14,2)",
    "district": "d_w_id INT, d_id INT, d_name VARCHAR(10), d_address VARCHAR(71), d_tax DECIMAL(4,4), d_ytd DECIMAL(14,2), d_next_o_id INT,"
                " PRIMARY KEY (d_w_id, d_id)",
    "customer": "c_w_id INT, c_d_id INT, c_id INT, c_first VARCHAR(16), c_last VARCHAR(16), c_address VARCHAR(71), c_phone CHAR(16),"
                " c_since DATETIME, c_credit CHAR(2), c_credit_lim DECIMAL(12,2), c_discount DECIMAL(4,4), c_balance DECIMAL(14,2),"
                " c_ytd_payment DECIMAL(14,2), c_payment_cnt INT, c_delivery_cnt INT, c_data VARCHAR(500), PRIMARY KEY (c_w_id, c_d_id, c_id)",
    "history": "h_id BIGINT AUTO_INCREMENT PRIMARY KEY, h_c_w_id INT, h_c_d_id INT, h_c_id INT, h_w_id INT, h_d_id INT, h_date DATETIME,"
               " h_amount DECIMAL(6,2), h_data VARCHAR(24)",
    "orders": "o_w_id INT, o_d_id INT, o_id INT, o_c_id INT, o_entry_d DATETIME, o_carrier_id INT, o_ol_cnt INT, o_all_local INT,"
              " PRIMARY KEY (o_w_id, o_d_id, o_id)",
    "new_order": "no_w_id INT, no_d_id INT, no_o_id INT, PRIMARY KEY (no_w_id, no_d_id, no_o_id)",
    "order_line": "ol_w_id INT, ol_d_id INT, ol_o_id INT, ol_number INT, ol_i_id INT, ol_supply_w_id INT, ol_delivery_d DATETIME,"
                  " ol_quantity INT, ol_amount DECIMAL(6,2), ol_dist_info CHAR(24), PRIMARY KEY (ol_w_id, ol_d_id, ol_o_id, ol_number)",
    "item": "i_id INT PRIMARY KEY, i_im_id INT, i_name VARCHAR(24), i_price DECIMAL(5,2), i_data VARCHAR(50)",
    "stock": "s_w_id INT, s_i_id INT, s_quantity INT, " + "".join(f"s_dist_{number:02} CHAR(24), " for number in range(1, 11))
             + "s_ytd INT, s_order_cnt INT, s_remote_cnt INT, s_data VARCHAR(50), PRIMARY KEY (s_w_id, s_i_id)",
}
INDEXES = {"customer": ["c_w_id, c_d_id, c_last, c_first"], "orders": ["o_w_id, o_d_id, o_c_id, o_id"]}
SYLLABLES = ("BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING")
DISTRICTS = 10
DATE, NULL = "2024-01-01 00:00:00", r"\N"

# Each entry is the part after FROM of a query that finds the violations of a condition of clause 3.3.2.
# Condition 10 is checked in the form that it takes if 12 holds. Condition 11 holds only before the first delivery.
VIOLATIONS = {
    1: "warehouse WHERE NOT w_ytd <=> (SELECT SUM(d_ytd) FROM district WHERE d_w_id = w_id)",
    2: "district WHERE NOT d_next_o_id - 1 <=> (SELECT MAX(o_id) FROM orders WHERE o_w_id = d_w_id AND o_d_id = d_id)"
       " OR d_next_o_id - 1 <> (SELECT MAX(no_o_id) FROM new_order WHERE no_w_id = d_w_id AND no_d_id = d_id)",
    3: "(SELECT MAX(no_o_id) - MIN(no_o_id) + 1 - COUNT(*) AS gaps FROM new_order GROUP BY no_w_id, no_d_id) AS queues WHERE gaps <> 0",
    4: "district WHERE NOT (SELECT SUM(o_ol_cnt) FROM orders WHERE o_w_id = d_w_id AND o_d_id = d_id)"
       " <=> (SELECT COUNT(*) FROM order_line WHERE ol_w_id = d_w_id AND ol_d_id = d_id)",
    5: "orders LEFT JOIN new_order ON no_w_id = o_w_id AND no_d_id = o_d_id AND no_o_id = o_id WHERE (o_carrier_id IS NULL) = (no_o_id IS NULL)",
    6: "orders WHERE o_ol_cnt <> (SELECT COUNT(*) FROM order_line WHERE ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id)",
    7: "orders JOIN order_line ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id WHERE (o_carrier_id IS NULL) <> (ol_delivery_d IS NULL)",
    8: "warehouse JOIN (SELECT h_w_id, SUM(h_amount) AS paid FROM history GROUP BY h_w_id) AS payments ON h_w_id = w_id WHERE w_ytd <> paid",
    9: "district JOIN (SELECT h_w_id, h_d_id, SUM(h_amount) AS paid FROM history GROUP BY h_w_id, h_d_id) AS payments"
       " ON h_w_id = d_w_id AND h_d_id = d_id WHERE d_ytd <> paid",
    10: "(SELECT h_c_w_id, h_c_d_id, h_c_id, SUM(h_amount) AS paid FROM history GROUP BY h_c_w_id, h_c_d_id, h_c_id) AS payments"
        " STRAIGHT_JOIN customer ON c_w_id = h_c_w_id AND c_d_id = h_c_d_id AND c_id = h_c_id WHERE c_ytd_payment <> paid",
    12: "(SELECT o_w_id, o_d_id, o_c_id, SUM(IF(ol_delivery_d IS NULL, 0, ol_amount)) AS delivered FROM orders JOIN order_line"
        " ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id GROUP BY o_w_id, o_d_id, o_c_id) AS totals STRAIGHT_JOIN customer"
        " ON c_w_id = o_w_id AND c_d_id = o_d_id AND c_id = o_c_id WHERE c_balance + c_ytd_payment <> delivered",
}


def sizes(settings):
    """Returns the numbers of warehouses, of items and of customers in a district, as options of lua/tpcc.lua."""
    return {"warehouses": settings.tpcc_warehouses, "items": round(100_000 * settings.tpcc_scale), "customers": round(3000 * settings.tpcc_scale)}


class Population:
    """Generates the initial rows. Three customers of a district share each last name."""

    def __init__(self, warehouses, items, customers):
        self.items, self.customers = items, customers
        self.random = random.Random(3)
        self.letters = "".join(self.random.choices("abcdefghijklmnopqrstuvwxyz", k=70_000))
        self.rows = collections.defaultdict(list)
        for item in range(1, items + 1):
            self.rows["item"].append((item, self.random.randint(1, 10_000), self.text(19), self.random.randint(100, 10_000) / 100, self.text(38)))
        for warehouse in range(1, warehouses + 1):
            self.add_warehouse(warehouse)

    def text(self, length):
        start = self.random.getrandbits(16)
        return self.letters[start:start + length]

    def rate(self, highest):
        return f"0.{self.random.randint(0, highest):04}"

    def add_warehouse(self, warehouse):
        self.rows["warehouse"].append((warehouse, self.text(8), self.text(56), self.rate(2000), 10 * self.customers * DISTRICTS))
        for item in range(1, self.items + 1):
            self.rows["stock"].append((warehouse, item, self.random.randint(10, 100), *(self.text(24) for _ in range(DISTRICTS)), 0, 0, 0, self.text(38)))
        for district in range(1, DISTRICTS + 1):
            self.rows["district"].append((warehouse, district, self.text(8), self.text(56), self.rate(2000), 10 * self.customers, self.customers + 1))
            for number, buyer in enumerate(self.random.sample(range(1, self.customers + 1), self.customers), 1):
                self.add_customer(warehouse, district, number)
                self.add_order((warehouse, district, number), buyer, is_delivered=number <= 0.7 * self.customers)

    def add_customer(self, warehouse, district, customer):
        last_name = "".join(SYLLABLES[int(digit)] for digit in f"{customer % min(1000, self.customers // 3):03}")
        credit = "BC" if self.random.random() < 0.1 else "GC"
        self.rows["customer"].append((warehouse, district, customer, self.text(12), last_name, self.text(56), self.text(16), DATE, credit,
                                      50_000, self.rate(5000), -10, 10, 1, 0, self.text(self.random.randint(300, 500))))
        self.rows["history"].append((len(self.rows["history"]) + 1, warehouse, district, customer, warehouse, district, DATE, 10, self.text(18)))

    def add_order(self, key, customer, is_delivered):
        lines = self.random.randint(5, 15)
        self.rows["orders"].append((*key, customer, DATE, self.random.randint(1, 10) if is_delivered else NULL, lines, 1))
        if not is_delivered:
            self.rows["new_order"].append(key)
        for line in range(1, lines + 1):
            date, amount = (DATE, 0) if is_delivered else (NULL, self.random.randint(1, 999_999) / 100)
            self.rows["order_line"].append((*key, line, self.random.randint(1, self.items), key[0], date, 5, amount, self.text(24)))


def generate(settings):
    return Population(**sizes(settings)).rows


def load(server, directory, settings):
    load_tables(server, directory, "tpcc", TABLES, INDEXES)


TPCC = Dataset("tpcc", generate, load)
