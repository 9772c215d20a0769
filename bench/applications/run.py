#!/usr/bin/env python3
"""The benchmark of applications' bugs: the CPU seconds until a hunt reports each. See README.md.

install  downloads and builds both versions
check    shows, as TAP, that the aimed faults fail only the affected version
measure  runs the hunts that have no result yet, and prints the table
table    prints the results so far
"""

import argparse
import hashlib
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "flaky"))
sys.dont_write_bytecode = True
from bugs import CACHE, Bug, MissingTool, read_bugs  # noqa: E402
from measure import POLL_SECONDS, SIMRUN, tree_cpu_seconds  # type: ignore[import-not-found]  # noqa: E402

RUNS = ".simrun/runs.jsonl"
FIND = re.compile(r"^failure (\d+) of \d+,.*?^reproduce: [^\n]*?(\.simrun/\S+)", re.MULTILINE | re.DOTALL)


@dataclass
class Result:
    outcome: str  # found; missed: the budget is spent; ended: the hunt ended before that
    cpu_seconds: float
    runs: int
    finds: int
    rank: int = 0
    text: str = ""


def command(simrun: Path, options: list[str], version: str) -> list[str]:
    """Runs must not depend on the path of the workspace, or on the caller's PATH."""
    guests = ["-at", "/app", "-env", "PATH=/usr/bin:/bin", "-env", f"VERSION={version}"]
    return [str(simrun), *options, "-j", "1", *guests, "./test.sh"]


def parse_runs(text: str) -> list[dict[str, Any]]:
    """The last line may be incomplete."""
    return [json.loads(line) for line in text.split("\n")[:-1]]


# ---- check ----


def check_bug(bug: Bug, simrun: Path) -> Iterator[tuple[bool, str, str]]:
    """Yields whether a test passed, its name, and simrun's report."""
    for version, options, must_fail, name in (
        ("affected", "-faults none", False, "the affected version passes without faults"),
        ("affected", bug.aim, True, "the aimed faults show the bug"),
        ("fixed", bug.aim, False, "the fixed version passes with the aimed faults"),
    ):
        with bug.workspace(version) as work:
            arguments = command(simrun, [*shlex.split(options), "-q", "-json", "-"], version)
            done = subprocess.run(arguments, cwd=work, stdin=subprocess.DEVNULL, capture_output=True)
            runs = parse_runs(done.stdout.decode())
            if must_fail:
                passed = any(bug.is_shown_by(work / run["run_folder"]) for run in runs if "run_folder" in run)
            else:
                had_effect = any(kind["effective"] for run in runs for kind in run["faults"].values())
                passed = {run["verdict"] for run in runs} == {"pass"} and had_effect == (options == bug.aim)
        yield passed, name, done.stderr.decode(errors="replace")


def check(bugs: list[Bug], simrun: Path) -> int:
    count = failed = 0
    for bug in bugs:
        try:
            for passed, name, report in check_bug(bug, simrun):
                count += 1
                print(f"{'ok' if passed else 'not ok'} {count} - {bug.name}: {name}", flush=True)
                if not passed:
                    failed += 1
                    print("\n".join(f"# {line}" for line in report.splitlines()[-30:]))
        except MissingTool as reason:
            count += 1
            print(f"ok {count} - {bug.name} # SKIP {reason}")
    print(f"1..{count}")
    return int(failed > 0)


# ---- measure ----


def watch(pid: int, bug: Bug, work: Path, budget: float) -> float:
    """Waits for the bug's find, the end of the budget or the end of the hunt. Returns the CPU seconds so far.

    A hunt prints a failed run before it shrinks it, so a run directory is final only once the next run is printed.
    """
    runs: list[dict[str, Any]] = []
    partial, seconds = b"", 0.0
    with (work / RUNS).open("rb") as file:
        while True:
            has_ended = os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT)
            seconds = max(seconds, tree_cpu_seconds(pid))
            *lines, partial = (partial + file.read()).split(b"\n")
            runs = [*runs[-1:], *map(json.loads, lines)]
            names = [run["run_folder"] for run in runs[:-1] if "run_folder" in run]
            # A run with several symptoms has further directories, NAME.2 and so on.
            directories = [path for name in names for suffix in ("", ".[0-9]") for path in work.glob(name + suffix)]
            if has_ended or seconds >= budget or any(map(bug.is_shown_by, directories)):
                return seconds
            time.sleep(POLL_SECONDS)


def hunt(bug: Bug, seed: int, args: argparse.Namespace, out: Path) -> Result:
    options = ["hunt", "-seed", str(seed), "-for", f"{args.cpu * args.stretch}s", "-json", RUNS]
    if not args.no_dependency:
        options += [word for node in bug.dependencies for word in ("-dependency", node)]
    with bug.workspace(args.version) as work, (out / "hunt.log").open("w") as log:
        (work / RUNS).parent.mkdir()
        (work / RUNS).touch()
        arguments = command(args.simrun, options, args.version)
        with subprocess.Popen(arguments, cwd=work, stdin=subprocess.DEVNULL, stdout=log, stderr=log) as process:
            try:
                seconds = watch(process.pid, bug, work, args.cpu)
            finally:
                process.send_signal(signal.SIGINT)  # the hunt then prints its finds
        runs = len(parse_runs((work / RUNS).read_text()))
        if not runs:
            raise SystemExit(f"{bug.name}: the hunt made no run; see {log.name}")
        finds = list(FIND.finditer(Path(log.name).read_text(errors="replace")))
        shutil.copy(work / RUNS, out)
        for find in finds:
            if bug.is_shown_by(work / find[2]):
                shutil.copy(work / find[2] / "plan.json", out)
                shutil.copy(work / find[2] / "report.html", out)
                return Result("found", seconds, runs, len(finds), int(find[1]), find[0])
        return Result("missed" if seconds >= args.cpu else "ended", seconds, runs, len(finds))


def read_result(path: Path) -> Result:
    return Result(**json.loads(path.read_text()))


def measure(bug: Bug, seed: int, args: argparse.Namespace) -> None:
    series = f"{args.label}-{args.version}{'-no-dependency' * args.no_dependency}"
    path = CACHE / "results" / series / bug.name / str(seed) / "result.json"
    if path.exists() and ((old := read_result(path)).outcome == "found" or old.cpu_seconds >= args.cpu):
        return
    path.parent.mkdir(parents=True, exist_ok=True)
    result = hunt(bug, seed, args, path.parent)
    path.write_text(json.dumps(asdict(result), indent=1) + "\n")
    print(f"{bug.name}, seed {seed}: {result.outcome} after {result.cpu_seconds:.1f} CPU s", file=sys.stderr)


def print_table(bugs: list[Bug], label: str | None, with_text: bool) -> None:
    for series in sorted(CACHE.glob(f"results/{label or '*'}-*")):
        print(f"{series}\n{'bug':24} seed outcome   CPU s   runs  rank")
        for bug in bugs:
            for path in sorted(series.glob(f"{bug.name}/*/result.json")):
                result = read_result(path)
                cost, rank = f"{result.cpu_seconds:7.1f} {result.runs:6}", f"{result.rank or '-'} of {result.finds}"
                print(f"{bug.name:24} {path.parent.name:>4} {result.outcome:7} {cost}  {rank}")
                if with_text and result.text:
                    print(f"\n{result.text}\n")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("mode", choices=["install", "check", "measure", "table"])
    parser.add_argument("names", nargs="?", default="", help="a regular expression for the bugs")
    parser.add_argument("--simrun", type=Path, default=SIMRUN, help="the binary; default: $SIMRUN or build/simrun")
    parser.add_argument("--label", help="the binary's name in the results; default: a hash of it")
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3], help="one hunt for each; default: 1 2 3")
    parser.add_argument("--cpu", type=int, default=60, help="CPU seconds for one hunt; default: 60")
    parser.add_argument("--stretch", type=int, default=5, help="the hunt's -for, as a multiple of --cpu; default: 5")
    parser.add_argument("--version", choices=["affected", "fixed"], default="affected", help="the version to hunt")
    parser.add_argument("--no-dependency", action="store_true", help="do not name the dependencies")
    parser.add_argument("--text", action="store_true", help="print the text of each find in the table")
    args = parser.parse_args()
    args.simrun = args.simrun.resolve()
    if args.mode in ("check", "measure") and not os.access(args.simrun, os.X_OK):
        parser.error(f"cannot execute {args.simrun}; build it, or give --simrun")
    if args.mode == "measure" and not args.label:
        args.label = hashlib.sha256(args.simrun.read_bytes()).hexdigest()[:8]
    return args


def main() -> int:
    args = parse_arguments()
    bugs = [bug for bug in read_bugs() if re.search(args.names, bug.name)]
    if not bugs:
        raise SystemExit("no bug matches; bugs.toml has their names")
    if args.mode == "check":
        return check(bugs, args.simrun)
    if args.mode == "install":
        for bug in bugs:
            print(bug.install("affected")[0], bug.install("fixed")[0], flush=True)
        return 0
    if args.mode == "measure":
        for seed in args.seeds:
            for bug in bugs:
                measure(bug, seed, args)
    print_table(bugs, args.label, args.text)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except MissingTool as reason:
        sys.exit(str(reason))
