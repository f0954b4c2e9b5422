"""The tables of a help desk, whose data is skewed, and queries in the forms that applications and their frameworks use."""
import datetime
import json
import random

from .datasets import Dataset, load_tables

TICKETS, PEOPLE = 60_000, 10_000
TABLES = {
    "people": "id INT PRIMARY KEY, email VARCHAR(60) NOT NULL, team INT, settings JSON",
    "tickets": "id INT PRIMARY KEY, tenant INT NOT NULL, state VARCHAR(10) NOT NULL, priority INT NOT NULL, author INT NOT NULL, "
               "owner INT NOT NULL, opened DATETIME NOT NULL, subject VARCHAR(80) NOT NULL",
    "fields": "ticket INT, name VARCHAR(20), value VARCHAR(40), PRIMARY KEY (ticket, name)",
}
INDEXES = {
    "people": ["email", "team", "(CAST(settings->>'$.badge' AS CHAR(20)) COLLATE utf8mb4_bin)"],
    "tickets": ["tenant", "state", "author", "owner", "priority, opened"],
    "fields": ["name, value"],
}
VIEWS = {
    "profiles": "SELECT id, SUBSTRING_INDEX(email, '@', 1) AS login, 1 AS known FROM people",
    "workloads": "SELECT owner, COUNT(*) AS tickets, MAX(opened) AS newest FROM tickets GROUP BY owner",
}
QUERIES = {
    "Page of a list": "SELECT t.id, subject, email FROM tickets t JOIN people p ON p.id = author WHERE tenant = 0 ORDER BY t.id DESC LIMIT 20",
    "Next page by key": "SELECT id, subject FROM tickets WHERE priority > 2 OR priority = 2 AND (opened > '2024-01-20' OR opened = '2024-01-20' "
                        "AND id > 7) ORDER BY priority, opened, id LIMIT 20",
    "Rare state in the largest tenant": "SELECT COUNT(subject) FROM tickets WHERE tenant = 0 AND state = 'open'",
    "Frequent state in a small tenant": "SELECT COUNT(subject) FROM tickets WHERE tenant = 17 AND state = 'closed'",
    "Join of text with a number": "SELECT email FROM fields f LEFT JOIN people p ON p.id = f.value WHERE f.ticket IN (30, 60) AND name = 'watcher'",
    "Two custom fields": "SELECT a.ticket FROM fields a JOIN fields b USING (ticket) WHERE a.name = 'source' AND a.value = 'mail' "
                         "AND b.name = 'watcher' AND b.value IN ('77', '78', '79')",
    "Case-sensitive lookup": "SELECT id FROM people WHERE email = 'user77@example.org' COLLATE utf8mb4_bin",
    "Null-safe join": "SELECT COUNT(*) FROM people a JOIN people b ON b.team <=> a.team WHERE a.id < 5",
    "OR of two columns": "SELECT id, subject FROM tickets WHERE author = 77 OR owner = 77",
    "OR in a join": "SELECT p.id, COUNT(*) FROM people p JOIN tickets t ON author = p.id OR owner = p.id WHERE team = 9 GROUP BY p.id",
    "Second column of an index": "SELECT COUNT(*) FROM tickets WHERE opened BETWEEN '2024-01-20' AND '2024-01-20 01:00'",
    "Newest row of each group": "SELECT priority, MAX(opened) FROM tickets WHERE opened < '2024-02-01' GROUP BY priority",
    "JSON member": "SELECT id FROM people WHERE settings->>'$.badge' = 'B77'",
    "View with computed columns": "SELECT t.id, login, known FROM tickets t LEFT JOIN profiles p ON p.id = author WHERE owner = 77",
    "View with groups": "SELECT id, tickets, newest FROM people LEFT JOIN workloads ON owner = id WHERE team = 9",
    "Rows without a partner": "SELECT COUNT(*) FROM people p WHERE team < 50 AND NOT EXISTS (SELECT 1 FROM tickets WHERE owner = p.id)",
    "Report by day": "SELECT DATE(opened), COUNT(*), SUM(state = 'open') FROM tickets GROUP BY 1",
    "Columns of a table": "SELECT column_name FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name IN ('people', 'fields')",
}


def generate(settings):
    chance, start = random.Random(1), datetime.datetime(2024, 1, 1)
    return {
        "people": [(n, f"user{n}@example.org", n // 5, json.dumps({"badge": f"B{n}"})) for n in range(PEOPLE)],
        "tickets": [(n, 0 if chance.random() < 0.8 else chance.randrange(200), "open" if chance.random() < 0.002 else "closed", chance.randrange(5),
                     chance.randrange(PEOPLE), chance.randrange(PEOPLE), start + datetime.timedelta(minutes=n), f"Question {n}") for n in range(TICKETS)],
        "fields": [(n, name, value) for n in range(0, TICKETS, 2)
                   for name, value in (("source", chance.choice(["mail", "web"])), ("watcher", chance.randrange(PEOPLE)))],
    }


def load(server, directory, settings):
    load_tables(server, directory, DATASET.database, TABLES, INDEXES)
    server.execute(*(f"CREATE VIEW {name} AS {sql}" for name, sql in VIEWS.items()), database=DATASET.database)


DATASET = Dataset("help_desk", generate, load)
