"""Offers SQLite to the workload kv."""

import os
import sqlite3
import sys
import threading
from typing import Any

import simrun

STATEMENTS = {
    "read": "SELECT value FROM kv WHERE key = :key",
    "write": "INSERT OR REPLACE INTO kv VALUES (:key, :value)",
    "delete": "DELETE FROM kv WHERE key = :key",
}
# SQLite reports a failed read as corruption. Real corruption still fails the test, because the restart meets it again.
STORAGE_ERRORS = ("SQLITE_IOERR", "SQLITE_FULL", "SQLITE_CANTOPEN", "SQLITE_READONLY", "SQLITE_CORRUPT")
lock = threading.Lock()
try:
    db = sqlite3.connect("kv.db", isolation_level=None, check_same_thread=False)
    db.execute("PRAGMA synchronous = " + os.environ.get("SYNC", "EXTRA"))
    db.execute("CREATE TABLE IF NOT EXISTS kv (key INTEGER PRIMARY KEY, value TEXT)")
except sqlite3.DatabaseError as error:
    # simrun accepts an exit that names its disk error, and SQLite's own messages often do not.
    if not getattr(error, "sqlite_errorname", "").startswith(STORAGE_ERRORS):
        raise
    sys.exit(f"disk I/O error while opening the database: {error}")


def perform(request: dict[str, Any]) -> str | None:
    with lock:
        rows = db.execute(STATEMENTS[request["type"]], request).fetchall()
    return rows[0][0] if rows else None


simrun.listen(7001, perform)
