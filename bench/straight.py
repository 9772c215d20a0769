#!/usr/bin/env python3
"""The CPU time of one straight run of each example cluster, side by side with release 0.1.0.

A run has seed 1, no faults, and otherwise the default options. The two binaries alternate, and each figure is the
least of its rounds, so the first round also fills the caches. See snapshots.py for OLD_SIMRUN.
"""

import argparse
import os
import re
import shutil
import statistics
import tempfile
from pathlib import Path

import snapshots  # adds the root of the source tree to sys.path
from bench.measuring import ROOT, SIMRUN

EXAMPLES = ROOT / "examples"
MODELS = {"kvlog": "append", "lock": "lease"}
GOAL = 0.5


def arguments(example: Path) -> list[str]:
    options = ["-q", "-seed", "1", "-env", "BUILT"]
    if (example / "simrun.json").exists():
        options += ["-c", str(example / "simrun.json")]
    if example.name in MODELS:
        options += ["-model", MODELS[example.name]]
    options += ["-faults", "none"]
    if example.name == "liveness":  # its simrun.json starts the nodes
        return options
    return [*options, "--", str(example / "cluster.sh"), *(["redis"] if example.name == "campaign" else [])]


def compare(example: Path, binaries: list[str], directory: Path, rounds: int) -> float | None:
    """Prints a row, and returns the ratio of the two CPU times."""
    os.environ["BUILT"] = str(directory)
    if snapshots.measure([str(EXAMPLES / "build.sh"), example.name], directory).status:
        print(f"{example.name:16} skipped, it cannot be built")
        return None
    seconds: list[list[float]] = [[] for _ in binaries]
    for _ in range(rounds):
        for binary, samples in zip(binaries, seconds, strict=True):
            usage = snapshots.measure([binary, "-timeout", "300", *arguments(example)], directory)
            shutil.rmtree(directory / ".simrun", ignore_errors=True)
            if usage.status:
                print(f"{example.name:16} skipped, exit status {usage.status} of {binary}")
                return None
            samples.append(usage.seconds)
    new, old = (min(samples) for samples in seconds)
    print(f"{example.name:16} {new:8.3f} {old:8.3f} {new / old:6.2f}", flush=True)
    return new / old


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="?", default="", help="a regular expression for the names of the examples")
    parser.add_argument("--rounds", type=int, default=3)
    args = parser.parse_args()
    old = snapshots.old_simrun()
    if not old:
        return
    os.environ["PATH"] += ":/usr/sbin:/usr/local/go/bin"
    print(f"{'CPU seconds':16} {'now':>8} {'0.1.0':>8} {'ratio':>6}")
    ratios = []
    for script in sorted(EXAMPLES.glob("*/cluster.sh")):
        if re.search(args.names, script.parent.name):
            with tempfile.TemporaryDirectory() as directory:
                ratios.append(compare(script.parent, [SIMRUN, old], Path(directory), args.rounds))
    if measured := [ratio for ratio in ratios if ratio]:
        mean = statistics.geometric_mean(measured)
        print(f"geometric mean of {len(measured)}: {mean:.2f}  goal {GOAL}: {'met' if mean <= GOAL else 'MISSED'}")


if __name__ == "__main__":
    main()
