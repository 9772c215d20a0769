"""Offers a store to the workload in test.sh. Replace SQLite by your own store.

The SDKs for Go and C have the same listener; docs/guides/embedded-stores.md describes them.
"""

import os
import sqlite3
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import simrun

STATEMENTS = {
    "read": "SELECT value FROM kv WHERE key = :key",
    "write": "INSERT OR REPLACE INTO kv VALUES (:key, :value)",
    "delete": "DELETE FROM kv WHERE key = :key",
}
# SQLite reports a failed read as corruption. Real corruption still fails the test, because the restart meets it again.
STORAGE_ERRORS = ("SQLITE_IOERR", "SQLITE_FULL", "SQLITE_CANTOPEN", "SQLITE_READONLY", "SQLITE_CORRUPT")


# After a disk error, simrun lets a server exit, restarts it and checks its data. An uncaught exception would be
# reported as a bug unless it names the injected error, and SQLite's "attempt to write a readonly database" does not.
# SQLite says that after it has failed to open the file for writing.
@contextmanager
def stop_on_storage_error() -> Iterator[None]:
    try:
        yield
    except sqlite3.DatabaseError as error:
        if not getattr(error, "sqlite_errorname", "").startswith(STORAGE_ERRORS):
            raise
        print(f"stopping after a disk I/O error: {error}", file=sys.stderr, flush=True)
        os._exit(1)  # sys.exit() would end only the calling thread


# 1. Open the store. This code also runs after each crash.
lock = threading.Lock()
with stop_on_storage_error():
    db = sqlite3.connect("kv.db", isolation_level=None, check_same_thread=False)
    db.execute("PRAGMA synchronous = EXTRA")
    db.execute("CREATE TABLE IF NOT EXISTS kv (key INTEGER PRIMARY KEY, value TEXT)")
# SQLite commits by removing its journal. If it crashed before it synced that removal, reads would see a commit that a
# power loss can still undo. Remove this line for your own store, so that a hunt tests that store's recovery.
os.fsync(os.open(".", os.O_RDONLY))


# 2. Perform one request. Return from a write or a delete only when the change is durable.
def perform(request: dict[str, Any]) -> str | None:
    # Each connection has a thread. A lock that the store does not need would hide its races.
    with lock, stop_on_storage_error():
        rows = db.execute(STATEMENTS[request["type"]], request).fetchall()
    return rows[0][0] if rows else None


simrun.listen(7001, perform)
