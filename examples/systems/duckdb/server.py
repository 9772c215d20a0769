"""Lists in DuckDB, which syncs every commit."""
# mypy: disable-error-code="import-not-found"

import os
from collections.abc import Iterator
from contextlib import contextmanager

import duckdb
import lists


@contextmanager
def begin() -> Iterator[lists.Execute]:
    with main.cursor() as db:  # closing it rolls back
        db.begin()
        yield lambda sql: db.execute(sql).fetchall()
        db.commit()


def checkpoint() -> None:
    try:
        main.execute("CHECKPOINT")
    except duckdb.TransactionException as error:  # other transactions are active
        print(error, flush=True)


main = duckdb.connect("data/db", config={"checkpoint_threshold": os.environ["THRESHOLD"]})
main.execute(lists.SCHEMA)
main.execute(lists.INDEX)
lists.serve(lambda: begin, checkpoint)
