"""Performs the list-append workload on an embedded store.

A transaction first locks its keys here, so the history must be strictly serializable at any isolation level.
"""

import json
import os
import socket
import threading
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack, suppress
from typing import Any

Execute = Callable[[str], list[Any]]  # performs a statement, and returns its rows
Begin = Callable[[], AbstractContextManager[Execute]]

SCHEMA = "CREATE TABLE IF NOT EXISTS lists (id INTEGER PRIMARY KEY, k INTEGER, v TEXT)"
INDEX = "CREATE INDEX IF NOT EXISTS by_key ON lists (k)"
locks: dict[int, threading.Lock] = defaultdict(threading.Lock)


class Refused(Exception):
    """The transaction has had no effect."""


def apply(execute: Execute, step: list[Any]) -> None:
    function, key, element = step
    rows = execute(f"SELECT id, v FROM lists WHERE k = {key}")
    assert len(rows) <= 1, "a key has several rows"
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


def answer(client: socket.socket, connect: Callable[[], Begin]) -> None:
    begin = connect()
    with client, suppress(OSError), client.makefile() as requests:
        while (line := requests.readline()).endswith("\n"):
            steps = json.loads(line)["txn"]
            reply = {"type": "txn_ok", "txn": steps}
            try:
                with ExitStack() as stack:
                    for key in sorted({step[1] for step in steps}):
                        stack.enter_context(locks[key])
                    execute = stack.enter_context(begin())
                    for step in steps:
                        apply(execute, step)
            except Refused as error:
                reply = {"type": "error", "code": 30, "text": str(error)}
            client.sendall(json.dumps(reply).encode() + b"\n")


def serve(connect: Callable[[], Begin], maintain: Callable[[], object]) -> None:
    """Calls `connect` for each client, and `maintain` every MAINTAIN_MS."""
    listener = socket.create_server(("127.0.0.1", 7001))

    def accept() -> None:
        while True:
            threading.Thread(target=answer, args=(listener.accept()[0], connect), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    while True:
        time.sleep(int(os.environ["MAINTAIN_MS"]) / 1000)
        maintain()
