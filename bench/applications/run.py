#!/usr/bin/env python3
"""Installs and checks the applications' bugs, which the scoreboard measures. See README.md.

install  downloads and builds both versions
check    shows, as TAP, that the aimed faults fail only the affected version
"""

import argparse
import json
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.applications.bugs import Bug, MissingTool, read_bugs  # noqa: E402
from bench.measuring import SIMRUN  # noqa: E402


def command(simrun: Path, options: list[str], version: str) -> list[str]:
    """Runs must not depend on the path of the workspace, or on the caller's PATH."""
    guests = ["-at", "/app", "-env", "PATH=/usr/bin:/bin", "-env", f"VERSION={version}"]
    return [str(simrun), *options, "-j", "1", *guests, "./test.sh"]


def parse_runs(text: str) -> list[dict[str, Any]]:
    """The last line may be incomplete."""
    return [json.loads(line) for line in text.split("\n")[:-1]]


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
                passed = any(bug.expected.is_shown_by(work / run["run_folder"]) for run in runs if "run_folder" in run)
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


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("mode", choices=["install", "check"])
    parser.add_argument("names", nargs="?", default="", help="a regular expression for the bugs")
    parser.add_argument("--simrun", type=Path, default=SIMRUN, help="the binary; default: $SIMRUN or build/simrun")
    args = parser.parse_args()
    args.simrun = args.simrun.resolve()
    if args.mode == "check" and not os.access(args.simrun, os.X_OK):
        parser.error(f"cannot execute {args.simrun}; build it, or give --simrun")
    return args


def main() -> int:
    args = parse_arguments()
    bugs = [bug for bug in read_bugs() if re.search(args.names, bug.name)]
    if not bugs:
        raise SystemExit("no bug matches; bugs.toml has their names")
    if args.mode == "check":
        return check(bugs, args.simrun)
    for bug in bugs:
        print(bug.install("affected")[0], bug.install("fixed")[0], flush=True)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except MissingTool as reason:
        sys.exit(str(reason))
