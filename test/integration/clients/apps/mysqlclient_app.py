"""A sample lending library application that uses mysqlclient (MySQLdb). Arguments: HOST PORT USER PASSWORD."""
import datetime
import decimal
import sys

import MySQLdb

host, port, user, password = sys.argv[1:]
db = MySQLdb.connect(host=host, port=int(port), user=user, password=password, charset="utf8mb4")
cursor = db.cursor()
cursor.execute("DROP DATABASE IF EXISTS app_mysqlclient")
cursor.execute("CREATE DATABASE app_mysqlclient CHARACTER SET utf8mb4")
db.select_db("app_mysqlclient")
cursor.execute("CREATE TABLE loan (id INT AUTO_INCREMENT PRIMARY KEY, reader VARCHAR(30) UNIQUE, fee DECIMAL(8,2), due DATE, scan BLOB)")
rows = [("Ann 📚", decimal.Decimal("1.25"), datetime.date(2024, 2, 29), b"\x00\xff'"), ("Bo", None, None, None)]
assert cursor.executemany("INSERT INTO loan (reader, fee, due, scan) VALUES (%s, %s, %s, %s)", rows) == 2
db.commit()
cursor.execute("SELECT reader, fee, due, scan FROM loan ORDER BY id")
assert list(cursor.fetchall()) == rows
cursor.execute("DELETE FROM loan")
db.rollback()
try:
    cursor.execute("INSERT INTO loan (reader) VALUES ('Bo')")
    raise AssertionError("a duplicate reader was accepted")
except MySQLdb.IntegrityError as error:
    assert error.args[0] == 1062
cursor.execute("SELECT COUNT(*) FROM loan")
assert cursor.fetchone() == (2,)
cursor.execute("DROP DATABASE app_mysqlclient")
print("ok")
