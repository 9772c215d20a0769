"""Connects `simrun workload register` to a target. Plain Python, no library.

    workload.py TARGET bootstrap    does the target's set-up
    workload.py TARGET              a client of the server whose number, from 0, is in SIMRUN_TARGET

A target is a module of targets/ with

    bootstrap()            what is done once, before the load; raises until it has worked
    Client(number)         a connection to that server; raises when there is none. Its methods:
    .get(key)              the value, "" when there is none
    .put(key, value)
    .close()

The exception Refused says that the operation had no effect. After any other, its outcome is unknown.
"""

import importlib
import os
import sys
import time
from typing import Any

here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [f"{here}/targets", f"{here}/../../sdk/python/src"]
simrun = importlib.import_module("simrun")
Refused = importlib.import_module("refused").Refused
target = importlib.import_module(sys.argv[1])
connection = None


def perform(server: str, request: dict[str, Any]) -> object:
    global connection
    try:
        connection = connection or target.Client(int(server))
    except OSError as error:
        raise simrun.Refused(error) from error
    try:
        if request["type"] == "read":
            return connection.get(f"k{request['key']}") or None
        return connection.put(f"k{request['key']}", str(request["value"]))
    except Refused as error:
        raise simrun.Refused(error) from error


def bootstrap() -> None:
    for _ in range(300):
        try:
            target.bootstrap()
            return
        except OSError:
            time.sleep(0.2)
    sys.exit(f"{sys.argv[1]} did not start")


if sys.argv[2:] == ["bootstrap"]:
    bootstrap()
else:
    simrun.serve(perform, fork=True)
