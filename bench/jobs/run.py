#!/usr/bin/env python3
"""Prints how much more CPU time each job takes under simrun than natively. All jobs take about three CPU minutes."""

import argparse
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.jobs.measure import JOBS, ROUNDS, jobs_table, large_ratio, measure_jobs  # noqa: E402
from bench.measuring import ROOT, SIMRUN, CannotMeasure  # noqa: E402
from bench.results.tables import fill_some, measured_jobs  # noqa: E402

PAGE = ROOT / "bench/results/README.md"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, epilog="$SIMRUN names the binary; default: build/simrun")
    parser.add_argument("names", nargs="*", metavar="JOB", help=f"default: all of {', '.join(JOBS)}")
    parser.add_argument("--rounds", type=int, default=ROUNDS, help=f"samples of each time; default {ROUNDS}")
    parser.add_argument("--write", action="store_true", help="also put the table into bench/results/README.md")
    args = parser.parse_args()
    if unknown := [name for name in args.names if name not in JOBS]:
        parser.error(f"unknown job '{unknown[0]}'; --help lists the jobs")
    if args.rounds < 1:
        parser.error("--rounds must be greater than zero")
    if args.write and args.names:
        parser.error("--write needs all jobs; name none")
    return args


def main() -> None:
    args = parse_arguments()
    version = subprocess.check_output([SIMRUN, "-version"], text=True).split()[1]
    results = []
    for result in measure_jobs(SIMRUN, args.names or list(JOBS), args.rounds):
        print(f"{result['name']}: {result['simrun'][1]:.2f} s, ratio {large_ratio(result):.1f}", file=sys.stderr)
        results.append(result)
    print(jobs_table(results), end="")
    if args.write:
        PAGE.write_text(fill_some(PAGE.read_text(), {"jobs": measured_jobs(version, results)}))


if __name__ == "__main__":
    try:
        main()
    except (CannotMeasure, OSError, subprocess.CalledProcessError) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit(130)
