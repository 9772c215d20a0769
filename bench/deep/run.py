#!/usr/bin/env python3
"""The benchmark of deep bugs: how often a search finds each in a CPU minute. See README.md.

list     prints the bugs
build    builds their workloads, and prints the directories
check    shows, as TAP, that each bug's aimed faults cause its failure and that its control passes
measure  spends the budget of each bug and search, continuing from the results file, and prints their table
recall   hunts each old release once for each search and seed, and prints which bugs were found when; see recall.md
table    prints the tables of all results
"""

import argparse
import csv
import fcntl
import hashlib
import itertools
import json
import math
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import tomllib
import urllib.parse
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import astuple, dataclass, fields
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.deep import recall  # noqa: E402
from bench.deep.rates import HEADING, Result, columns  # noqa: E402
from bench.measuring import SIMRUN, Bug, CannotMeasure, Cause, Json, search_once, simrun_arguments  # noqa: E402

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("DEEP_DIR", HERE.parents[1] / "build/cache/deep"))
# Hashes must not depend on where a workload was built, or on the caller's PATH.
GUEST_SETTINGS = ["-at", "/deep", "-env", "PATH=/deep/.bin:/usr/bin:/bin:/usr/sbin:/sbin", "-q"]
SEEDS_PER_ATTEMPT = 100_000
ENOUGH_FINDS = 10
SKIP_STATUS = 77


@dataclass
class Row:
    """A table of a folder's bugs.toml. README.md describes the keys."""

    name: str
    folder: Path
    origin: str
    report: str
    cause: str
    command: str
    control: str
    seeds: str
    aim: str
    failure: str
    hunt: str = ""
    revision: int = 1

    @property
    def held_out(self) -> bool:
        return self.name in (HERE / "held-out.txt").read_text().splitlines()


class CannotBuild(Exception):
    """This machine lacks a tool or a package that the workload needs."""


def read_rows() -> list[Row]:
    rows = []
    for path in HERE.glob("bugs/*/bugs.toml"):
        try:
            rows += [Row(name, path.parent, **keys) for name, keys in tomllib.loads(path.read_text()).items()]
        except (TypeError, tomllib.TOMLDecodeError) as error:
            raise SystemExit(f"{path}: {error}") from error
    return sorted(rows, key=lambda row: row.name)


def digest(paths: list[Path]) -> str:
    return hashlib.sha256(b"".join(path.read_bytes() for path in paths)).hexdigest()[:8]


def build_name(folder: Path) -> str:
    """Each version of the sources has its own directory, so that several checkouts can share the root."""
    paths = sorted([*folder.rglob("*"), *folder.parent.glob("lib/**/*")])
    return f"{folder.name}-{digest([path for path in paths if path.is_file() and path.name != 'bugs.toml'])}"


def build(folder: Path, root: Path) -> Path:
    directory = root.resolve() / build_name(folder)
    directory.mkdir(parents=True, exist_ok=True)
    with (root / f"{folder.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (directory / ".built").exists():
            status = subprocess.call([folder / "build.sh", directory], cwd=folder, stdout=sys.stderr)
            if status == SKIP_STATUS:
                raise CannotBuild(f"{folder.name}/build.sh lacks a tool or a package")
            if status:
                raise SystemExit(f"{folder}/build.sh exited with status {status}")
            (directory / ".built").touch()
    return directory


@contextmanager
def workload(folder: Path, args: argparse.Namespace) -> Iterator[Path]:
    """A private copy of the build, because simrun writes its run directories there."""
    built = build(folder, args.build)
    with tempfile.TemporaryDirectory(dir=args.build, prefix="run-") as directory:
        work = Path(directory) / "work"
        shutil.copytree(built, work, symlinks=True)
        (work / ".bin").mkdir()
        (work / ".bin/simrun").symlink_to(args.simrun)  # older releases do not add themselves to the guests' PATH
        yield work


# ---- check ----

Check = tuple[str, str, str, Callable[[list[Json]], bool]]  # its name, options, command, and test of the results
SHOWS = "the aimed faults show the bug"
PASSES = "the workload passes without faults"
CONTROL_PASSES = "the control passes with the aimed faults"


def run_all(simrun: str, directory: Path, options: str, command: str) -> tuple[list[dict[str, object]], str]:
    arguments = simrun_arguments([*shlex.split(options), *GUEST_SETTINGS], shlex.split(command))
    done = subprocess.run([simrun, *arguments], cwd=directory, stdin=subprocess.DEVNULL, capture_output=True)
    return [json.loads(line) for line in done.stdout.splitlines()], done.stderr.decode(errors="replace")


def passes(results: list[Json]) -> bool:
    verdicts = {result["verdict"] for result in results}
    return "pass" in verdicts and "fail" not in verdicts and all(result["class"] != "harness" for result in results)


def check_runs(row: Row, args: argparse.Namespace) -> Iterator[Check]:
    yield SHOWS, row.aim, row.command, lambda results: any(map(Cause(row.failure).has_symptom, results))
    yield PASSES, "-faults none", row.command, passes
    yield CONTROL_PASSES, row.aim, row.control, passes
    if args.control_runs:
        yield "the control passes a sweep", f"-seeds 1-{args.control_runs} {row.seeds}", row.control, passes
        yield "the control passes a hunt", f"hunt -runs {args.control_runs} {row.hunt}", row.control, passes


def recall_check_runs(bug: recall.FixedBug) -> Iterator[Check]:
    """A control has bugs that were fixed later or never, so it need not pass a search."""
    release, values = bug.release, bug.aimed_values

    def shows_only_it(results: list[Json]) -> bool:
        runs = [result | {"vary": values} for result in results]
        return [b for b in recall.read_bugs() if b.release == release and any(map(b.is_shown_by, runs))] == [bug]

    aim = f"{bug.aim} -epoch 2027-01-01"
    yield f"{SHOWS}, and no other", aim, release.command(release.version, values), shows_only_it
    yield PASSES, "-faults none", release.command(release.version, values), passes
    yield CONTROL_PASSES, aim, release.command(bug.fixed, values), passes


def check_row(row: Row | recall.FixedBug, args: argparse.Namespace) -> Iterator[tuple[bool, str, str]]:
    """Yields whether a test passed, its name, and simrun's report."""
    checks = check_runs(row, args) if isinstance(row, Row) else recall_check_runs(row)
    with workload(row.folder, args) as directory:
        for name, options, command, is_right in checks:
            results, report = run_all(args.simrun, directory, options, command)
            yield is_right(results), name, report


def check(rows: list[Row | recall.FixedBug], args: argparse.Namespace) -> int:
    count = failed = 0
    for row in rows:
        try:
            for passed, name, report in check_row(row, args):
                count += 1
                print(f"{'ok' if passed else 'not ok'} {count} - {row.name}: {name}", flush=True)
                if not passed:
                    failed += 1
                    print("\n".join(f"# {line}" for line in report.splitlines()[-30:]))
        except CannotBuild as reason:
            count += 1
            print(f"ok {count} - {row.name} # SKIP {reason}")
    print(f"1..{count}")
    return int(failed > 0)


# ---- measure ----


def read_results(path: Path) -> list[Result]:
    if not path.exists():
        return []
    lines = list(csv.reader(path.read_text().splitlines(), delimiter="\t"))[1:]
    return [
        Result(bug, int(revision), binary, search, int(attempt), int(found), int(runs), int(calls), float(cpu), int(n))
        for bug, revision, binary, search, attempt, found, runs, calls, cpu, n in lines
    ]


def append_result(path: Path, result: Result) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        writer = csv.writer(file, delimiter="\t", lineterminator="\n")
        if not path.stat().st_size:
            writer.writerow(field.name for field in fields(Result))
        writer.writerow(astuple(result))


def search_options(row: Row, search: str, attempt: int, cap: int) -> list[str]:
    kind, *extra = shlex.split(search)
    if kind == "seeds":
        first = (attempt - 1) * SEEDS_PER_ATTEMPT + 1
        return ["-seeds", f"{first}-{first + cap - 1}", *shlex.split(row.seeds), *extra]
    return ["hunt", "-seed", str(attempt), "-runs", str(cap), "-shrink", "0", *shlex.split(row.hunt), *extra]


def cells(row: Row, results: list[Result]) -> dict[tuple[str, str], dict[int, Result]]:
    """The results by search and binary, and then by seed. A later line had higher caps, and replaces an earlier one."""
    grouped: dict[tuple[str, str], dict[int, Result]] = {}
    for result in results:
        if (result.bug, result.revision) == (row.name, row.revision):
            grouped.setdefault((result.search, result.binary), {})[result.attempt] = result
    return grouped


def make_search(row: Row, search: str, attempt: int, args: argparse.Namespace) -> Result:
    options = [*search_options(row, search, attempt, args.cap), *GUEST_SETTINGS, "-snapshots", "stats"]
    with workload(row.folder, args) as directory:
        bug = Bug(row.name, Cause(row.failure), directory, shlex.split(row.command))
        cost = search_once(bug, options, args.cpu_cap, args.simrun)
    outcome = "found in run" if cost.found else "not found up to run"
    print(f"  {row.name}, {search} {attempt}: {outcome} {cost.runs}, {cost.seconds:.1f} s", file=sys.stderr)
    key = (row.name, row.revision, args.label, search, attempt)
    return Result(*key, int(cost.found), cost.runs, cost.syscalls, round(cost.seconds, 2), cost.other_failures)


def measure(row: Row, search: str, args: argparse.Namespace) -> None:
    """The last search may exceed the budget. If it were cut short, a larger budget would have to repeat it."""
    stored = cells(row, read_results(args.results)).get((search, args.label), {})
    finds, seconds = 0, 0.0
    for attempt in itertools.count(1):
        if attempt > args.attempts or finds >= ENOUGH_FINDS or seconds >= args.budget:
            return
        result = stored.get(attempt)
        if not (result and (result.found or result.runs >= args.cap or result.seconds >= args.cpu_cap)):
            result = make_search(row, search, attempt, args)
            append_result(args.results, result)
        finds += result.found
        seconds += result.seconds


def print_table(rows: list[Row], results: list[Result]) -> None:
    for title, held_out in (("bugs for tuning", False), ("held-out bugs", True)):
        lines = [
            f"{row.name:26} {columns(list(cell.values()))}  {search} ({binary})"
            for row in rows
            if row.held_out == held_out
            for (search, binary), cell in sorted(cells(row, results).items())
        ]
        if lines:
            print(f"{title:26} {HEADING}  search", *lines, "", sep="\n")


# ---- recall ----


def hunt_release(release: recall.Release, search: str, seed: int, args: argparse.Namespace) -> recall.Hunt:
    """Makes the hunt, unless one with the same sources and arguments has lasted as long."""
    newest = [bug.fixed for bug in recall.read_bugs() if bug.release == release][-1]
    arguments = release.hunt_arguments(newest if args.fixed else release.version, search, seed, GUEST_SETTINGS)
    hunt = recall.Hunt(build_name(release.folder), args.label, search + ", fixed" * args.fixed, seed)
    name = urllib.parse.quote_plus(f"{hunt.build}-{hunt.binary}-{hunt.search}-{seed}.json")
    path = args.results.parent / "recall" / name
    if path.exists() and (stored := recall.read_hunt(path)).arguments == arguments and stored.covers(args.cpu_cap):
        return stored
    hunt.arguments = arguments
    with workload(release.folder, args) as directory:
        hunt.make(args.simrun, directory, args.cpu_cap)
    hunt.save(path)
    return hunt


def measure_recall(bugs: list[recall.FixedBug], args: argparse.Namespace) -> bool:
    """Returns whether all hunts have a result. One that has none must not cost those of the others."""
    releases, is_complete = {bug.folder: bug.release for bug in bugs}.values(), True
    for seed, search, release in itertools.product(range(1, args.attempts + 1), args.search, releases):
        try:
            recall.print_other_failures(release.folder, hunt_release(release, search, seed, args))
        except CannotMeasure as reason:
            print(reason, file=sys.stderr)
            is_complete = False
        print(flush=True)
    return is_complete


def print_recall(bugs: list[recall.FixedBug], args: argparse.Namespace) -> None:
    folders = {build_name(bug.folder): bug.folder for bug in bugs}
    hunts = map(recall.read_hunt, args.results.parent.glob("recall/*.json"))
    recall.print_report(bugs, [(folders[hunt.build], hunt) for hunt in hunts if hunt.build in folders])


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("mode", choices=["list", "build", "check", "measure", "recall", "table"])
    parser.add_argument("names", nargs="?", default="", help="a regular expression for the bugs")
    parser.add_argument("--set", choices=["all", "tuning", "held-out"], default="all", help="which of them")
    parser.add_argument("--simrun", default=SIMRUN, help="the binary; default: $SIMRUN or build/simrun")
    parser.add_argument("--label", help="the binary's name in the results; default: a hash of it")
    search_help = (
        "seeds or hunt (recall: hunt or vary), with further options, as in 'hunt -feedback none'; may be repeated"
    )
    parser.add_argument("--search", action="append", help=search_help)
    parser.add_argument("--budget", type=float, default=math.inf, help="CPU seconds for each bug and search")
    parser.add_argument("--attempts", type=int, help="at most this many seeds; default without --budget: 1; recall: 2")
    parser.add_argument("--cap", type=int, default=5000, help="runs of one search")
    parser.add_argument("--cpu-cap", type=float, help="CPU seconds of one search; default: 60; recall: 300")
    parser.add_argument("--fixed", action="store_true", help="recall: hunt the versions that have all the fixes")
    parser.add_argument("--control-runs", type=int, default=0, help="check: also sweep and hunt each control")
    parser.add_argument("--build", type=Path, default=CACHE / "build", help="default: $DEEP_DIR/build")
    parser.add_argument("--results", type=Path, default=CACHE / "results.tsv", help="default: $DEEP_DIR/results.tsv")
    args = parser.parse_args()
    kinds = ["hunt", "vary"] if args.mode == "recall" else ["seeds", "hunt"]
    args.search = args.search or kinds
    if args.mode == "recall":
        args.attempts, args.cpu_cap = args.attempts or 2, args.cpu_cap or max(recall.MARKS)
    args.attempts = args.attempts or (1 if args.budget == math.inf else math.inf)
    args.cpu_cap = min(args.cpu_cap or 60, args.budget)
    args.simrun = str(Path(args.simrun).resolve())
    if any(search.partition(" ")[0] not in kinds for search in args.search):
        parser.error(f"a search must begin with {' or '.join(kinds)}")
    if args.mode in ("check", "measure", "recall"):
        if not os.access(args.simrun, os.X_OK):
            parser.error(f"cannot execute {args.simrun}; build it, or give --simrun")
        args.label = args.label or digest([Path(args.simrun)])
    return args


def main() -> int:
    args = parse_arguments()

    def is_chosen(name: str, held_out: bool) -> bool:
        return bool(re.search(args.names, name)) and args.set in ("all", "held-out" if held_out else "tuning")

    rows = [row for row in read_rows() if args.mode != "recall" and is_chosen(row.name, row.held_out)]
    bugs = [bug for bug in recall.read_bugs() if args.mode != "measure" and is_chosen(bug.name, bug.reserved)]
    both: list[Row | recall.FixedBug] = [*rows, *bugs]
    if not both:
        raise SystemExit("no bug matches; the mode list prints their names")
    if args.mode == "list":
        for row in rows:
            print(f"{row.name} ({row.origin}{', held out' * row.held_out})\n    {row.cause}\n    {row.report}")
        for bug in bugs:
            print(f"{bug.name} (recall{', reserved' * bug.reserved})\n    {bug.cause}\n    {bug.report}")
    elif args.mode == "build":
        print(*(build(folder, args.build) for folder in sorted({row.folder for row in both})), sep="\n")
    elif args.mode == "check":
        return check(both, args)
    elif args.mode == "recall":
        is_complete = measure_recall(bugs, args)
        print_recall(bugs, args)
        return int(not is_complete)
    elif args.mode == "measure":
        for row in rows:
            for search in args.search:
                measure(row, search, args)
        print_table(rows, [r for r in read_results(args.results) if r.binary == args.label and r.search in args.search])
    else:
        print_table(rows, read_results(args.results))
        print_recall(bugs, args)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (CannotBuild, CannotMeasure) as reason:
        sys.exit(str(reason))
