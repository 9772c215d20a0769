"""Offers a store to the workload in test.sh. Replace SQLite by your own store.

The SDKs for Go and C have the same listener; docs/guides/embedded-stores.md describes them.
"""

import os
import sqlite3
import threading
from typing import Any

import simrun

STATEMENTS = {
    "read": "SELECT value FROM kv WHERE key = :key",
    "write": "INSERT OR REPLACE INTO kv VALUES (:key, :value)",
    "delete": "DELETE FROM kv WHERE key = :key",
}

# 1. Open the store. This code also runs after each crash.
lock = threading.Lock()
db = sqlite3.connect("kv.db", isolation_level=None, check_same_thread=False)
db.execute("PRAGMA synchronous = EXTRA")
db.execute("CREATE TABLE IF NOT EXISTS kv (key INTEGER PRIMARY KEY, value TEXT)")
# SQLite commits by removing its journal. If it crashed before it synced that removal, reads would see a commit that a
# power loss can still undo. Remove this line for your own store, so that a hunt tests that store's recovery.
os.fsync(os.open(".", os.O_RDONLY))


# 2. Perform one request. Return from a write or a delete only when the change is durable.
def perform(request: dict[str, Any]) -> str | None:
    with lock:  # each connection has a thread; a lock that the store does not need would hide its races
        rows = db.execute(STATEMENTS[request["type"]], request).fetchall()
    return rows[0][0] if rows else None


simrun.listen(7001, perform)
