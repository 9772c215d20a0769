#!/usr/bin/env python3
"""Tests, as TAP, how run.py spends a budget and what it reports. Searches with given outcomes replace simrun."""

import argparse
import contextlib
import io
import math
import sys
import tempfile
from pathlib import Path
from unittest.mock import patch

sys.dont_write_bytecode = True
import run  # noqa: E402
from rates import Result, poisson_interval  # noqa: E402

NEVER = math.inf


def measure(results: Path, find_after: list[float], options: str) -> tuple[list[int], str]:
    """Seed N finds the bug after find_after[N - 1] seconds. Returns the seeds that ran, and the cell's statistics."""
    seeds = []

    def search(row: run.Row, search: str, seed: int, args: argparse.Namespace) -> Result:
        seeds.append(seed)
        needed = find_after[seed - 1]
        found, seconds = int(needed <= args.cpu_cap), min(needed, args.cpu_cap)
        return Result(row.name, row.revision, args.label, search, seed, found, 1, 1, seconds, 0)

    arguments = ["run.py", "measure", "figure-8", "--search", "hunt", "--simrun", sys.executable, "--label", "test"]
    with (
        patch("run.make_search", search),
        patch("sys.argv", [*arguments, "--results", str(results), *options.split()]),
        contextlib.redirect_stdout(io.StringIO()) as table,
    ):
        run.main()
    return seeds, " ".join(table.getvalue().splitlines()[1].split()[1:7])


def recall_tests(results: Path) -> list[tuple[str, object, object]]:
    def failure(seconds: float, kind: str, effective: int = 1, **vary: str) -> dict[str, object]:
        return {
            **{"verdict": "fail", "class": "isolation", "message": "", "seconds": seconds, "vary": vary},
            "symptoms": [{"source": "checker", "text": "2 acknowledged writes are lost (model list-append: G2)"}],
            "faults": {kind: {"applied": 1, "effective": effective}},
        }

    failures = [
        failure(1, "delay"),  # merge-race needs another value
        failure(2, "crash", COMPACT_MS="500"),  # and no restart
        failure(3, "crash", effective=0),  # half-transaction needs one
        failure(20, "delay", COMPACT_MS="500"),
        failure(30, "delay", COMPACT_MS="500"),
        failure(70, "crash"),
    ]
    seeds = []

    def make(hunt: run.recall.Hunt, simrun: str, directory: Path, cpu_cap: float) -> None:
        seeds.append(hunt.seed)
        hunt.seconds = cpu_cap
        hunt.failures = [each for each in failures if each["seconds"] <= cpu_cap and hunt.seed == 1]

    def report(options: str) -> tuple[list[int], list[str]]:
        """Returns the seeds that ran, and the cells of the bugs and of the three counts."""
        seeds.clear()
        arguments = ["run.py", "recall", "nutsdb", "--search", "vary", "--simrun", sys.executable, "--label", "test"]
        with (
            patch.object(run.recall.Hunt, "make", make),
            patch("run.workload", lambda folder, _: contextlib.nullcontext(folder)),
            patch("sys.argv", [*arguments, "--results", str(results), *options.split()]),
            contextlib.redirect_stdout(io.StringIO()) as table,
        ):
            run.main()
        rows = [line for line in table.getvalue().splitlines() if line.startswith("|")]
        return list(seeds), [row.split("|")[2].strip() for row in rows[2:]]

    tuning = ["20.0, >60", ">60, >60", "0, 0", "1, 0", "?, ?"]
    reserved = [">300, >300", "70.0, >300", "0, 0", "0, 0", "1, 0"]
    flags = [bug.reserved for bug in run.recall.read_bugs()]
    return [
        ("recall credits the first run that fits", report("--set tuning --cpu-cap 60"), ([1, 2], tuning)),
        ("a finished hunt is not repeated", report("--set tuning --cpu-cap 60"), ([], tuning)),
        ("a shorter one is, and reserved bugs are apart", report("--set held-out"), ([1, 2], reserved)),
        ("every second bug is reserved", flags, [i % 2 == 1 for i in range(len(flags))]),
    ]


def main() -> int:
    tests: list[tuple[str, object, object]] = []
    for count, bounds in {0: [0, 3.689], 1: [0.025, 5.572], 10: [4.795, 18.390]}.items():
        tests.append((f"the interval of {count}", [round(bound, 3) for bound in poisson_interval(count)], bounds))
    mixed, easy, hard = [20, 90, 40, 30, 30], [6.0] * 20, [NEVER] * 5
    with tempfile.TemporaryDirectory() as directory:
        for name, file, outcomes, options, seeds, line in [
            ("a spent budget ends a cell", "a", mixed, "--budget 70", [1, 2], "1/2 80 0.75 0.02-4.18 >40.0 1/2"),
            ("the same budget adds nothing", "a", mixed, "--budget 70", [], "1/2 80 0.75 0.02-4.18 >40.0 1/2"),
            ("a larger budget continues", "a", mixed, "--budget 120", [3], "2/3 120 1.00 0.12-3.61 40.0 2/3"),
            ("a miss is repeated", "a", mixed, "--attempts 3 --cpu-cap 99", [2], "3/3 150 1.20 0.25-3.51 40.0 2/3"),
            ("ten finds end a cell", "b", easy, "--budget 99", [*range(1, 11)], "10/10 60 10.00 4.80-18.39 6.0 10/10"),
            ("a small budget caps a search", "c", hard, "--budget 30", [1], "0/1 30 <7.38 0.00-7.38 >30.0 0/0+1"),
            ("the default is one search", "d", hard, "", [1], "0/1 60 <3.69 0.00-3.69 >60.0 0/1"),
        ]:
            tests.append((name, measure(Path(directory, file), outcomes, options), (seeds, line)))
        tests += recall_tests(Path(directory, "e"))
    for number, (name, got, expected) in enumerate(tests, 1):
        print(f"ok {number} - {name}" if got == expected else f"not ok {number} - {name}\n# {got}, expected {expected}")
    print(f"1..{len(tests)}")
    return int(any(got != expected for _, got, expected in tests))


if __name__ == "__main__":
    sys.exit(main())
