"""What each part of a hunt has cost and found, from the log that the debug build writes to SIMRUN_DEBUG_PARTS."""

import json
from collections.abc import Iterable
from typing import NamedTuple

from bench.measuring import Cost


class Share(NamedTuple):
    finds: int = 0
    runs: int = 0
    seconds: float = 0


Parts = dict[str, Share]


def add_up(many: Iterable[Parts]) -> Parts:
    total: Parts = {}
    for parts in many:
        for part, share in parts.items():
            old = total.get(part, Share())
            total[part] = Share(old.finds + share.finds, old.runs + share.runs, old.seconds + share.seconds)
    return total


def note_runs(cost: Cost, log: str) -> None:
    runs = [json.loads(line) for line in log.splitlines()]
    cost.syscalls = sum(run["syscalls"] for run in runs if run["run"] <= cost.runs)
    cost.generators = {str(run["run"]): [run["part"], *run.get("joined", [])] for run in runs if run["failed"]}


def read_parts(log: str, last_run: int, found: bool) -> Parts:
    """Counts the runs up to `last_run`, which is the find if there is one."""
    runs = [run for run in map(json.loads, log.splitlines()) if run["run"] <= last_run]
    return add_up({run["part"]: Share(int(found and run["run"] == last_run), 1, run["cpu_us"] / 1e6)} for run in runs)
