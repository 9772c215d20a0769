#!/usr/bin/env python3
"""Simulates a hunt with many jobs from the CPU times of two real hunts with one job.

The first hunt shrinks nothing, and gives the cost of each run and the command's own time. The second ends with an
explained find, and gives the cost of explaining. bench/README.md lists the assumptions.
"""

import argparse
import heapq
import itertools
import json
import math
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

HUNT_S = 600
EXPLAINING_PARTS = 4  # budget_explaining_jobs() in search/hunt/budget.c


@dataclass
class Hunt:
    costs: list[float]  # of the runs; all times are CPU seconds
    seeds: list[int]
    failed: bool
    command: float
    children: float


@dataclass
class Model:
    costs: list[float]
    seeds: list[int]
    serial: float  # the command's time for each run
    startup: float
    failing_run: int  # from 1; 0: none
    explaining: float


def measure(simrun: str, arguments: list[str]) -> Hunt:
    with tempfile.NamedTemporaryFile("r") as report, tempfile.TemporaryFile("w+") as output:
        command = [simrun, "hunt", "-j", "1", "-json", report.name, *arguments]
        with subprocess.Popen(command, stdout=output, stderr=output) as process:
            # Only the zombie tells the command's time from that of its children (proc(5), fields 14 to 17).
            os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
            fields = Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()
        runs = [run for run in map(json.loads, report) if "cpu_us" in run]
        if process.returncode not in (0, 1) or not runs[1:]:
            output.seek(0)
            sys.exit(f"{output.read()}scaling.py: the hunt must make several runs, and end with status 0 or 1")
    times = [int(field) / os.sysconf("SC_CLK_TCK") for field in fields[11:15]]
    costs = [sum(run["cpu_us"].values()) / 1e6 for run in runs]
    return Hunt(costs, [run["seed"] for run in runs], process.returncode == 1, sum(times[:2]), sum(times[2:]))


def make_model(simrun: str, arguments: list[str]) -> Model:
    search = measure(simrun, ["-shrink", "0", *arguments])
    # Runs do not report their teardown, nor the confirmation of a failure.
    costs = [cost * max(search.children / sum(search.costs), 1) for cost in search.costs]
    startup = max(costs[0] - statistics.quantiles(costs, n=4)[0], 0)
    model = Model(costs, search.seeds, search.command / len(costs), startup, 0, 0)
    if search.failed:
        find = measure(simrun, ["-until-fail", *arguments])
        model.failing_run = len(find.costs)
        model.explaining = max(find.command + find.children - sum(find.costs), 0)
    return model


def ends(model: Model, jobs: int, own_starts: bool) -> Iterator[float]:
    """Yields the time at which each run ends, in the order of their starts. The measured runs repeat for ever."""
    command = model.costs[0] + jobs * model.serial
    lanes = [(command, lane) for lane in range(jobs)]
    holders = {(0, model.seeds[0]): set(range(jobs))}
    yield command
    for cycle in itertools.count():
        for number, (cost, seed) in enumerate(zip(model.costs[1:], model.seeds[1:], strict=True), 2):
            free, lane = heapq.heappop(lanes)
            command = max(command, free) + model.serial
            holding = holders.setdefault((0 if seed == model.seeds[0] else cycle, seed), {lane})
            end = command + cost + (0 if own_starts or lane in holding else model.startup)
            holding.add(lane)
            taken = [(end, lane)]
            if (cycle, number) == (0, model.failing_run):
                taken += [heapq.heappop(lanes) for _ in range(math.ceil(jobs / EXPLAINING_PARTS) - 1)]
                end += model.explaining
            for free, lane in taken:
                heapq.heappush(lanes, (max(free, end), lane))
            yield end


def runs_in_time(model: Model, jobs: int, own_starts: bool) -> int:
    late = done = 0
    for end in ends(model, jobs, own_starts):
        done += end <= HUNT_S
        late += end > HUNT_S
        if late == jobs:
            break
    return max(done, 1)


def speed_up(model: Model, jobs: int, own_starts: bool, runs: int) -> str:
    if not runs:
        return "no find"
    one, many = (max(itertools.islice(ends(model, n, own_starts), runs)) for n in (1, jobs))
    return f"{one / many:.1f}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--simrun", default=str(Path(__file__).resolve().parent.parent / "simrun"))
    parser.add_argument("--runs", type=int, default=40, help="to measure")
    parser.add_argument("arguments", nargs="+", help="of the hunt, after --")
    options = parser.parse_args()
    model = make_model(options.simrun, ["-runs", str(options.runs), *options.arguments])
    alone = runs_in_time(model, 1, True)
    print(f"a run {statistics.mean(model.costs):.3f} s, the command {model.serial * 1000:.1f} ms a run,", end=" ")
    print(f"start-up {model.startup:.2f} s, first failing run {model.failing_run}, explaining {model.explaining:.1f} s")
    print("\n| Jobs | Starts | Runs in ten minutes | One job's ten minutes | To a find |\n|---|---|---|---|---|")
    for jobs, own in itertools.product((2, 8, 32), (True, False)):
        print(
            f"| {jobs} | {'own' if own else 'repeated'} | {runs_in_time(model, jobs, own) / alone:.1f}",
            f"| {speed_up(model, jobs, own, alone)} | {speed_up(model, jobs, own, model.failing_run)} |",
        )


if __name__ == "__main__":
    main()
