#!/usr/bin/env python3
"""The scoreboard: runs and CPU seconds to an explained find, for several binaries side by side. See README.md.

It makes the searches that have no result yet, one at a time, and prints the table. A ratio below 1 means less
cost than the first binary's. A word SIMRUN_DEBUG_NAME=VALUE after a binary sets that variable for its searches.
"""

import argparse
import hashlib
import json
import os
import re
import shlex
import signal
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.flaky import table as flaky  # noqa: E402
from bench.flaky.measure import Budget, under_simrun  # noqa: E402
from bench.measuring import SIMRUN, CannotMeasure, Cost, read_json, search_once  # noqa: E402
from bench.mutants import table as mutants  # noqa: E402
from bench.scoreboard import scores  # noqa: E402
from bench.scoreboard.parts import Parts, Share, read_parts  # noqa: E402
from bench.scoreboard.rows import FAMILIES, SWEEPS, SYSTEM_PATH, Row, Skipped, read_rows, target_rows  # noqa: E402

CACHE = Path(os.environ.get("SCOREBOARD_DIR", Path(__file__).resolve().parents[2] / "build/cache/scoreboard")).resolve()
# Runs must not depend on the path of the workspace, or on the caller's PATH.
SETTINGS = ["-j", "1", "-at", "/app", "-env", f"PATH=/app/.bin:{SYSTEM_PATH}"]
SWEEP_LABELS = {"sweep": "plain", "dense": "dense"}  # by search
SUMS = {"shallow and applications": ["shallow", "applications"], "mutants": list(mutants.FAMILIES)}
DEBUG_PREFIX = "SIMRUN_DEBUG_"
FLAKY_WALL_FACTOR = 20
TARGET_SEEDS = 3


@dataclass
class Contender:
    label: str
    binary: bytes  # read once, because a build may replace the file meanwhile
    digest: str
    search: str  # hunt, unexplained, sweep, dense, aim or plain
    options: list[str]
    environment: list[str]
    column: scores.Column = field(default_factory=dict)


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:10]


def search_options(row: Row, search: str, seed: int) -> list[str]:
    if search in SWEEP_LABELS:
        return ["-seeds", f"{(seed - 1) * row.runs + 1}-{seed * row.runs}", *row.sweep(dense=search == "dense")]
    hunt = ["hunt", "-seed", str(seed), "-runs", str(row.runs)]
    return {
        "hunt": hunt,
        "unexplained": [*hunt, "-shrink", "0"],
        "aim": ["-q", "-seed", str(seed), "-faults", "none", *shlex.split(row.aim)],
        "plain": ["-q", "-seed", str(seed), "-faults", "none"],
    }[search]


def measure_flaky(row: Row, test: flaky.Row, simrun: Path, options: list[str]) -> Cost:
    with flaky.locked(test, flaky.CACHE):
        try:
            version = flaky.prepare(test, flaky.CACHE, fixed=False)
        except flaky.RowError as reason:
            raise Skipped(reason) from reason
        result = under_simrun(version, Budget(row.cap, round(row.cap * FLAKY_WALL_FACTOR)), str(simrun), options)
    found = result.found and row.cause.explanation in result.kinds
    report = "\n".join([result.outcome, *result.messages, *result.kinds, *result.explanation, ""])
    return Cost(max(result.runs, 1), result.cpu_seconds, found, report=report)


def measure(row: Row, who: Contender, seed: int) -> tuple[Cost, Parts]:
    CACHE.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=CACHE, prefix="run-") as directory:
        work = Path(directory, "work")
        work.mkdir()
        subject = row.source if isinstance(row.source, flaky.Row) else row.bug(work)
        simrun = work / ".bin/simrun"
        simrun.parent.mkdir()
        simrun.write_bytes(who.binary)
        simrun.chmod(0o755)
        if isinstance(subject, flaky.Row):
            return measure_flaky(row, subject, simrun, ["-seed", str(seed), *who.options]), {}
        log = Path(directory, "parts.jsonl")
        log.touch()
        subject.environment = [*who.environment, f"{DEBUG_PREFIX}PARTS={log}"]
        options = [*search_options(row, who.search, seed), *SETTINGS, *who.options]
        explained = who.search == "hunt" and row.family != "controls"
        cost = search_once(subject, options, row.cap, str(simrun), explained=explained)
        if who.search in SWEEP_LABELS:
            cost.first_seconds = 0  # that run has faults
        return cost, read_parts(log.read_text(), cost.runs, cost.found and cost.seconds <= row.cap)


def score(row: Row, cost: Cost, parts: Parts) -> scores.Score:
    if row.family == "controls":
        return scores.score_control(cost, row.runs)
    return replace(scores.score_bug(cost, row.cap), parts=parts)


def score_seed(row: Row, who: Contender, seed: int, args: argparse.Namespace) -> scores.Score | None:
    """A stored result holds unless a lower cap has cut its search short."""
    words = [*search_options(row, who.search, seed), *who.options, *who.environment]
    settings = digest(repr([row.cause, row.options, row.revision, words]).encode())
    path = CACHE / who.digest / f"{row.name}-{who.search}-{seed}-{settings}.json"
    stored = None if args.again else read_json(path, None)
    if stored and (stored["cost"]["seconds"] < stored["cap"] or stored["cap"] >= row.cap):
        return score(row, Cost(**stored["cost"]), {part: Share(*share) for part, share in stored["parts"].items()})
    if args.table:
        return None
    cost, parts = measure(row, who, seed)
    path.parent.mkdir(exist_ok=True)
    path.with_suffix(".log").write_text(cost.report)
    unfinished = path.with_suffix(f".{os.getpid()}")
    unfinished.write_text(json.dumps({"cap": row.cap, "cost": asdict(replace(cost, report="")), "parts": parts}) + "\n")
    unfinished.replace(path)
    result = score(row, cost, parts)
    print(f"{row.name} {seed}, {who.label}: {scores.cell(result).strip()}  {path.with_suffix('.log')}", file=sys.stderr)
    return result


def score_row(row: Row, who: Contender, args: argparse.Namespace) -> bool:
    """Returns whether the row meets its demand: a control passes, and with --targets some seed finds a bug."""
    if who.search in SWEEP_LABELS and row.family not in SWEEPS:
        return True
    if who.search == "hunt" and row.is_mutant:
        who = replace(who, search="unexplained")  # as a sweep is
    is_target = args.targets and row.family != "controls"
    has_failed = False
    for seed in args.seed or range(1, (TARGET_SEEDS if is_target else row.seeds) + 1):
        if result := score_seed(row, who, seed, args):
            who.column[row.name, seed] = result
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
            if len({row.family for row in members}) > 1:
                yield title + suffix, members, True


def print_table(rows: list[Row], contenders: list[Contender], base: Contender, brief: bool) -> None:
    columns = [who.column for who in contenders]
    print(scores.line("row and seed: runs, CPU time", [who.label[1 - scores.WIDTH :] for who in contenders]))
    for title, members, is_sum in sections(rows):
        if names := [row.name for row in members]:
            searches = [] if is_sum or brief else scores.row_lines(names, columns)
            summary = scores.summary_lines(names, columns, base.column)
            print(title, *searches, *summary, *scores.part_lines(names, columns), sep="\n")


def check(rows: list[Row], who: Contender) -> int:
    tests = [(row, "aim", row.family != "controls") for row in rows if row.aim]
    tests += [(row, "plain", False) for row, _, must_fail in tests if must_fail]
    status = 0
    for number, (row, search, must_fail) in enumerate(tests, 1):
        how = "with the aimed fault" if search == "aim" else "without faults"
        title = f"{number} - {row.name} {'shows its bug' if must_fail else 'passes'} {how}"
        try:
            cost, _ = measure(row, replace(who, search=search), 1)
        except Skipped as reason:
            print(f"ok {title} # SKIP {reason}")
            continue
        if cost.found if must_fail else cost.passes:
            print(f"ok {title}\n# {cost.seconds:.1f} CPU s", flush=True)
        else:
            status = 1
            print(f"not ok {title}", *cost.report.splitlines()[-30:], sep="\n# ")
    print(f"1..{len(tests)}")
    return status


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("binaries", nargs="*", default=[SIMRUN], metavar="'[LABEL=]BINARY [OPTION...]'", help="default: build/simrun")
    add("--rows", default="", metavar="REGEX", help="only the rows that match")
    add("--family", action="append", choices=[*FAMILIES, "mutants"], help="only this family; may be repeated")
    add("--reserved", action="store_true", help="also the reserved bugs; use them only for final figures")
    add("--seed", action="append", type=int, help="this seed in place of each row's own; may be repeated")
    add("--seeds", type=int, metavar="N", help="the seeds 1 to N in place of each row's own")
    add("--cap", type=float, help="CPU seconds for a search, in place of each row's own")
    add("--all", action="store_true", help="also the bugs and controls that board.toml leaves out")
    add("--sweep", action="store_true", help="add the columns plain and dense, for sweeps with the first binary")
    add("--base", metavar="LABEL", help="ratios are to this column, not to the first")
    add("--brief", action="store_true", help="print no line for each search")
    add("--unexplained", action="store_true", help="do not shrink, and stop at the first run with the symptom")
    add("--again", action="store_true", help="ignore stored results")
    add("--table", action="store_true", help="only print the stored results")
    add("--list", action="store_true", help="only print the rows")
    add("--check", action="store_true", help="test the aimed faults of scripts.toml, as TAP")
    add("--targets", action="store_true", help="one of three seeds must find each bug of targets.tsv; controls pass")
    return parser.parse_intermixed_args()


def read_contender(word: str, search: str) -> Contender:
    first, *words = shlex.split(word) or [""]
    label, _, path = first.rpartition("=")
    try:
        binary = Path(path).read_bytes()
    except OSError as error:
        raise SystemExit(f"{path}: {error.strerror}; expected a binary of simrun") from error
    environment = [word for word in words if word.startswith(DEBUG_PREFIX)]
    options = [word for word in words if word not in environment]
    return Contender(label or word, binary, digest(binary), search, options, environment)


def select_rows(args: argparse.Namespace) -> list[Row]:
    try:
        wanted = re.compile(args.rows)
    except re.error as error:
        raise SystemExit(f"--rows: {error}") from error
    families = set(args.family or FAMILIES)
    if "mutants" in families:
        families.update(mutants.FAMILIES)
    rows = [
        replace(row, cap=args.cap or row.cap, seeds=args.seeds or row.seeds)
        for row in (target_rows() if args.targets else read_rows(args.all))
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
            print(f"{row.family:13} {row.name:32} {row.seeds} x {row.cap:g} s")
        print(f"at most {sum(row.seeds * row.cap for row in rows) / 60:.1f} CPU minutes for each binary")
        return 0
    search = "unexplained" if args.unexplained or args.targets else "hunt"
    contenders = [read_contender(word, search) for word in args.binaries]
    if args.check:
        return check(rows, contenders[0])
    if inherited := [name for name in os.environ if name.startswith(DEBUG_PREFIX)]:
        raise SystemExit(f"{inherited[0]} would spoil the stored results; give it after a binary instead")
    for sweep, label in SWEEP_LABELS.items() if args.sweep else []:
        contenders.append(replace(contenders[0], label=label, search=sweep, options=[], environment=[], column={}))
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
            except (CannotMeasure, flaky.RowError) as error:
                print(error, file=sys.stderr)
                notes.append(f"error: {row.name}, {who.label}: {str(error).splitlines()[0]}")
    print_table(rows, contenders, base, args.brief)
    for note in notes:
        print(note)
    return int(any(not note.startswith("skipped") for note in notes))


if __name__ == "__main__":
    # Both end the search in progress and remove its directory, also in a shell's background job.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    sys.exit(main())
