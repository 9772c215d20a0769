#!/usr/bin/env python3
"""Measures bench/results/README.md with one build on this machine, and writes its tables.

The scoreboard stores each search, so a later call makes only the missing ones. The page needs them all.
The results belong to a binary, which names its commit. So measure copies, which the next make does not replace.
"""

import argparse
import shlex
import signal
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.building import digest  # noqa: E402
from bench.measuring import ROOT, CannotMeasure, Json, machine, read_json  # noqa: E402
from bench.results.searches import SETS, SearchSet  # noqa: E402
from bench.results.speed import measure_speed  # noqa: E402
from bench.results.tables import all_tables, fill  # noqa: E402
from bench.scoreboard.rows import CACHE  # noqa: E402
from bench.scoreboard.run import save  # noqa: E402

PAGE = ROOT / "bench/results/README.md"
GENERATORS_PAGE = ROOT / "docs/design/hunt.md"


def run_commands(commands: list[list[str]], jobs: int) -> None:
    """Their statuses say nothing here: a failed control is a result, and an error leaves a search missing."""
    running: list[subprocess.Popen[bytes]] = []
    try:
        while commands or running:
            while commands and len(running) < jobs:
                running.append(
                    subprocess.Popen([sys.executable, *commands.pop(0)], stdout=subprocess.DEVNULL, process_group=0)
                )
            time.sleep(0.1)
            running = [process for process in running if process.poll() is None]
    finally:
        for process in running:
            process.terminate()
        for process in running:
            process.wait()


def stored_speed(binary: Path) -> Json:
    path = CACHE / digest(binary.read_bytes()) / f"speed-{digest(machine().encode())}.json"
    speed: Json = read_json(path, None) or measure_speed(str(binary))
    path.parent.mkdir(parents=True, exist_ok=True)
    save(path, speed)
    return speed


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("build", type=Path, help="a folder with copies of simrun-metered and simrun-debug")
    add("--jobs", type=int, default=2, help="searches at a time; default 2")
    add("--only", action="append", choices=[*SETS, "speed"], help="measure this, and write nothing; may be repeated")
    args = parser.parse_args()
    if args.jobs < 1:
        parser.error("--jobs must be greater than zero")
    return args


def main() -> None:
    args = parse_arguments()
    metered, binary = (args.build.resolve() / name for name in ("simrun-metered", "simrun-debug"))
    if not (metered.is_file() and binary.is_file()):
        raise CannotMeasure(f"{args.build}: a binary is missing; run make build/simrun-metered build/simrun-debug")
    version, other = (subprocess.check_output([own, "-version"], text=True).split()[1] for own in (binary, metered))
    if version != other:
        raise CannotMeasure(f"{args.build}: the binaries are of {version} and {other}; build both again")
    sets = [SearchSet(name, str(metered), str(binary)) for name in args.only or SETS if name in SETS]
    run_commands([own.command(row) for own in sets for row in own.missing()], args.jobs)
    if missing := [shlex.join(own.command(row)) for own in sets for row in own.missing()]:
        raise CannotMeasure("\n".join(["some searches have no result; these commands say why:", *missing]))
    speed = stored_speed(binary) if not args.only or "speed" in args.only else {}
    if not args.only:
        searches = {own.name: [search for row in own.rows for search in own.stored(row)] for own in sets}
        tables = all_tables(version, searches, speed)
        generators = fill(GENERATORS_PAGE.read_text(), {"generators": tables.pop("generators")})
        PAGE.write_text(fill(PAGE.read_text(), tables))
        GENERATORS_PAGE.write_text(generators)
        print(f"wrote {PAGE} and {GENERATORS_PAGE}; compare their text and the README with the new tables")


if __name__ == "__main__":
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    try:
        main()
    except (CannotMeasure, OSError, subprocess.CalledProcessError) as error:
        sys.exit(str(error))
