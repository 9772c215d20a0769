"""Shows, as TAP, that each aim fails its bug and passes its control."""

import shlex
from collections.abc import Iterator
from pathlib import Path

from bench.building import Skipped
from bench.measuring import Bug, Json, read_run, run_all
from bench.scoreboard.rows import SETTINGS, Row


def passes(results: list[Json]) -> bool:
    verdicts = {result["verdict"] for result in results}
    return "pass" in verdicts and "fail" not in verdicts and all(result["class"] != "harness" for result in results)


def shows_bug(row: Row, run: Json) -> bool:
    if not row.library:
        return row.cause.is_shown_by(run)
    run["result"]["vary"] = row.library.bugs[row.name].values | row.library.bugs[row.name].aim_values
    return list(row.library.fitting(run)) == [row.name]


def check_row(row: Row, bug: Bug, simrun: Path, runs: int | None) -> Iterator[tuple[bool, str, str]]:
    """Yields whether a test passed, its name, and simrun's report."""

    def run(options: list[str]) -> tuple[list[Json], str]:
        return run_all(simrun, bug.directory, [*options, "-q", *SETTINGS], bug.command)

    results, report = run(shlex.split(row.aim))
    if row.family == "controls":
        had_effect = any(kind["effective"] for result in results for kind in result.get("faults", {}).values())
        all_pass = all(result["verdict"] == "pass" for result in results)
        yield passes(results) and (not row.exact_aim or (had_effect and all_pass)), "passes with the aim", report
        searches = {"a sweep": ["-seeds", f"1-{runs}", *row.sweeps.get("plain", [])]}
        searches["a hunt"] = ["hunt", "-runs", str(runs), *row.hunt]
    else:
        stored = [read_run(bug.directory / result["run_folder"]) for result in results if "run_folder" in result]
        yield any(shows_bug(row, own) for own in stored), "the aim shows the bug", report
        searches = {"without faults": ["-faults", "none"]}
    for title, options in searches.items() if row.family != "controls" or (runs and row.sweeps) else []:
        results, report = run(options)
        yield passes(results), f"passes {title}", report


def check(rows: list[Row], binary: bytes, runs: int | None) -> int:
    count = status = 0
    for row in rows:
        try:
            with row.workspace(binary) as (simrun, bug):
                for passed, title, report in check_row(row, bug, simrun, runs):
                    count, status = count + 1, status | (not passed)
                    lines = [] if passed else report.splitlines()[-30:]
                    print(f"{'ok' if passed else 'not ok'} {count} - {row.name}: {title}", *lines, sep="\n# ")
        except Skipped as reason:
            count += 1
            print(f"ok {count} - {row.name} # SKIP {reason}")
    print(f"1..{count}")
    return status
