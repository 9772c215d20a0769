#!/usr/bin/env python3
"""The scoreboard: runs and seconds to a failure and to its explanation, for several binaries. See README.md.

The seconds are the cost of the runs for builds with the meter (build/simrun-metered), and otherwise CPU time.

It makes the searches that have no result yet, one at a time, and prints the table. A ratio below 1 means less
cost than the first binary's. A word SIMRUN_DEBUG_NAME=VALUE after a binary sets that variable for its searches.
"""

import argparse
import json
import math
import os
import re
import shlex
import signal
import sys
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.building import Skipped, digest  # noqa: E402
from bench.flaky import table as flaky  # noqa: E402
from bench.flaky.measure import natively, under_simrun  # noqa: E402
from bench.measuring import (  # noqa: E402
    ROOT,
    SIMRUN,
    CannotMeasure,
    Cost,
    Json,
    failure_text,
    has_meter,
    machine,
    read_json,
    search_once,
)
from bench.prices import PRICES  # noqa: E402
from bench.scoreboard import rows as board  # noqa: E402
from bench.scoreboard import scores  # noqa: E402
from bench.scoreboard.check import check  # noqa: E402
from bench.scoreboard.libraries import ALL_LABELS, Library, collect_finds, finish_find  # noqa: E402
from bench.scoreboard.parts import Parts, Share, note_runs, read_parts  # noqa: E402
from bench.scoreboard.rows import FAMILIES, MUTANTS, Row  # noqa: E402

SIMPLER = ["plain", "dense", "loops"]
SUMS = {"shallow and applications": ["shallow", "applications"], "mutants": MUTANTS, "last bugs": ["last", *MUTANTS]}
DEBUG_PREFIX = "SIMRUN_DEBUG_"
TARGET_SEEDS = 3
METERED = str(ROOT / "build/simrun-metered")
EPOCH = "2027-01-01"
# The help of a build up to 0.9.0 has this text. Its hunts cannot mix the real file systems.
POSIX_BY_DEFAULT = b"default: posix in most runs"
SHARED = "shared"  # as Contender.disk: some column is such a build, so all get one file system


@dataclass
class Contender:
    label: str
    binary: bytes  # read once, because a build may replace the file meanwhile
    digest: str
    search: str  # hunt, unexplained, or one of SIMPLER
    options: list[str]
    environment: list[str]
    column: scores.Column = field(default_factory=dict)
    labels: dict[tuple[str, int], list[str]] = field(default_factory=dict)  # of the finds, by library and seed
    costs: dict[tuple[str, int], Cost] = field(default_factory=dict)  # of the searches, by row and seed
    is_metered: bool = False
    disk: str = ""  # the value of --disk, or SHARED


def disk_options(row: Row, who: Contender) -> list[str]:
    """Returns the -disk of a hunt, unless the row or the column has its own. Stock controls would fail on posix."""
    if who.disk == SHARED:
        disk = "ext4" if row.family == "controls" else "posix"
    else:
        disk = who.disk or ("posix" if row.needs_posix else "default")
    return [] if disk == "default" or "-disk" in [*row.options, *row.hunt, *who.options] else ["-disk", disk]


def search_options(row: Row, who: Contender, seed: int) -> list[str]:
    """A metered search has a fixed date, so that it repeats. Its clock is its cost, so its hunt can have a -for."""
    search, date = who.search, ["-epoch", EPOCH] if who.is_metered else []
    if search in SIMPLER:
        return ["-seeds", f"{(seed - 1) * row.runs + 1}-{seed * row.runs}", *date, *row.sweeps[search]]
    shrink = ["-shrink", "0"] if search == "unexplained" else []
    if isinstance(row.source, flaky.Row):
        return ["-seed", str(seed), *shrink]
    budget = ["-for", f"{math.ceil(row.cap)}s"] if who.is_metered and row.family != "controls" else []
    disk = disk_options(row, who)
    return ["hunt", "-seed", str(seed), "-runs", str(row.runs), *date, *budget, *row.hunt, *shrink, *disk]


def measure(row: Row, who: Contender, seed: int, path: Path) -> tuple[Cost, Parts]:
    options, explained = search_options(row, who, seed), who.search == "hunt" and row.family != "controls"
    with row.workspace(who.binary) as (simrun, bug):
        if isinstance(row.source, flaky.Row):
            if who.is_metered:
                raise Skipped("the meter cannot follow the processes of simrun flaky")
            with flaky.locked(row.source, flaky.CACHE):
                version = flaky.prepare(row.source, flaky.CACHE, fixed=row.family == "controls")
                if who.search == "loops":
                    return natively(version, row.cap), {}
                kind = row.cause.explanation if explained else None
                return under_simrun(version, row.cap, simrun, [*options, *who.options], kind), {}
        log = bug.directory.with_name("parts.jsonl")
        log.touch()
        bug.environment = [*who.environment, f"{DEBUG_PREFIX}PARTS={log}"]
        options += [*board.SETTINGS, *who.options]
        is_control = row.family == "controls" and who.search not in SIMPLER
        cost = search_once(bug, options, row.cap, str(simrun), explained=explained, keep=True, is_control=is_control)
        finish_find(bug, cost, simrun, row.cap)
        note_runs(cost, log.read_text())
        if row.library:
            collect_finds(bug, cost, simrun, who.search not in SIMPLER, row.spare, path.with_suffix(".finds"))
        if who.search in SIMPLER:
            cost.first_seconds = 0  # that run has faults
        return cost, read_parts(log.read_text(), cost.runs, cost.found and cost.seconds <= row.cap)


def save(path: Path, stored: Json) -> None:
    unfinished = path.with_suffix(f".{os.getpid()}")
    unfinished.write_text(json.dumps(stored) + "\n")
    unfinished.replace(path)


def stored_search(row: Row, who: Contender, seed: int, args: argparse.Namespace) -> Json | None:
    """A stored result holds on its machine, unless a lower cap has cut its search short."""
    words = [*search_options(row, who, seed), *who.options, *who.environment]
    words += [repr([PRICES, row.cap])] if who.is_metered else []
    settings = digest(repr([row.cause, row.options, row.revision, words, machine()]).encode())
    folder = board.CACHE / ("native" if who.search == "loops" else who.digest)
    path = folder / f"{row.name}-{who.search}-{seed}-{settings}.json"
    stored: Json | None = None if args.again else read_json(path, None)
    if not stored or (stored["cost"]["seconds"] >= stored["cap"] and stored["cap"] < row.cap):
        if args.table:
            return None
        folder.mkdir(parents=True, exist_ok=True)
        cost, parts = measure(row, who, seed, path)
        log = path.with_suffix(".log")
        log.write_text(cost.report)
        brief = replace(cost, report="", reported=[], metered_runs=[])
        stored = {"cap": row.cap, "cost": asdict(brief), "parts": parts, "load": os.getloadavg()[0]}
        save(path, stored)
        print(f"{row.name} {seed}, {who.label}: {cost.runs} runs, {cost.seconds:.1f} s  {log}", file=sys.stderr)
    for find in stored["cost"]["finds"]:
        while row.library and (version := row.library.untried_fix(find)):
            with row.workspace(who.binary) as (simrun, bug):
                row.library.repeat(find, version, simrun, bug.directory)
            save(path, stored)
    stored["cost"]["report"] = path.with_suffix(".log").read_text()
    return stored


def score_library(row: Row, library: Library, who: Contender, seed: int, cost: Cost, lists_finds: bool) -> None:
    for name in library.real_bugs:
        who.column[name, seed] = scores.score_bug(library.cost_of(name, cost), row.cap)
    finds = [find for find in cost.finds if find["failed"] <= row.cap]
    who.labels[row.name, seed] = library.labels(cost, row.cap)
    for find in finds if lists_finds else []:
        label = library.credit(find) or library.label(find)
        print(f"{row.name} {seed}, {who.label}: {label}, {find['failed']:.1f} s, {find['directory']}")
        print(f"    {[fault['kind'] for fault in find['faults']][:8]} {failure_text(find['result'])[:300]!r}")


def table_of_finds(rows: list[Row], contenders: list[Contender]) -> str:
    """What a user would read after the searches of these libraries."""
    kinds, lines = ALL_LABELS, list[list[object]]()
    for who in contenders:
        for seed in sorted({seed for row in rows for name, seed in who.labels if name == row.name}):
            labels = [label for row in rows for label in who.labels.get((row.name, seed), [])]
            lines.append([f"{who.label}, seed {seed}", len(labels), *map(labels.count, kinds)])
    return scores.markdown(["Search", "Finds", *(kind.capitalize() for kind in kinds)], lines)


def score_row(row: Row, who: Contender, args: argparse.Namespace) -> bool:
    """Returns whether the row meets its demand: a control passes, and with --targets some seed finds a bug."""
    if who.search in SIMPLER and who.search not in row.sweeps:
        return True
    if who.search == "hunt" and (row.is_mutant if who.is_metered else row.has_one_bug):
        who = replace(who, search="unexplained")  # as a sweep is
    is_control, has_failed = row.family == "controls", False
    is_target = args.targets and not is_control
    for seed in args.seed or range(1, (TARGET_SEEDS if is_target else row.seeds) + 1):
        if not (stored := stored_search(row, who, seed, args)):
            continue
        cost, parts = Cost(**stored["cost"]), {part: Share(*share) for part, share in stored["parts"].items()}
        who.costs[row.name, seed] = cost
        if row.library:
            score_library(row, row.library, who, seed, cost, args.finds)
            continue
        result = scores.score_control(cost, row.runs) if is_control else scores.score_bug(cost, row.cap)
        who.column[row.name, seed] = result if is_control else replace(result, parts=parts)
        if is_target and result.is_good:
            return True
        has_failed |= result.outcome == "FAILED" or (args.targets and not result.is_good)
    return not has_failed


def sections(rows: list[Row]) -> Iterator[tuple[str, list[Row], bool]]:
    """A title, its rows, and whether it only adds up earlier sections. The reserved rows come last."""
    for reserved, suffix in ((False, ""), (True, ", reserved")):
        own = [row for row in rows if row.reserved == reserved]
        for family in FAMILIES:
            yield family + suffix, [row for row in own if row.family == family], False
        for title, families in SUMS.items():
            members = [row for row in own if row.family in families]
            present = {row.family for row in members}
            if len(present) > 1 and (title != "last bugs" or "last" in present):
                yield title + suffix, members, True


def metered_lines(rows: list[Row], contenders: list[Contender]) -> Iterator[str]:
    """Yields the share of each column's cost that went to the search, and the searches that may not repeat."""
    names = {row.name for row in rows}
    shares = []
    for who in contenders:
        costs = [cost for (name, _), cost in who.costs.items() if name in names and who.search not in SIMPLER]
        total = sum(cost.seconds for cost in costs)
        shares.append(f"{100 * sum(cost.searching_seconds for cost in costs) / total:.0f} %" if total else "-")
    yield scores.line("  the search's share of the cost", shares)
    for who in contenders:
        for (name, seed), cost in who.costs.items():
            if name in names and cost.cut_runs:
                yield f"  may not repeat, because a run reached a wall-clock limit: {name} {seed}, {who.label}"


def parts_by_disk(title: str, rows: list[Row]) -> Iterator[tuple[str, list[str]]]:
    """Yields a title and the names of its bugs: first those that real file systems show, and then the others."""
    posix = [name for row in rows for name in row.posix_bugs]
    real = [name for row in rows for name in row.bug_names if name not in posix]
    for own_title, names in ((title, real), (f"{title}, only with -disk posix", posix)):
        if names:
            yield own_title, names


def print_table(rows: list[Row], contenders: list[Contender], base: Contender, args: argparse.Namespace) -> None:
    columns = [who.column for who in contenders]
    unit = "cost" if base.is_metered else "CPU time"
    print(scores.line(f"row and seed: runs, {unit}", [who.label[1 - scores.WIDTH :] for who in contenders]))
    for title, members, is_sum in sections(rows):
        if not members:
            continue
        has_only_totals = is_sum or any(row.library and row.reserved for row in members)
        brief = has_only_totals or args.brief
        for own_title, names in parts_by_disk(title, members):
            searches = [] if brief else scores.row_lines(names, columns)
            summary = list(scores.summary_lines(names, columns, base.column, unit))
            if base.is_metered:
                summary += metered_lines([row for row in members if set(row.bug_names) & set(names)], contenders)
            if not has_only_totals and members[0].family != "controls":
                summary += scores.later_lines(names, {who.label: who.column for who in contenders})
            print(own_title, *searches, *summary, *scores.part_lines(names, columns), sep="\n")
        if members[0].library:
            print(table_of_finds(members, contenders))


def parse_arguments(words: list[str] | None = None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("binaries", nargs="*", metavar="'[LABEL=]BINARY [OPTION...]'", help="default: build/simrun")
    add("--quick", action="store_true", help="the rows of quick.toml; the default binary is build/simrun-metered")
    add("--rows", default="", metavar="REGEX", help="only the rows that match")
    add("--family", action="append", choices=[*FAMILIES, "mutants"], help="only this family; may be repeated")
    add("--reserved", action="store_true", help="also the reserved bugs; use them only for final figures")
    add("--seed", action="append", type=int, help="this seed in place of each row's own; may be repeated")
    add("--seeds", type=int, metavar="N", help="the seeds 1 to N in place of each row's own")
    add("--cap", type=float, help="seconds for a search, in place of each row's own")
    add("--all", action="store_true", help="also the bugs and controls that board.toml leaves out")
    add("--runs", type=int, metavar="N", help="runs of a search, in place of each row's own")
    add("--usual", action="store_true", help="give a library its usual values, and no -vary")
    add("--beside", action="append", choices=SIMPLER, default=[], help="add a column for a sweep or for native loops")
    add("--finds", action="store_true", help="list the finds in libraries, with their credit")
    add("--base", metavar="LABEL", help="ratios are to this column, not to the first")
    add("--brief", action="store_true", help="print no line for each search")
    add("--unexplained", action="store_true", help="do not shrink, and stop at the first run with the symptom")
    add("--disk", choices=["default", "ext4", "xfs", "btrfs", "posix"], help="the file system of every hunt")
    add("--again", action="store_true", help="ignore stored results")
    add("--table", action="store_true", help="only print the stored results")
    add("--list", action="store_true", help="only print the rows")
    add("--check", action="store_true", help="test the aims, as TAP; with --runs, also search the deep controls")
    add("--targets", action="store_true", help="one of three seeds must find each bug of targets.tsv; controls pass")
    return parser.parse_intermixed_args(words)


def read_contender(word: str, search: str) -> Contender:
    first, *words = shlex.split(word) or [""]
    label, _, path = first.rpartition("=")
    try:
        binary = Path(path).read_bytes()
    except OSError as error:
        raise SystemExit(f"{path}: {error.strerror}; expected a binary of simrun") from error
    environment = [word for word in words if word.startswith(DEBUG_PREFIX)]
    options = [word for word in words if word not in environment]
    return Contender(label or word, binary, digest(binary), search, options, environment, is_metered=has_meter(binary))


def read_contenders(args: argparse.Namespace) -> list[Contender]:
    search = "unexplained" if args.unexplained or args.targets else "hunt"
    words = args.binaries or [shlex.quote(METERED if args.quick else SIMRUN)]
    hunts = [read_contender(word, search) for word in words]
    first = hunts[0]
    if other := next((who for who in hunts if who.is_metered != first.is_metered), None):
        raise SystemExit(f"only one of {first.label} and {other.label} has the meter; build the other with metered.sh")
    has_old_default = any(POSIX_BY_DEFAULT in who.binary for who in hunts)
    for who in hunts:
        who.disk = args.disk or (SHARED if has_old_default else "")
    beside = args.beside or (["plain", "dense"] if args.family == ["last"] else [])
    return hunts + [
        Contender(name, first.binary, first.digest, name, [], [], is_metered=first.is_metered) for name in beside
    ]


def select_rows(args: argparse.Namespace) -> list[Row]:
    try:
        wanted = re.compile(args.rows)
    except re.error as error:
        raise SystemExit(f"--rows: {error}") from error
    families = set(args.family or FAMILIES)
    if families & {"mutants", "last"}:
        families.update(MUTANTS)
    if args.check:
        source = [row for row in board.plain_rows() if row.aim]
    elif args.targets:
        source = list(board.target_rows())
    elif args.quick:
        source = board.quick_rows(args.usual)
    else:
        source = board.read_rows(args.all, args.usual)
        if args.family and not args.all:  # the sample has no library, and of the last bugs only the mutants
            source += [row for row in board.last_rows() if row.has_one_bug]
            source += [row for row in board.library_rows(args.usual) if not row.only_aimed]
    rows = [
        replace(row, cap=args.cap or row.cap, seeds=args.seeds or row.seeds, runs=args.runs or row.runs)
        for row in source
        if wanted.search(row.name) and row.family in families and (args.reserved or not row.reserved)
    ]
    if not rows:
        raise SystemExit("no row matches; --all --list prints their names")
    return rows


def main() -> int:
    args = parse_arguments()
    rows = select_rows(args)
    if args.list:
        for row in rows:
            print(f"{row.family:21} {row.name:32} {row.seeds} x {row.cap:g} s")
        print(f"at most {sum(row.seeds * (row.cap + row.spare) for row in rows) / 60:.1f} minutes for each binary")
        return 0
    contenders = read_contenders(args)
    if args.check:
        return check(rows, contenders[0].binary, args.runs)
    if inherited := [name for name in os.environ if name.startswith(DEBUG_PREFIX)]:
        raise SystemExit(f"{inherited[0]} would spoil the stored results; give it after a binary instead")
    base = next((who for who in contenders if args.base in (None, who.label)), None)
    if not base:
        raise SystemExit(f"--base: no column '{args.base}'; expected one of {[who.label for who in contenders]}")
    notes = []
    for row in rows:
        for who in contenders:
            try:
                if not score_row(row, who, args):
                    notes.append(f"failed: {row.name}, {who.label}")
            except Skipped as reason:
                notes.append(f"skipped: {row.name}: {reason}")
                break
            except CannotMeasure as error:
                print(error, file=sys.stderr)
                notes.append(f"error: {row.name}, {who.label}: {str(error).splitlines()[0]}")
    print_table(rows, contenders, base, args)
    for note in notes:
        print(note)
    return int(any(not note.startswith("skipped") for note in notes))


if __name__ == "__main__":
    # Both end the search in progress and remove its directory, also in a shell's background job.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    sys.exit(main())
