#!/usr/bin/env python3
"""Measures which share of a hunt's CPU time its search gets, and lists its finds. See README.md.

The hunt runs in the current directory with one job. It is interrupted once its runs have taken the given CPU time.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.measuring import CostMeter, Json, start_measured  # noqa: E402
from bench.scoreboard.run import EPOCH, METERED  # noqa: E402


def cpu_seconds(runs: list[Json]) -> float:
    return float(sum(run["cpu_us"] for run in runs)) / 1e6


def hunt(simrun: str, seconds: float, arguments: list[str], finds_path: str) -> list[Json]:
    """Makes the hunt, and returns the meter's message for each of its runs."""
    file = arguments[:2] if arguments[0] == "-c" else []  # it must precede the options that add to it
    options = ["-j", "1", "-for", "24h", "-epoch", EPOCH, "-finds", finds_path]
    command = ["env", "--default-signal=INT", simrun, "hunt", *file, *options, *arguments[len(file) :]]
    with start_measured(command, True, stdin=subprocess.DEVNULL, stdout=sys.stderr) as (process, meter):
        assert isinstance(meter, CostMeter)
        try:
            while not meter.has_ended() and cpu_seconds(meter.runs) < seconds:
                meter.pause()
        finally:
            meter.interrupt()
            process.kill()
        return meter.runs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--simrun", default=METERED, help="default: build/simrun-metered")
    parser.add_argument("--seconds", type=float, default=600, help="of CPU time; default 600")
    parser.add_argument("arguments", nargs="+", help="those of simrun hunt, after --")
    args = parser.parse_args()
    with tempfile.NamedTemporaryFile("r") as finds_file:
        runs = hunt(args.simrun, args.seconds, args.arguments, finds_file.name)
        finds = [json.loads(line) for line in Path(finds_file.name).read_text().splitlines()]
    if not runs:
        raise SystemExit("the hunt made no run")
    searching = [run for run in runs if run["searches"]]
    cost = sum(run["cost_us"] for run in runs) / 1e6
    print(f"{len(runs)} runs took {cpu_seconds(runs):.0f} CPU seconds, and cost {cost:.0f} s")
    percent = 100 * cpu_seconds(searching) / cpu_seconds(runs)
    print(f"{len(searching)} runs of the search took {percent:.0f} % of that time")
    for find in finds:
        causes = ", ".join(cause["kind"] for cause in find["causes"]) or "only its faults"
        print(f"{find.get('run_folder')}: {causes if find['shrunk'] else 'not shrunk'}")


if __name__ == "__main__":
    main()
