#!/usr/bin/env python3
"""Runs and CPU seconds until a bug is found, for `-seeds`, hunt without feedback, and hunt.

The bugs are those of tests/hunt/targets.tsv, and with --bugs those of a folder of stock servers (see STOCK below).
Each figure is the median of several searches. A search that reaches the cap counts with its cost, and is marked >.
"""

import argparse
import json
import math
import os
import re
import shutil
import signal
import statistics
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SIMRUN = str(Path(os.environ.get("SIMRUN", ROOT / "build/simrun")).resolve())

# Folder, and the line with which its workload reports the bug.
STOCK = {
    "redis-aof-hole": "VIOLATED: (the server did not come back|values of .* came back with foreign bytes)",
    "postgres-sync-cancel": "VIOLATED: rows that were read before the failover are gone",
    "etcd-lease-revoked": "VIOLATED: (lease of k. is gone|k. vanished)",
    "nats-split-brain": "VIOLATED: [0-9]+ acknowledged messages are gone",
    "zookeeper-newleader-ack": "VIOLATED",
}


@dataclass
class Bug:
    name: str
    pattern: str
    directory: Path
    command: list[str]


@dataclass
class Cost:
    runs: float
    seconds: float
    found: int


def search_options(search: str, attempt: int, cap: int) -> list[str]:
    if search == "seeds":  # the default preset has hunt's kinds, except those for disks
        seeds = f"{attempt * cap + 1}-{(attempt + 1) * cap}"
        return ["-seeds", seeds, "-faults", "default,power,disk-slow", "-disk", "posix"]
    feedback = [] if search == "hunt" else ["-feedback", search.replace("+", ",")]
    return ["hunt", "-seed", str(attempt + 1), "-runs", str(cap), "-shrink", "0", *feedback]


def search_once(bug: Bug, options: list[str]) -> Cost:
    """Other failures do not count, so this reads the results until the right one comes."""
    command = bug.command
    if command[0] == "-c":  # the file comes before the options that add to it
        start = 1 if options[0] == "hunt" else 0
        options = [*options[:start], *command[:2], *options[start:]]
        command = command[2:]
    process = subprocess.Popen(
        [SIMRUN, *options, "-json", "-", *command],
        cwd=bug.directory,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    )
    assert process.stdout
    runs = found = 0
    for line in process.stdout:
        result = json.loads(line)
        runs += not found
        text = f"{result['class']}: {result['message']} {result.get('last_line', '')}"
        if not found and result["verdict"] == "fail" and re.search(bug.pattern, text):
            found = 1
            process.send_signal(signal.SIGINT)
    usage = os.wait4(process.pid, 0)[2]
    shutil.rmtree(bug.directory / ".simrun", ignore_errors=True)
    if not runs:
        raise SystemExit(f"{bug.name}: simrun made no run")
    return Cost(runs, usage.ru_utime + usage.ru_stime, found)


def example_bugs(work: Path, wanted: re.Pattern[str]) -> list[Bug]:
    bugs = []
    for line in (ROOT / "tests/hunt/targets.tsv").read_text().splitlines():
        name, example, pattern, options = [*line.split("\t"), "", "", ""][:4]
        if line.startswith("#") or pattern == "-" or not wanted.search(name):
            continue
        command = subprocess.check_output([ROOT / "tests/hunt/prepare.sh", example, work / example], text=True)
        bugs.append(Bug(name, pattern, work / example, options.split() + command.splitlines()))
    return bugs


def stock_bugs(work: Path, folder: Path, wanted: re.Pattern[str]) -> list[Bug]:
    shutil.copytree(folder, work / "stock")
    subprocess.check_call(["chmod", "-R", "u+w,a+rX", work])
    options = ["-inconclusive-exit", "2", "-env", "PHASES=1", "-env", "PATH=/usr/bin:/bin:/usr/sbin:/sbin"]
    return [
        Bug(name, pattern, work / "stock", ["-c", f"{name}/simrun.json", *options, f"./{name}/cluster.sh"])
        for name, pattern in STOCK.items()
        if wanted.search(name)
    ]


def measure(bug: Bug, search: str, attempts: int, cap: int) -> Cost:
    costs = [search_once(bug, search_options(search, attempt, cap)) for attempt in range(attempts)]
    median = Cost(
        statistics.median(c.runs for c in costs),
        statistics.median(c.seconds for c in costs),
        sum(c.found for c in costs),
    )
    mark = "" if median.found * 2 > attempts else ">"
    each = " ".join(f"{'' if c.found else '>'}{c.runs:.0f}" for c in costs)
    print(
        f"{bug.name:24} {search:8} {mark + f'{median.runs:.0f}':>6} runs {median.seconds:8.2f} s  ({each})", flush=True
    )
    return median


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="?", default="", help="a regular expression for the bugs to measure")
    parser.add_argument("--bugs", type=Path, help="the folder with the workloads of stock servers")
    parser.add_argument("--searches", default="seeds,none,hunt", help="seeds, hunt, none, or signals joined by +")
    parser.add_argument("--attempts", type=int, default=3)
    parser.add_argument("--cap", type=int, default=200, help="runs of one search")
    args = parser.parse_args()
    searches = args.searches.split(",")
    with tempfile.TemporaryDirectory() as directory:
        wanted = re.compile(args.names)
        bugs = example_bugs(Path(directory), wanted)
        if args.bugs:
            bugs += stock_bugs(Path(directory), args.bugs, wanted)
        rows = [[measure(bug, search, args.attempts, args.cap) for search in searches] for bug in bugs]
    for i, search in enumerate(searches if rows else []):
        runs = math.exp(statistics.mean(math.log(row[i].runs) for row in rows))
        seconds = math.exp(statistics.mean(math.log(row[i].seconds) for row in rows))
        print(f"{'geometric mean':24} {search:8} {runs:6.1f} runs {seconds:8.2f} s")


if __name__ == "__main__":
    main()
