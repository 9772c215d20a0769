"""A client program of the workloads log and watch, whose processes share a file. Its argument selects a habit.

blocks   from its third second on, a process never answers a poll or watch
deaf     from then on, every process but the first gets nothing new
exits    from then on, a process exits instead of answering one
renews   from then on, the second process answers that it has dropped its connections
late     a process needs ten seconds for its first one after that second
lags     every other poll or watch returns nothing
slow     a poll takes 200 ms
"""

import fcntl
import itertools
import json
import os
import sys
import time

HABIT = sys.argv[1]
BORN = time.monotonic()
reads, late_reads = itertools.count(), itertools.count()


def is_silent() -> bool:
    """Waits as the habit demands, and returns whether the next poll or watch gets nothing."""
    is_old, number = time.monotonic() - BORN > 2, next(reads)
    if HABIT == "exits" and is_old:
        sys.exit(1)
    if HABIT == "blocks" and is_old:
        time.sleep(1e6)
    if HABIT == "late" and is_old and not next(late_reads):
        time.sleep(10)
    if HABIT == "slow":
        time.sleep(0.2)
    if HABIT == "deaf":
        return is_old and os.environ["SIMRUN_PROCESS"] != "0"
    if HABIT == "renews":
        return is_old and os.environ["SIMRUN_PROCESS"] == "1"
    return HABIT == "lags" and number % 2 == 1


def perform(request: dict) -> dict:
    kind = request["type"]
    if kind not in ("put", "send", "watch", "poll"):
        return {"type": "error", "code": 10}
    if HABIT == "renews" and kind in ("watch", "poll") and is_silent():
        return {"type": "error", "code": 13, "renewed": True}
    most = 0 if kind in ("watch", "poll") and is_silent() else 1
    with open("changes", "a+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        rows = json.loads("[" + ",".join(file) + "]")
        if kind in ("put", "send"):
            print(json.dumps([len(rows) + 1, request["key"], request.get("value", request.get("msg"))]), file=file)
            return {"revision": len(rows) + 1, "offset": len(rows) + 1}
    if kind == "watch":
        return {"events": rows[request["revision"] - 1 :][: 8 * most]}
    ((key, first),) = request["offsets"].items()
    return {"msgs": {key: [[row[0], row[2]] for row in rows if row[1] == key and row[0] >= first][:most]}}


for request in map(json.loads, sys.stdin):
    print(json.dumps({"type": request["type"] + "_ok"} | perform(request)), flush=True)
