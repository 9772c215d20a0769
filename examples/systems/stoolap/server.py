"""Lists in Stoolap, with a sync of every write."""
# mypy: disable-error-code="import-not-found"

import os
from collections.abc import Iterator
from contextlib import contextmanager

import lists
from stoolap import Database

OPTIONS = ("checkpoint_interval", "compact_threshold", "wal_max_size", "compression")


@contextmanager
def begin() -> Iterator[lists.Execute]:
    with db.begin() as txn:
        yield lambda sql: txn.query_raw(sql)["rows"] if sql.startswith("SELECT") else [txn.execute(sql)]


options = "&".join(f"{name}={os.environ[name.upper()]}" for name in OPTIONS)
db = Database.open(f"file://{os.getcwd()}/data?sync_mode=full&{options}")
db.exec(lists.SCHEMA)
if os.environ["INDEX"] == "on":
    db.exec(lists.INDEX)
lists.serve(lambda: begin, lambda: db.exec("PRAGMA checkpoint"))
