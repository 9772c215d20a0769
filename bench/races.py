"""Prints one row of the table of bench/races.sh: races.py SIMRUN NAME COMMAND..."""

import os
import resource
import statistics
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.dont_write_bytecode = True
from bench.measuring import Bug, Cause, search_once  # noqa: E402

STARTS = int(os.environ.get("STARTS", "5"))
RUNS = int(os.environ.get("RUNS", "300"))
FEEDBACK = os.environ.get("FEEDBACK", "all")
NATIVE_SECONDS = float(os.environ.get("NATIVE_SECONDS", "2"))
NATIVE_TIMEOUT = 3  # a run that hangs has shown its bug

# The runs until the first failure and their CPU seconds. The flag is false if the limit came first.
Sample = tuple[bool, int, float]


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def search(simrun: str, bug: Bug, options: list[str]) -> Sample:
    cost = search_once(bug, options, simrun=simrun)
    if cost.other_failures:
        sys.exit(f"{bug.name}: simrun reported an error\n{cost.report}")
    return cost.found, cost.runs, cost.seconds


def natively(command: list[str]) -> Sample:
    before = cpu_seconds()
    runs = 0
    failed = False
    while not failed and cpu_seconds() - before < NATIVE_SECONDS:
        runs += 1
        try:
            failed = subprocess.run(command, capture_output=True, timeout=NATIVE_TIMEOUT, check=False).returncode != 0
        except subprocess.TimeoutExpired:
            failed = True
    return failed, runs, cpu_seconds() - before


def median_cells(sample: Callable[[int], Sample]) -> str:
    """Stops once more than half of the starts have reached the limit, which is then the median."""
    samples: list[Sample] = []
    while len(samples) < STARTS and 2 * sum(not found for found, _, _ in samples) <= STARTS:
        samples.append(sample(len(samples)))
    samples.sort(key=lambda s: (not s[0], s[1]))
    found, runs, _ = samples[min(STARTS // 2, len(samples) - 1)]
    seconds = statistics.median(s[2] for s in samples if found or not s[0])
    bound = "" if found else "> "
    return f"{bound}{runs} | {bound}{seconds:.2f}"


def main() -> None:
    simrun, name, *command = sys.argv[1:]
    bug = Bug(name, Cause(""), Path.cwd(), command)
    hunt = ["hunt", "-q", "-until-fail", "-shrink", "0", "-runs", str(RUNS), "-feedback", FEEDBACK]
    sweep = ["-q", "-until-fail", "-preempt", "default"]
    cells = [median_cells(lambda k: search(simrun, bug, [*hunt, "-seed", str(k + 1)]))]
    if "FEEDBACK" not in os.environ:
        cells += [
            median_cells(lambda k: search(simrun, bug, [*sweep, "-seeds", f"{k * RUNS + 1}-{(k + 1) * RUNS}"])),
            median_cells(lambda _: natively(command)),
        ]
    print(f"| {name} | {' | '.join(cells)} |", flush=True)


main()
