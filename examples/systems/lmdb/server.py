"""Offers LMDB to the workload kv. It syncs every commit."""
# mypy: disable-error-code="import-not-found"

import os
from typing import Any

import lmdb
import simrun


def perform(request: dict[str, Any]) -> object:
    key = b"%d" % request["key"]
    with db.begin(write=request["type"] != "read") as txn:
        if request["type"] == "read":
            return txn.get(key)
        if request["type"] == "write":
            txn.put(key, request["value"].encode())
        else:
            txn.delete(key)
    return None


db = lmdb.open("data", map_size=1 << 28, lib_version=int(os.environ["MAJOR"]))
simrun.listen(7001, perform)
