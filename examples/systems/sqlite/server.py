"""Lists in SQLite, with `synchronous = EXTRA` and a connection for each client."""
# mypy: disable-error-code="import-not-found"

import os
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial

import lists


def connect() -> sqlite3.Connection:
    db = sqlite3.connect("data/db", isolation_level=None, timeout=3600)
    db.execute("PRAGMA synchronous = EXTRA")
    db.execute("PRAGMA cache_size = 10")
    db.execute("PRAGMA wal_autocheckpoint = 20")
    db.execute(f"PRAGMA journal_mode = {os.environ['JOURNAL']}")
    return db


@contextmanager
def begin(db: sqlite3.Connection) -> Iterator[lists.Execute]:
    with db:
        db.execute("BEGIN IMMEDIATE")
        yield lambda sql: db.execute(sql).fetchall()


print("SQLite", sqlite3.sqlite_version, flush=True)
main = connect()
main.execute(lists.SCHEMA)
main.execute(lists.INDEX)
assert (result := main.execute("PRAGMA integrity_check").fetchall()) == [("ok",)], result
lists.serve(lambda: partial(begin, connect()), lambda: main.executescript("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)"))
