"""The workloads log, watch and lock in memory, on port 7001. A log keeps five messages."""

import collections
import threading
import time

import simrun

mutex = threading.Lock()
logs, committed, locks = collections.defaultdict(list), {}, {}
changes = []


def perform_lock(request):
    owner, until = locks.get(request["key"], (None, 0))
    if time.monotonic() >= until:
        owner = None
    if request["type"] == "release":
        return locks.pop(request["key"]) if owner == request["owner"] else None
    if owner != (None if request["type"] == "acquire" else request["owner"]):
        return False if request["type"] == "acquire" else 0  # as a script in Redis would
    locks[request["key"]] = (request["owner"], time.monotonic() + request["ttl_ms"] / 1000)
    return True


def perform(request):
    kind = request["type"]
    with mutex:
        if kind == "send":
            logs[request["key"]].append(request["msg"])
            return len(logs[request["key"]]) - 1
        if kind == "poll":
            ((key, offset),) = request["offsets"].items()
            first = max(len(logs[key]) - 5, 0)
            return simrun.Trimmed({key: list(enumerate(logs[key]))[max(offset, first) :]}, {key: first})
        if kind == "commit_offsets":
            return committed.update(request["offsets"])
        if kind == "list_committed_offsets":
            return {key: committed[key] for key in request["keys"] if key in committed}
        if kind == "put":
            changes.append([len(changes) + 1, request["key"], request["value"]])
            return len(changes)
        if kind == "watch":
            return changes[request["revision"] - 1 :]
        if "owner" in request:
            return perform_lock(request)
    raise NotImplementedError


simrun.listen(7001, perform)
