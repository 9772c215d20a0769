#!/usr/bin/env python3
"""Fits run/result/prices.def to the CPU time of the runs of short hunts, and prints the prices with their error.

The hunts' runs are stored, so a second call makes only the missing hunts. See README.md.
"""

import argparse
import math
import shlex
import sys
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from statistics import median

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.building import Skipped  # noqa: E402
from bench.measuring import CannotMeasure, Cause, Json, machine, read_json  # noqa: E402
from bench.prices import PRICES, price  # noqa: E402
from bench.scoreboard import rows as board  # noqa: E402
from bench.scoreboard.run import METERED, Contender, measure, read_contender, save  # noqa: E402
from bench.scoreboard.scores import markdown  # noqa: E402

# The rows of the fit, with the seconds of each hunt. They differ in language, and in the number of their processes.
CAPS = {
    "check_act": 3,
    "sqlite-journal": 8,
    "redis-lease-clock": 8,
    "nginx-repeated-post": 8,
    "raftlet-leader-ack": 10,
    "lsm-interrupted-recovery": 8,
    "unqlite": 8,
    "nutsdb": 8,
    "etcd-serializable": 15,
    "etcd-defrag-full": 15,
}
ROUNDS = 300


def fit(hunts: list[list[Json]]) -> dict[str, float]:
    """Returns the prices under which the runs' CPU times are likeliest, if their variance grows with their mean.

    That is a Poisson regression with the identity link, solved by multiplicative updates, so no price is negative.
    Each hunt has the same weight.
    """
    runs = [(run, weight) for hunt in hunts for weight in [1 / sum(run["cpu_us"] for run in hunt)] for run in hunt]
    totals = {name: sum(weight * run["counts"][name] for run, weight in runs) for name in PRICES}
    prices = {name: 1 / total if total else 0 for name, total in totals.items()}
    for _ in range(ROUNDS):
        errors = [(run["counts"], weight * run["cpu_us"] / price(run["counts"], prices)) for run, weight in runs]
        for name, total in totals.items():
            prices[name] *= sum(error * counts[name] for counts, error in errors) / total if total else 0
    return {name: float(f"{value:.2g}") for name, value in prices.items()}


def hunt_ratio(hunt: list[Json], prices: Mapping[str, float]) -> float:
    """Returns the cost of all the runs, divided by their CPU time."""
    return sum(price(run["counts"], prices) for run in hunt) / float(sum(run["cpu_us"] for run in hunt))


def run_factor(hunt: list[Json], prices: Mapping[str, float]) -> float:
    """Returns the median factor between the cost of a run and its CPU time, in either direction."""
    return math.exp(median(abs(math.log(price(run["counts"], prices) / run["cpu_us"])) for run in hunt))


def runs_of_hunt(row: board.Row, who: Contender, again: bool) -> list[Json]:
    """Returns the runs of one hunt, which goes on after a find, without those that reached a wall-clock limit."""
    path = board.CACHE / who.digest / f"{row.name}-fit.json"
    stored = None if again else read_json(path, None)
    if not stored:
        path.parent.mkdir(parents=True, exist_ok=True)
        endless = replace(row, cap=CAPS[row.name], runs=10**6, cause=Cause(board.NO_SYMPTOM), library=None)
        stored = {"runs": measure(endless, who, 1, path)[0].metered_runs}
        save(path, stored)
    return [run for run in stored["runs"] if not run["reached_limit_s"]]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", nargs="?", default=METERED, help="default: build/simrun-metered")
    parser.add_argument("--again", action="store_true", help="ignore the stored runs")
    args = parser.parse_args()
    who = read_contender(shlex.quote(args.binary), "hunt")
    if not who.is_metered:
        raise SystemExit(f"{args.binary} has no meter; run make build/simrun-metered")
    rows = {row.name: row for row in board.read_rows(everything=True) if not row.reserved}
    hunts = {name: runs_of_hunt(rows[name], who, args.again) for name in CAPS}
    lines: list[list[object]] = []
    for name, hunt in hunts.items():
        held_out = fit([other for other in hunts.values() if other is not hunt])
        ratios = hunt_ratio(hunt, PRICES), hunt_ratio(hunt, held_out), run_factor(hunt, PRICES)
        seconds = sum(run["cpu_us"] for run in hunt) / 1e6
        lines.append([f"`{name}`", len(hunt), f"{seconds:.1f}", *(f"{ratio:.2f}" for ratio in ratios)])
    table = "".join(f"PRICE({name}, {us:.0f})\n" for name, us in fit(list(hunts.values())).items())
    print(f"{machine()}\n\n{table}\nThe error of the prices in run/result/prices.def:\n")
    heading = ["Row", "Runs", "CPU seconds", "Cost / CPU time", "The same, fitted without the row"]
    print(markdown([*heading, "Median factor for one run"], lines))


if __name__ == "__main__":
    try:
        main()
    except (CannotMeasure, Skipped) as error:
        sys.exit(str(error))
