#!/usr/bin/env python3
"""Runs and CPU seconds until a bug is found, for `-seeds`, hunt without feedback, and hunt.

The bugs are those of tests/search/hunt/targets.tsv, and with --bugs those of a folder of stock servers
(see STOCK below).
With --sequences, they are the variants of tests/search/hunt/sequence.c instead, which measure the signals of feedback.
Each figure is the median of several searches. A search that reaches a cap counts with its cost, and is marked >.
Each search is reported on stderr as it ends. With --log, a later call makes only the searches that the file lacks.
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
import sys
import tempfile
import time
from dataclasses import asdict, dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SIMRUN = str(Path(os.environ.get("SIMRUN", ROOT / "build/simrun")).resolve())
SIGNALS = ["lines", "properties"]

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
    syscalls: int = 0  # executed ones
    other_failures: int = 0


def search_options(search: str, attempt: int, cap: int) -> list[str]:
    if search == "seeds":  # the default preset has hunt's kinds, except those for disks
        first = attempt * max(cap, 200) + 1
        return ["-seeds", f"{first}-{first + cap - 1}", "-faults", "default,power,disk-slow", "-disk", "posix"]
    if search.startswith("no-"):
        search = "+".join(name for name in SIGNALS if f"no-{name}" != search)
    feedback = [] if search == "hunt" else ["-feedback", search.replace("+", ",")]
    return ["hunt", "-seed", str(attempt + 1), "-runs", str(cap), "-shrink", "0", *feedback]


def children(pid: int) -> list[int]:
    try:
        return [int(n) for path in Path(f"/proc/{pid}/task").glob("*/children") for n in path.read_text().split()]
    except (FileNotFoundError, ProcessLookupError):
        return []


def cpu_seconds(pid: int) -> float:
    """Of the process and its descendants, ended or not: the fields 14 to 17 of proc_pid_stat(5)."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except (FileNotFoundError, ProcessLookupError):
        return 0
    own = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
    return own + sum(map(cpu_seconds, children(pid)))


def executed_syscalls(report: str, total: int) -> int:
    """Those that no snapshot skipped, from the lines of `-snapshots stats`. Release f92f6d7 gives only percentages."""
    if counts := re.findall(r"^simrun: snapshots: .*syscalls executed: (\d+)", report, re.MULTILINE):
        return sum(map(int, counts))
    lines = re.findall(r"of (\d+) runs were branches, (\d+)% of the syscalls skipped.*could not branch: (\d+)", report)
    skipped_runs = sum(int(runs) * int(percent) / 100 for runs, percent, _ in lines)
    return round(total * (1 - skipped_runs / max(sum(int(runs) + int(others) for runs, _, others in lines), 1)))


def simrun_arguments(options: list[str], command: list[str]) -> list[str]:
    """Makes simrun print JSON results. A configuration file comes before the options that add to it."""
    start = 1 if options[0] == "hunt" else 0
    file = command[:2] if command[0] == "-c" else []
    return [*options[:start], *file, *options[start:], "-json", "-", *command[len(file) :]]


def failure_text(result: dict[str, object]) -> str:
    return f"{result['class']}: {result['message']} {result.get('last_line', '')}"


def search_once(bug: Bug, options: list[str], cpu_cap: float, simrun: str = SIMRUN) -> Cost:
    """Other failures do not count, so this reads the results until the right one comes."""
    cost = Cost(0, 0, 0)
    with tempfile.TemporaryFile("w+", errors="replace") as errors:
        process = subprocess.Popen(
            # A shell's background job ignores SIGINT, and so would simrun.
            ["env", "--default-signal=INT", simrun, *simrun_arguments([*options, "-snapshots", "stats"], bug.command)],
            cwd=bug.directory,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=errors,
            text=True,
        )
        assert process.stdout
        sampled = 0.0
        for result in map(json.loads, process.stdout):
            cost.runs += 1
            cost.syscalls += result.get("host_calls", 0)
            if result["verdict"] == "fail":
                cost.found = int(bool(re.search(bug.pattern, failure_text(result))))
                cost.other_failures += 1 - cost.found
            elif result["class"] == "harness":
                print(f"  {bug.name}: run {cost.runs}: {failure_text(result)}", file=sys.stderr)
            if cost.found or time.monotonic() - sampled >= 1:
                cost.seconds, sampled = cpu_seconds(process.pid), time.monotonic()
            if cost.found or cost.seconds >= cpu_cap:
                os.kill(process.pid, signal.SIGINT)  # send_signal() could reap the process, and lose its usage
                break
        process.stdout.read()
        usage = os.wait4(process.pid, 0)[2]
        errors.seek(0)
        report = errors.read()
    shutil.rmtree(bug.directory / ".simrun", ignore_errors=True)
    if not cost.runs:
        raise SystemExit(f"{bug.name}: simrun made no run\n{report}")
    cost.seconds = max(cost.seconds, usage.ru_utime + usage.ru_stime)  # the usage lacks processes that were killed
    cost.syscalls = executed_syscalls(report, cost.syscalls)
    return cost


def example_bugs(work: Path, wanted: re.Pattern[str]) -> list[Bug]:
    bugs = []
    for line in (ROOT / "tests/search/hunt/targets.tsv").read_text().splitlines():
        name, example, pattern, options = [*line.split("\t"), "", "", ""][:4]
        if line.startswith("#") or pattern == "-" or not wanted.search(name):
            continue
        command = subprocess.check_output([ROOT / "tests/search/hunt/prepare.sh", example, work / example], text=True)
        bugs.append(Bug(name, pattern, work / example, options.split() + command.splitlines()))
    return bugs


def sequence_bugs(work: Path, wanted: re.Pattern[str]) -> list[Bug]:
    sources = [ROOT / "tests/search/hunt/sequence.c", ROOT / "sdk/c/simrun.c"]
    subprocess.check_call(["cc", "-D_GNU_SOURCE", "-O1", "-I", ROOT / "sdk/c", "-o", work / "sequence", *sources])
    return [
        Bug(f"sequence-{shown}", "status 1", work, ["./sequence", shown]) for shown in SIGNALS if wanted.search(shown)
    ]


def stock_bugs(work: Path, folder: Path, wanted: re.Pattern[str]) -> list[Bug]:
    shutil.copytree(folder, work / "stock")
    subprocess.check_call(["chmod", "-R", "u+w,a+rX", work])
    options = ["-inconclusive-exit", "2", "-env", "PHASES=1", "-env", "PATH=/usr/bin:/bin:/usr/sbin:/sbin"]
    return [
        Bug(name, pattern, work / "stock", ["-c", f"{name}/simrun.json", *options, f"./{name}/cluster.sh"])
        for name, pattern in STOCK.items()
        if wanted.search(name)
    ]


def cost_of(bug: Bug, search: str, attempt: int, args: argparse.Namespace) -> Cost:
    key = [bug.name, search, attempt]
    if args.log and args.log.exists():
        for record in map(json.loads, args.log.read_text().splitlines()):
            if record["key"] == key:
                return Cost(**record["cost"])
    cost = search_once(bug, search_options(search, attempt, args.cap), args.cpu_cap)
    outcome = "found in run" if cost.found else "not found up to run"
    print(f"  {bug.name}, {search} {attempt + 1}: {outcome} {cost.runs}, {cost.seconds:.2f} s", file=sys.stderr)
    if args.log:
        with args.log.open("a") as log:
            print(json.dumps({"key": key, "cost": asdict(cost)}), file=log)
    return cost


def measure(bug: Bug, search: str, args: argparse.Namespace) -> Cost:
    costs = [cost_of(bug, search, attempt, args) for attempt in range(args.attempts)]
    median = Cost(
        statistics.median(c.runs for c in costs),
        statistics.median(c.seconds for c in costs),
        sum(c.found for c in costs),
    )
    mark = "" if median.found * 2 > args.attempts else ">"
    each = " ".join(f"{'' if c.found else '>'}{c.runs:.0f}" for c in costs)
    print(
        f"{bug.name:24} {search:13} {mark + f'{median.runs:.0f}':>6} runs {median.seconds:8.2f} s  ({each})",
        flush=True,
    )
    return median


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="?", default="", help="a regular expression for the bugs to measure")
    parser.add_argument("--bugs", type=Path, help="the folder with the workloads of stock servers")
    parser.add_argument("--sequences", action="store_true", help="measure the bugs that need four faults in order")
    searches_help = "seeds, hunt, none, signals joined by +, or no-SIGNAL for all but one"
    parser.add_argument("--searches", default="seeds,none,hunt", help=searches_help)
    parser.add_argument("--attempts", type=int, default=3)
    parser.add_argument("--cap", type=int, default=200, help="runs of one search")
    parser.add_argument("--cpu-cap", type=float, default=math.inf, help="CPU seconds after which a search ends")
    parser.add_argument("--log", type=Path, help="a file that keeps the result of each search")
    args = parser.parse_args()
    searches = args.searches.split(",")
    with tempfile.TemporaryDirectory() as directory:
        wanted = re.compile(args.names)
        bugs = (sequence_bugs if args.sequences else example_bugs)(Path(directory), wanted)
        if args.bugs:
            bugs += stock_bugs(Path(directory), args.bugs, wanted)
        rows = [[measure(bug, search, args) for search in searches] for bug in bugs]
    for i, search in enumerate(searches if rows else []):
        runs = math.exp(statistics.mean(math.log(row[i].runs) for row in rows))
        seconds = math.exp(statistics.mean(math.log(row[i].seconds) for row in rows))
        print(f"{'geometric mean':24} {search:13} {runs:6.1f} runs {seconds:8.2f} s")


if __name__ == "__main__":
    main()
