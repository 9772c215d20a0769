#!/usr/bin/env python3
"""Counts the elections and snapshot transfers that a default hunt causes in stock servers, for each CPU minute.

    bench/elections.py etcd nats --simrun OLD/simrun --seconds 120

The systems are those of examples/systems, and must be installed there. A line counts only after the first fault of its
run, so the election of a start-up does not. The hunt shrinks nothing, and keeps every run, which is part of its cost.
"""

import argparse
import json
import re
import resource
import shutil
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

# What a server prints when it wins an election, and when it takes its state from another server's snapshot.
LINES = {
    "etcd": {"elections": r"became leader at term", "transfers": r"received and saved database snapshot"},
    "nats": {
        "elections": r"new stream leader|Self is new JetStream cluster metadata leader",
        "transfers": r"Catchup for stream .* complete \(",
    },
}


def count_run(directory: Path, patterns: dict[str, str], counts: dict[str, int]) -> None:
    faults = json.loads((directory / "plan.json").read_text())["faults"]
    fired = [f["first_ns"] for f in faults if f.get("applied") and f["kind"] not in ("reseed", "longer-load")]
    for line in (directory / "trace.jsonl").read_text(errors="replace").splitlines() if fired else []:
        for name, pattern in patterns.items():
            counts[name] += bool(re.search(pattern, line)) and json.loads(line)["t"] > min(fired)


def children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(system: str, args: argparse.Namespace) -> str:
    counts = dict.fromkeys(LINES[system], 0)
    with tempfile.TemporaryDirectory() as directory:
        work = Path(directory) / system
        shutil.copytree(args.systems / system, work, symlinks=True, ignore=shutil.ignore_patterns(".simrun"))
        options = ["-j", "1", "-for", str(args.seconds), "-seed", str(args.seed), "-shrink", "0", "-disk", "ext4"]
        before = children_cpu_seconds()
        command = [args.simrun, "hunt", "-c", "simrun.json", *options, "-keep", "-keep-files", "off"]
        done = subprocess.run(command, cwd=work, stdin=subprocess.DEVNULL, capture_output=True, text=True)
        minutes = (children_cpu_seconds() - before) / 60
        runs = sorted(work.glob(".simrun/hunt-*"))
        if not runs:
            raise SystemExit(f"{system}: the hunt kept no run\n{done.stderr}")
        for run in runs:
            count_run(run, LINES[system], counts)
    rates = ", ".join(f"{n} {name} ({n / minutes:.1f} a minute)" for name, n in counts.items())
    return f"{system}: {len(runs)} runs in {minutes:.1f} CPU minutes: {rates}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="+", choices=sorted(LINES))
    parser.add_argument("--simrun", type=lambda path: str(Path(path).resolve()), default=str(ROOT / "build/simrun"))
    parser.add_argument("--systems", type=Path, default=ROOT / "examples/systems", help="where they are installed")
    parser.add_argument("--seconds", type=int, default=120, help="the -for of each hunt")
    parser.add_argument("--seed", type=int, default=1)
    args = parser.parse_args()
    for system in args.names:
        print(measure(system, args), flush=True)


if __name__ == "__main__":
    main()
