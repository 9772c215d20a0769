#!/usr/bin/env python3
"""Compares `simrun flaky` with eight native loops, on tests that real projects reported as flaky and then fixed.

Each row has three measurements: simrun and the loops on the flaky version, and simrun on the fixed version.
Each is appended to results.jsonl in the cache as it ends, and a later call makes only those that the file lacks.
"""

import argparse
import json
import re
import sys
from dataclasses import asdict
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.flaky.measure import Budget, Result, natively, under_simrun  # noqa: E402
from bench.flaky.table import CACHE, Row, RowError, locked, prepare, read_rows  # noqa: E402

PARTS = ["simrun", "native", "fixed"]

Results = dict[tuple[str, str], Result]  # by row and part; a part may end with the options of its search


def read_results(path: Path) -> Results:
    """A later line replaces an earlier one."""
    records = map(json.loads, path.read_text().splitlines() if path.exists() else [])
    return {(record["row"], record["part"]): Result(**record["result"]) for record in records}


def measure(row: Row, part: str, options: list[str], args: argparse.Namespace) -> Result:
    cpu_seconds = args.fixed_budget if part == "fixed" and args.fixed_budget else args.budget
    budget = Budget(cpu_seconds, max(round(cpu_seconds * args.wall_factor), 1))
    version = prepare(row, args.cache, fixed=part == "fixed")
    extra = [*options, "-fail-on", "likely"] if args.likely else options
    return natively(version, budget) if part == "native" else under_simrun(version, budget, extra=extra)


def searches(part: str, args: argparse.Namespace) -> dict[str, list[str]]:
    """The options of each search, by the name of its result."""
    if part == "native":
        return {part: []}
    shrink = ["-shrink", "0"] if args.no_shrink else []
    lists = [["-seed", str(seed + 1), *shrink] for seed in range(args.seeds)] or [shrink]
    return {" ".join([part, *options]): options for options in lists}


def measure_row(row: Row, results: Results, args: argparse.Namespace) -> None:
    for part in args.parts:
        if part == "fixed" and not row.fixed:
            continue
        if args.prepare:
            prepare(row, args.cache, fixed=part == "fixed")
            continue
        for name, options in searches(part, args).items():
            if (row.name, name) in results and not args.again:
                continue
            result = results[row.name, name] = measure(row, part, options, args)
            with (args.cache / args.results).open("a") as log:
                print(json.dumps({"row": row.name, "part": name, "result": asdict(result)}), file=log)
            print(f"{row.name}, {name}: {cell(result)}", file=sys.stderr)


def cell(result: Result | None) -> str:
    if not result:
        return "not measured"
    word = "**found**" if result.found else "none" if result.outcome == "passed" else f"`{result.outcome}`"
    if result.likelihood:
        word += f" ({result.likelihood})"
    return f"{word}, {result.cpu_seconds:.1f} s, {result.runs:,} run{'' if result.runs == 1 else 's'}"


def names_fix(row: Row, find: Result) -> bool:
    return row.names_changed_line("\n".join(find.explanation))


def print_table(rows: list[Row], results: Results) -> None:
    print("| Row | Reported cause | simrun | Its cause | Names the fix | Native loops | simrun, fixed version |")
    print("|---|---|---|---|---|---|---|")
    named = 0
    for row in rows:
        simrun, native, fixed = (results.get((row.name, part)) for part in PARTS)
        kinds = names = ""
        if simrun and simrun.found:
            kinds = ", ".join(simrun.kinds).replace("-", " ") or "none"
            names = "yes" if names_fix(row, simrun) else "no"
            named += names == "yes"
        cells = [f"[{row.name}]({row.report})", row.cause, cell(simrun), kinds, names, cell(native), cell(fixed)]
        print(f"| {' | '.join(cells)} |")
    print()
    for part in PARTS:
        measured = [results[row.name, part] for row in rows if (row.name, part) in results]
        likely = "" if part == "native" else f", {sum(result.likelihood == 'likely' for result in measured)} likely"
        print(f"{part}: {sum(result.found for result in measured)} found of {len(measured)}{likely}")
    print(f"finds of simrun that name a function that the fix changed: {named}")


def print_searches(rows: list[Row], results: Results, names: list[str]) -> None:
    print(f"| Row | {' | '.join(names)} |")
    print("|---" * (1 + len(names)) + "|")
    for row in rows:
        print(f"| {row.name} | {' | '.join(cell(results.get((row.name, name))) for name in names)} |")
    print()
    for name in names:
        measured = [results[row.name, name] for row in rows if (row.name, name) in results]
        print(f"{name}: {sum(result.found for result in measured)} found of {len(measured)}")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="?", default="", help="a regular expression for the rows")
    parser.add_argument("--cache", type=Path, default=CACHE)
    parser.add_argument("--budget", type=float, default=60, help="CPU seconds for each measurement; default 60")
    parser.add_argument("--fixed-budget", type=float, help="CPU seconds for a fixed version; default: --budget")
    parser.add_argument("--wall-factor", type=float, default=8, help="the wall-clock limit, in budgets; default 8")
    parser.add_argument("--part", dest="parts", action="append", choices=PARTS, help="measure only this; repeatable")
    parser.add_argument("--likely", action="store_true", help="go on after a find that is not likely")
    parser.add_argument("--seeds", type=int, default=0, metavar="N", help="search with each of the seeds 1 to N")
    parser.add_argument("--no-shrink", action="store_true", help="do not shrink finds")
    parser.add_argument("--results", default="results.jsonl", help="the file in the cache; use one for each binary")
    parser.add_argument("--again", action="store_true", help="also repeat the measurements that have results")
    parser.add_argument("--prepare", action="store_true", help="only download and build")
    parser.add_argument("--table", action="store_true", help="only print the results so far")
    parser.add_argument("--reserved", action="store_true", help="also the reserved rows; only for final figures")
    args = parser.parse_args()
    args.cache = args.cache.resolve()
    args.parts = args.parts or PARTS
    return args


def main() -> int:
    args = parse_arguments()
    rows = [row for row in read_rows() if re.search(args.names, row.name) and (args.reserved or not row.reserved)]
    if not rows:
        raise SystemExit(f"no row matches '{args.names}'")
    results = read_results(args.cache / args.results)
    status = 0
    for row in [] if args.table else rows:
        try:
            with locked(row, args.cache):
                measure_row(row, results, args)
        except RowError as error:
            print(f"{row.name}: {error}", file=sys.stderr)
            status = 1
    if args.prepare:
        return status
    if args.seeds or args.no_shrink:
        print_searches(rows, results, [name for part in args.parts for name in searches(part, args)])
    else:
        print_table(rows, results)
    return status


if __name__ == "__main__":
    sys.exit(main())
