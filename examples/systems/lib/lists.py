"""Performs the list-append workload on an embedded store.

A transaction first locks its keys here, so the history must be strictly serializable at any isolation level.
"""

import json
import os
import threading
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack
from typing import Any

import simrun

Execute = Callable[[str], list[Any]]  # performs a statement, and returns its rows
Begin = Callable[[], AbstractContextManager[Execute]]

SCHEMA = "CREATE TABLE IF NOT EXISTS lists (id INTEGER PRIMARY KEY, k INTEGER, v TEXT)"
INDEX = "CREATE INDEX IF NOT EXISTS by_key ON lists (k)"
locks: dict[int, threading.Lock] = defaultdict(threading.Lock)


def apply(execute: Execute, step: list[Any]) -> None:
    function, key, element = step
    rows = execute(f"SELECT id, v FROM lists WHERE k = {key}")
    simrun.assert_(len(rows) <= 1, "a key has several rows")
    elements = json.loads(rows[0][1]) if rows else []
    if function == "r":
        step[2] = elements
        return
    value = json.dumps([*elements, element]) + " " * int(os.environ["PADDING"])
    if rows and os.environ["WRITE"] == "update":
        execute(f"UPDATE lists SET v = '{value}' WHERE id = {rows[0][0]}")
        return
    if rows:
        execute(f"DELETE FROM lists WHERE id = {rows[0][0]}")
    execute(f"INSERT INTO lists VALUES ({key * 10 + len(elements) % 3 + 1}, {key}, '{value}')")


def serve(connect: Callable[[], Begin], maintain: Callable[[], object]) -> None:
    """Calls `connect` for each client, and `maintain` every MAINTAIN_MS."""
    client = threading.local()

    def perform(request: dict[str, Any]) -> object:
        if not hasattr(client, "begin"):
            client.begin = connect()
        with ExitStack() as stack:
            for key in sorted({step[1] for step in request["txn"]}):
                stack.enter_context(locks[key])
            execute = stack.enter_context(client.begin())
            for step in request["txn"]:
                apply(execute, step)
        return request["txn"]

    threading.Thread(target=simrun.listen, args=(7001, perform), daemon=True).start()
    while True:
        time.sleep(int(os.environ["MAINTAIN_MS"]) / 1000)
        maintain()
