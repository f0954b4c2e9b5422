"""Makes PyMySQL 1.1 behave like 1.0 where the tests depend on it. Importing this module is enough."""
import pymysql

# Version 1.1 sends SET NAMES after the login. That changes the collation, counts as a statement, and fails if the password has expired.
pymysql.connections.Connection.set_character_set = lambda self, charset, collation=None: None

# Version 1.1 returns a list instead of a tuple if the statement has no result set.
_fetch_all = pymysql.cursors.Cursor.fetchall
pymysql.cursors.Cursor.fetchall = lambda self: _fetch_all(self) or ()
