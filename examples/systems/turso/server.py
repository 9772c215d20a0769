"""Lists in Turso, with a sync of every commit."""
# mypy: disable-error-code="import-not-found"

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import Any

import lists
import simrun
import turso

IS_MVCC = os.environ["JOURNAL"] == "mvcc"


def execute(db: turso.Connection, sql: str) -> list[Any]:
    try:
        return list(db.execute(sql).fetchall())
    except turso.Error as error:
        if any(word in str(error).lower() for word in ("busy", "locked", "conflict", "stale")):
            raise simrun.Refused(error) from error
        raise


def connect() -> turso.Connection:
    db = turso.connect("data/db", isolation_level=None)
    execute(db, "PRAGMA synchronous = FULL")
    execute(db, f"PRAGMA cache_size = {os.environ['CACHE_SIZE']}")
    return db


@contextmanager
def begin(db: turso.Connection) -> Iterator[lists.Execute]:
    try:
        execute(db, "BEGIN CONCURRENT" if IS_MVCC else "BEGIN")
        yield partial(execute, db)
        execute(db, "COMMIT")
    finally:
        db.rollback()


def checkpoint() -> None:
    with suppress(simrun.Refused):
        execute(main, f"PRAGMA wal_checkpoint({'TRUNCATE' if IS_MVCC else os.environ['CHECKPOINT']})")


main = connect()
execute(main, f"PRAGMA journal_mode = {os.environ['JOURNAL']}")
execute(main, lists.SCHEMA)
execute(main, lists.INDEX)
assert (result := execute(main, "PRAGMA integrity_check")) == [("ok",)], result
lists.serve(lambda: partial(begin, connect()), checkpoint)
