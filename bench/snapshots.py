#!/usr/bin/env python3
"""What snapshots save, in CPU time: with them, with `-snapshots off`, and under release 0.1.0.

Release 0.1.0 has no hunt, so it runs `-seeds`. It is built from git unless OLD_SIMRUN names a binary or is empty.
The workloads of stock servers are measured if BUGS names their folder (see scoreboard/README.md).
"""

import argparse
import json
import math
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
sys.dont_write_bytecode = True
from bench.building import Skipped  # noqa: E402
from bench.measuring import ROOT, SIMRUN, Bug, Cost, search_once  # noqa: E402
from bench.scoreboard.rows import SYSTEM_PATH, stock_rows  # noqa: E402

SOURCES = ROOT / "bench/snapshots"
RELEASE = "0fea339"
JUNIT = "/usr/share/java/junit4.jar"
STATS = re.compile(r"snapshots: (\d+) of \d+ runs were branches.* at most (\d+) KiB")


@dataclass
class Usage:
    seconds: float
    output: str
    status: int

    def stats(self) -> tuple[int, int]:
        """The number of branches, and the KiB of all snapshots."""
        match = STATS.search(self.output)
        return (int(match[1]), int(match[2])) if match else (0, 0)


@dataclass
class Bench:
    work: Path
    old: str | None
    scale: float
    bugs: list[Bug]

    def runs(self, full: int) -> int:
        return max(round(full * self.scale), 2)


def measure(command: list[str], directory: Path) -> Usage:
    with tempfile.TemporaryFile("w+", errors="replace") as output:
        process = subprocess.Popen(command, cwd=directory, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        _, status, usage = os.wait4(process.pid, 0)
        output.seek(0)
        return Usage(usage.ru_utime + usage.ru_stime, output.read(), os.waitstatus_to_exitcode(status))


def checked(command: list[str], directory: Path, *statuses: int) -> Usage:
    usage = measure(command, directory)
    if usage.status not in statuses:
        raise SystemExit(f"{' '.join(command)}: exit status {usage.status}\n{usage.output[-2000:]}")
    return usage


def old_simrun() -> str | None:
    if (given := os.environ.get("OLD_SIMRUN")) is not None:
        return str(Path(given).resolve()) if given else None
    tree = ROOT / "build/bench" / RELEASE
    if not (tree / "simrun").exists():
        tree.mkdir(parents=True, exist_ok=True)
        script = f"git archive {RELEASE} | tar -x -C '{tree}' && make -s -j2 -C '{tree}'"
        if subprocess.call(["bash", "-o", "pipefail", "-c", script], cwd=ROOT, stdout=subprocess.DEVNULL):
            print(f"release 0.1.0: skipped, commit {RELEASE} cannot be built here; set OLD_SIMRUN")
            return None
    return str(tree / "simrun")


# ---- runs per CPU second ----


def rates(bench: Bench, name: str, directory: Path, command: list[str], runs: int, straight_runs: int) -> float:
    """Prints a row, and returns the rate with snapshots. Without them, a few runs are enough."""

    def rate(binary: str, options: list[str], n: int) -> tuple[float, Usage]:
        usage = checked([binary, *options, *command], directory, 0, 1, 2)
        shutil.rmtree(directory / ".simrun", ignore_errors=True)
        return n / usage.seconds, usage

    def hunting(mode: str, n: int) -> tuple[float, Usage]:
        return rate(SIMRUN, ["hunt", "-runs", str(n), "-shrink", "0", "-snapshots", mode], n)

    on, usage = hunting("stats", runs)
    off = hunting("off", straight_runs)[0]
    old = "-"
    if bench.old:
        if "-inconclusive-exit" in command:
            at = command.index("-inconclusive-exit")
            command = command[:at] + command[at + 2 :]
        old = f"{rate(bench.old, ['-seeds', f'1-{straight_runs}'], straight_runs)[0]:.3g}"
    branches = usage.stats()[0]
    print(f"{name:24} {on:8.3g} on {off:8.3g} off {old:>8} 0.1.0  ({branches} of {runs} runs are branches)", flush=True)
    return on


def unit_tests(work: Path) -> Iterator[tuple[str, str, list[str], list[str], int]]:
    """For each: its name, the program that it needs, how to build it, how to run it, and the number of runs."""
    yield "c", "cc", ["cc", "-O1", "-g", "-pthread", "-o", "c.test", str(SOURCES / "counter.c")], ["./c.test"], 3000
    yield "go", "go", ["go", "test", "-c", "-o", "go.test", str(SOURCES / "counter_test.go")], ["./go.test"], 1000
    pytest = ["pytest-3", "-q", "-p", "no:cacheprovider", "test_counter.py"]
    yield "pytest", "pytest-3", ["cp", str(SOURCES / "test_counter.py"), str(work)], pytest, 400
    java = ["java", "-cp", f".:{JUNIT}", "org.junit.runner.JUnitCore", "CounterTest"]
    yield "junit", "javac", ["javac", "-cp", JUNIT, "-d", ".", str(SOURCES / "CounterTest.java")], java, 400


def part_tests(bench: Bench, wanted: re.Pattern[str]) -> None:
    for name, needs, build, command, full in unit_tests(bench.work):
        if not wanted.search(f"test-{name}"):
            continue
        if not shutil.which(needs) or (name == "junit" and not Path(JUNIT).exists()):
            print(f"test-{name}: skipped, it is not installed")
            continue
        checked(build, bench.work, 0)
        runs = bench.runs(full)
        few = max(runs // (4 if full >= 1000 else 25), 3)
        native = 1 / statistics.median(checked(command, bench.work, 0).seconds for _ in range(min(few, 50)))
        on = rates(bench, f"test-{name}", bench.work, command, runs, few)
        print(f"{'':24} {on / native:8.2f} times the {native:.3g} of native repetition", flush=True)


def part_flaky(bench: Bench, wanted: re.Pattern[str]) -> None:
    """The pytest test under simrun flaky: many runs of it, and the first round of a file with twenty such tests."""
    if not wanted.search("test-flaky") or not shutil.which("pytest-3"):
        return
    source = (SOURCES / "test_counter.py").read_text()
    copies = "".join(f"\n\ndef test_copy_{i}():\n    test_counter()\n" for i in range(1, 20))
    (bench.work / "test_one.py").write_text(source)
    (bench.work / "test_twenty.py").write_text(source + copies)
    pytest = ["pytest-3", "-q", "-p", "no:cacheprovider"]
    native = 1 / statistics.median(checked([*pytest, "test_one.py"], bench.work, 0).seconds for _ in range(5))
    for file, tests, runs in ("test_one.py", 1, bench.runs(1000)), ("test_twenty.py", 20, 4):
        usage = checked([SIMRUN, "flaky", "-runs", str(runs), *pytest, file], bench.work, 0)
        rate = tests * runs / usage.seconds
        print(f"{'test-flaky':24} {rate:8.3g} with {tests} x {runs} runs, {rate / native:.2f} times native", flush=True)


def part_stock(bench: Bench, wanted: re.Pattern[str]) -> None:
    for bug in bench.bugs:
        if wanted.search(f"rate-{bug.name}"):
            runs = bench.runs(60)  # the same for all three, because the cost of a run depends on its faults
            rates(bench, bug.name, bug.directory, bug.command, runs, runs)


def stock_bugs(work: Path) -> Iterator[Bug]:
    work.chmod(0o755)  # PostgreSQL runs as its own user
    for row in stock_rows():
        row.options += ["-env", f"PATH={SYSTEM_PATH}"]
        try:
            yield row.bug(work / "stock")
        except Skipped as reason:
            print(f"skipped: {row.name}: {reason}")


def part_bugs(bench: Bench, wanted: re.Pattern[str]) -> None:
    """Both hunts make the same runs, so their ratio is exact even though a single search is a matter of luck."""
    for bug in bench.bugs:
        if not wanted.search(f"bug-{bug.name}"):
            continue
        cap = bench.runs(100)
        options = ["hunt", "-runs", str(cap), "-shrink", "0", "-snapshots"]
        costs = {mode: search_once(bug, [*options, mode], math.inf) for mode in ("on", "off")}
        if bench.old:
            at = bug.command.index("-inconclusive-exit")
            plain = Bug(bug.name, bug.cause, bug.directory, bug.command[:at] + bug.command[at + 2 :])
            costs["0.1.0"] = old_search(bench.old, plain, cap)
        cells = [f"{'' if c.found else '>'}{c.seconds:.1f} s in {c.runs:.0f} runs {mode}" for mode, c in costs.items()]
        print(f"{bug.name:24} CPU time to the bug: {', '.join(cells)}", flush=True)


def old_search(binary: str, bug: Bug, cap: int) -> Cost:
    """That release does not report a script's last line in JSON, so each seed runs alone and shows its output."""
    seconds = 0.0
    for seed in range(1, cap + 1):
        usage = measure([binary, "-seed", str(seed), *bug.command], bug.directory)
        seconds += usage.seconds
        if usage.status == 1 and re.search(bug.cause.symptom, usage.output):
            return Cost(seed, seconds, found=True)
    return Cost(cap, seconds)


# ---- crash points ----


def part_explore(bench: Bench, wanted: re.Pattern[str]) -> None:
    """One state of each point. All 3,000 states would take half an hour each time."""
    if not wanted.search("explore") or not shutil.which("sqlite3"):
        return
    command = ["-explore", "crashes:1", "-seed", "1", str(ROOT / "examples/sqlite-wal/cluster.sh")]
    contenders = {mode: [SIMRUN, "-snapshots", mode] for mode in ("on", "off")}
    if bench.old:
        contenders["0.1.0"] = [bench.old]
    cells = []
    for name, start in contenders.items():
        usage = checked(start + command, bench.work, 0, 1)
        states = re.findall(r"(\d+) states of the disk", usage.output)[-1]
        cells.append(f"{usage.seconds:.1f} s for {states} states {name}")
    print(f"{'explore':24} {', '.join(cells)}", flush=True)


# ---- the cost of a branch ----


def branch_cost(bench: Bench, name: str, command: list[str], samples: int) -> None:
    """Branches just before the end of a failing run. Two numbers of samples cancel the cost of getting there."""
    straight = checked([SIMRUN, "-q", "-faults", "none", *command], bench.work, 1).seconds
    end_ns = json.loads((bench.work / ".simrun/seed-1/result.json").read_text())["virtual_ns"]
    why = [SIMRUN, "why", "seed-1", "-moments", "1", "-from", f"{end_ns // 1000 - 1000}us", "-snapshots", "stats"]
    few, many = (checked([*why, "-samples", str(n)], bench.work, 0) for n in (1, 1 + samples))
    branches, kib = many.stats()
    each = (many.seconds - few.seconds) / samples
    note = "" if branches == samples else f"; only {branches} of {samples} were branches"
    print(
        f"{name:24} a branch {each * 1000:.1f} ms, a straight run {straight * 1000:.0f} ms,"
        f" the snapshot {kib / 1024:.0f} MiB{note}",
        flush=True,
    )


def part_branch(bench: Bench, wanted: re.Pattern[str]) -> None:
    checked(["cc", "-O1", "-o", "idle", str(SOURCES / "idle.c")], bench.work, 0)
    for processes, mib in (1, 1), (1, 10), (1, 100), (3, 10), (30, 10):
        if wanted.search(name := f"branch-{processes}x{mib}MiB"):
            branch_cost(bench, name, ["./idle", str(processes), str(mib)], bench.runs(200))
    if wanted.search("branch-etcd") and shutil.which("etcd"):
        branch_cost(bench, "branch-etcd", [str(SOURCES / "etcd.sh")], bench.runs(100))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    names = "a regular expression for test-NAME, rate-BUG, bug-BUG, explore and branch-NAME"
    parser.add_argument("names", nargs="?", default="", help=names)
    parser.add_argument("--scale", type=float, default=1, help="multiplies the numbers of runs")
    args = parser.parse_args()
    parts: list[Callable[[Bench, re.Pattern[str]], None]] = [
        part_tests,
        part_flaky,
        part_branch,
        part_explore,
        part_stock,
        part_bugs,
    ]
    with tempfile.TemporaryDirectory() as directory:
        work = Path(directory)
        folder = os.environ.get("BUGS")
        bugs = list(stock_bugs(work)) if folder else []
        bench = Bench(work, old_simrun(), args.scale, bugs)
        print("runs per CPU second, unless a line says otherwise")
        for part in parts:
            part(bench, re.compile(args.names))


if __name__ == "__main__":
    main()
