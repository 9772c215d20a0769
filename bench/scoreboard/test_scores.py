#!/usr/bin/env python3
"""Tests the scoreboard's arithmetic, its check of causes and its tables, as TAP. It runs no search."""

import json
import math
import subprocess
import sys
import tempfile
from dataclasses import replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.measuring import Bug, CannotMeasure, Cause, Cost, Progress  # noqa: E402
from bench.prices import PRICES, price, run_cost_us  # noqa: E402
from bench.results import tables  # noqa: E402
from bench.results.searches import SETS, Search, SearchSet  # noqa: E402
from bench.scoreboard.fit import CAPS, fit  # noqa: E402
from bench.scoreboard.libraries import KnownBug, Library, cut_short  # noqa: E402
from bench.scoreboard.parts import Share, read_parts  # noqa: E402
from bench.scoreboard.rows import FAMILIES, LIBRARIES, MUTANTS, Row, quick_rows, read_rows  # noqa: E402
from bench.scoreboard.run import SHARED, Contender, disk_options, parts_by_disk, sections  # noqa: E402
from bench.scoreboard.scores import Score, later_lines, part_lines, ratio, score_bug, score_control, summary_lines  # noqa: E402


def fault(kind, **members):
    return {"kind": kind, "applied": 1, **members}


def column(**rows):
    return {(name, n): Score("found", 1, 1, s) for name, seconds in rows.items() for n, s in enumerate(seconds)}


def words(lines):
    return [" ".join(line.split()) for line in lines]


def arithmetic():
    yield (
        "a find counts with its cost",
        score_bug(Cost(7, 3, True, 4, 2), 10),
        Score("found", 7, 4, 3, failed_seconds=2),
    )
    yield "a miss counts at the cap", score_bug(Cost(9, 3), 10), Score("MISS", 9, 9, 10)
    yield "a find beyond the cap is a miss", score_bug(Cost(9, 11, True), 10).outcome, "MISS"
    costs = [Cost(5, passes=5), Cost(5, passes=4), Cost(5, found=True), Cost(6, passes=5, other_failures=1)]
    yield "controls", [score_control(cost, 5).outcome for cost in costs], ["passed", "short", "FAILED", "FAILED"]
    new, old = column(a=[2, 8, 99], b=[1], c=[99], d=[99]), column(a=[1, 1], b=[16], d=[1])
    result = ratio(new, old, [*"abc"], lambda s: s.seconds)
    yield "rows weigh the same, and only pairs count", (round(result.mean, 6), result.searches), (0.5, 3)
    yield "no ratio without a pair", ratio(new, old, ["c"], lambda s: s.seconds), None


def intervals():
    def against_ones(**rows):
        ones = column(**{name: [1] * len(seconds) for name, seconds in rows.items()})
        return ratio(column(**rows), ones, [*rows], lambda s: s.seconds)

    yield "one search has no interval", str(against_ones(a=[2])), "2.00"
    yield "a constant ratio is certain", str(against_ones(a=[2, 2], b=[2])), "2.00 (2.00-2.00)"
    yield "more seeds do not hide that bugs differ", str(against_ones(a=[4] * 9, b=[0.25] * 9)), "1.00 (0.25-4.00)"
    # The logarithms are 1 and -1, so the mean of 100 has the standard error 0.1.
    low, high = against_ones(a=[math.e, 1 / math.e] * 50).interval
    yield "the interval covers 95 %", (round(math.log(low), 1), round(math.log(high), 1)), (-0.2, 0.2)
    for seeds, text in ((49, "only 49, not 50"), (50, "50")):
        old, new = column(a=[2] * seeds), column(a=[1] * seeds)
        lines = words(summary_lines(["a"], [old, new], old))
        yield f"the table counts {seeds} searches", lines[-1], f"searches in these ratios - {text}"
    new["a", 0] = score_bug(Cost(9, 3), 1)
    lines = words(summary_lines(["a"], [old, new], new))
    yield "it shows misses", lines[0], "found or passed 50 of 50 100.0 s 49 of 50 50.0 s"
    yield "any column can be the base", lines[1], "ratio of CPU time 2.00 (2.00-2.00) -"


def later_bugs():
    def listed(old, new):
        def scores(pairs):
            costs = [Cost(1, done or 99, bool(done), int(bool(shown)), shown or 0) for shown, done in pairs]
            return {("a", seed): score_bug(cost, 50) for seed, cost in enumerate(costs)}

        return words(later_lines(["a"], {"old": scores(old), "new": scores(new)}))

    early, miss = [(1, 10)] * 3, (None, None)
    line = "new shows a later than old: 3.0 s, 9.0 s, MISS against 1.0 s, 1.0 s, 1.0 s"
    yield "a bug that is shown three times later is listed", listed(early, [(3, 10), (9, 10), miss]), [line]
    yield "in either direction", [text[:9] for text in listed([miss] * 3, early)], ["old shows"]
    yield "so is a late explanation", [text[:12] for text in listed(early, [(1, 30)] * 3)], ["new explains"]
    yield "not if one seed is less late", listed(early, [(2.9, 10), miss, miss]), []
    yield "not with two seeds", listed(early, [miss] * 2), []
    yield "not if both miss it", listed([miss] * 3, [miss] * 3), []


def prices():
    def run(**counts):
        counts = dict.fromkeys(PRICES, 0) | counts
        return {"counts": counts, "cpu_us": price(counts, true)}

    true = dict.fromkeys(PRICES, 0) | {"starts": 5000, "syscalls": 20, "programs": 1500}
    hunts = [[run(starts=1, syscalls=n, programs=k) for n in (10, 900)] for k in (0, 1, 30)]
    yield "the fit recovers the prices of exact times", fit(hunts), true
    counts = hunts[0][0]["counts"]
    yield "a run's CPU time does not change its cost", run_cost_us(counts, 0, 1), run_cost_us(counts, 0, 10**9)
    at_limit = [run_cost_us(counts, 4, cpu_us) for cpu_us in (3 * 10**6, 10**6)]
    yield "a run at its wall-clock limit costs that, unless it was starved", at_limit, [4 * 10**6, 0]
    tuning = {row.name for row in read_rows(everything=True) if not row.reserved}
    yield "the fit has only tuning rows", CAPS.keys() - tuning, set()
    quick = quick_rows()
    yield "so has the quick set, with three seeds", {(row.reserved, row.seeds) for row in quick}, {(False, 3)}
    yield "it costs at most 17 minutes", sum(row.seeds * (row.cap + row.spare) for row in quick) <= 17 * 60, True


def parts():
    names = ["first", "peers", "tour", "peers", "tour"]
    log = "\n".join(json.dumps({"run": n, "part": part, "cpu_us": n * 10**6}) for n, part in enumerate(names, 1))
    found, missed = read_parts(log, 4, found=True), read_parts(log, 5, found=False)
    yield "a part gets its find, and later runs do not count", (found["peers"], found["tour"]), ((1, 2, 6), (0, 1, 3))
    debug = {("a", seed): Score("found", 1, 1, 1, parts=own) for seed, own in enumerate((found, missed))}
    lines = words(part_lines(["a"], [column(a=[1]), debug]))
    yield "the table of parts", lines[1:], ["peers - 1 4 12.0 s", "tour - 0 3 11.0 s", "first - 0 2 2.0 s"]
    yield "no table without a log", words(part_lines(["a"], [column(a=[1])])), []


def causes():
    power, mild = Cause("", needs=["power"]), Cause("", only=["timing", "stop"])
    yield "a needed kind", power.fits([fault("pause"), fault("power-at-change")], []), True
    yield "it must have an effect", power.fits([fault("crash"), fault("power", without_effect=1)], []), False
    yield "permitted kinds", mild.fits([fault("pause"), fault("stop"), fault("crash", applied=0)], []), True
    yield "another kind", mild.fits([fault("pause"), fault("crash")], []), False
    yield "a stop that kills", mild.fits([fault("stop", effect={"sigkills": 1})], []), False
    for text, fits in (("fsync log", True), ("fsync ./", False)):
        given = [{"kind": "missing-sync", "sentences": [text]}]
        yield f"the explanation {text}", Cause("", explanation="^missing-sync: .*log").fits([], given), fits


def finds(work):
    run = {"run": 1, "verdict": "fail", "class": "exit", "message": "lost", "run_folder": "r", "cpu_us": 1}
    progress = Progress(Bug("bug", Cause("lost", needs=["power"]), work, []), explained=True)

    def store(name, kind, **members):
        (work / name).mkdir(exist_ok=True)
        (work / name / "result.json").write_text(json.dumps(run | members))
        (work / name / "plan.json").write_text(json.dumps({"faults": [fault(kind)]}))
        progress.look_for_find()
        return progress.cost.found

    progress.add(run)
    progress.add({"run": 2, "verdict": "pass", "class": "pass"})
    yield "a failed run is not explained by later runs", store("r", "power"), False
    yield "a shrunk run with another cause", store("r", "crash", cpu_us=2), False
    yield "a shrunk run with another symptom", store("r", "power", cpu_us=2, message="hangs"), False
    yield "a shrunk run with the cause", store("r.2", "power", cpu_us=2), True
    yield "runs count up to the failure", progress.cost.runs, 1
    progress.cost.seconds = 9
    store("r", "crash", cpu_us=3)
    yield "a resumed shrink counts at its end", progress.cost.shrunk_at, {".simrun/r": 9, ".simrun/r.2": 0}


def first_runs(work):
    def is_measured(**run):
        progress = Progress(Bug("bug", Cause("lost"), work, []), explained=False)
        progress.add({"run": 1, "class": "exit", "message": ""} | run)
        try:
            progress.check_start()
        except CannotMeasure:
            return False
        return True

    yield "a hunt whose first run fails is no miss", is_measured(verdict="fail", message="no such class"), False
    yield "unless that run has the symptom", is_measured(verdict="fail", message="lost"), True
    yield "a passing first run counts", is_measured(verdict="pass"), True


def controls(work):
    progress = Progress(Bug("control", Cause(""), work, []), explained=False)
    failed = {"run": 2, "verdict": "fail", "class": "exit", "message": "refused"}
    progress.add({"run": 1, "verdict": "pass", "class": "pass"})
    progress.cost.stored_at[".simrun/hunt-1-2"] = 1
    yield "a stored failure awaits its verdict", progress.awaits_verdict(), True
    progress.add(failed | {"out_of_retries": True})
    yield "until the hunt prints it", progress.awaits_verdict(), False
    yield "an excused run fails no control", score_control(progress.cost, 2).outcome, "passed"
    progress.add(failed | {"run": 3})
    yield "another failure does", score_control(progress.cost, 2).outcome, "FAILED"


def page():
    def filled(**new):
        try:
            return tables.fill("text\n<!-- table: a -->\nold\n<!-- end -->\n", new)
        except CannotMeasure:
            return None

    yield "a table is replaced", filled(a="new\n"), "text\n<!-- table: a -->\n\nnew\n\n<!-- end -->\n"
    yield "none stays, and none is left out", [filled(), filled(a="", b="")], [None, None]
    sets = [SearchSet(name, __file__, __file__) for name in SETS]
    timed = [(row, own) for own in sets for row in own.rows if row.family != "controls"]
    seconds = sum(row.cap * len(own.args.seed) * len(own.contenders) for row, own in timed)
    yield "the caps of the searches for bugs add up to less than three hours", seconds < 3 * 3600, True
    controls = [row for own in sets for row in own.rows if row.family == "controls"]
    yield "each control has at least 60 runs", min(row.runs for row in controls) >= 60, True

    def table_of_control(runs, failures=0):
        cost = Cost(runs, passes=runs - failures, other_failures=failures)
        try:
            return tables.controls({"set": [Search(controls[0], 1, "hunt", cost, {}, 0)]}).splitlines()[-1]
        except CannotMeasure:
            return None

    yield "a control passes with all its runs", table_of_control(60), "| set | 1 | 60 | 60 | 60 | 0 | none |"
    yield "with fewer runs it is no result", table_of_control(59), None
    yield "unless it has failed", table_of_control(5, 1), f"| set | 1 | 60 | 5 | 4 | 0 | `{controls[0].name}` |"
    yield "a binary without results lacks every row", sets[0].missing(), sets[0].rows


def libraries():
    bugs = {
        "torn": KnownBug("", "lost", needs=["power"], without=["disk"], values={"SIZE": 1}),
        "stops": KnownBug("", "exits", label="unpromised"),
        "mended": KnownBug("", "hangs", fixed="2"),
    }
    library = Library(Path("db"), "1", bugs, {"SIZE": [9, 1]})

    def find(message, kinds=("power",), size="1", **members):
        result = {"verdict": "fail", "class": "exit", "message": message, "vary": {"SIZE": size}}
        run = {"result": result, "faults": list(map(fault, kinds)), "causes": [], "shrunk": True, "repeated": {}}
        return run | members

    yield "a shrunk find has credit", library.credit(find("lost")), "torn"
    others = [find("lost", shrunk=False), find("lost", size="9"), find("lost", ["power", "disk-full"])]
    yield "not unshrunk, or with other values or faults", list(map(library.credit, others)), [None] * 3
    labels = [library.label(own) for own in (find("lost"), find("exits"), *others[:2])]
    yield "each find has a label", labels, ["bug", "unpromised", "not shrunk", "unlabelled"]
    notes = {"a": "needs 1 fault", "b": "shrinking ran out of time, so the cause may be incomplete"}
    notes["c"] = "shrinking was interrupted, so the cause may be incomplete"
    hunt = Cost(reported=[{"run_folder": run, "explanation": note} for run, note in notes.items()])
    yield "a postponed or interrupted shrink is unfinished", cut_short(hunt), {"b", "c"}
    timeout = {"run_folder": ".simrun/a", "message": "timeout: the limit expired"}
    stuck = Cost(9, 9, passes=8, reported=[timeout], stored_at={".simrun/a": 5})
    yield "a timeout is a find", [library.labels(stuck, cap) for cap in (4, 5)], [[], ["timeout"]]
    yield "and fails a control", score_control(stuck, 8).outcome, "FAILED"
    hang = find("hangs")
    yield "a fix is tried first", (library.credit(hang), library.untried_fix(hang)), (None, "2")
    yield "no credit if it fails too", library.credit(hang | {"repeated": {"2": hang["result"]}}), None
    yield "credit if it passes", library.credit(hang | {"repeated": {"2": {"verdict": "pass"}}}), "mended"
    cost = Cost(30, 60, finds=[find("lost", run=9, failed=40, explained=50)], generators={"9": ["tour", "load"]})
    row = Row("db", "pool", Cause(""), None, cap=60, library=library)
    searches = [Search(row, 1, "hunt", cost, {"tour": Share(0, 30, 2)}, 0)]
    capped = [replace(searches[0], row=replace(row, cap=cap)) for cap in (30, 45, 60)]
    totals = [tables.totals(tables.scores_of([search])) for search in capped]
    yield "failing and explaining count apart", totals, [[2, 0, 0], [2, 1, 0], [2, 1, 1]]
    lines = tables.libraries({"db": searches}).splitlines()[2:]
    yield "a line of the table has the totals", lines, ["| db | 1 | 2 | 1 | 1 | 0 | 1 |" + " 0 |" * 5]
    yield "the misses are named", tables.misses(searches), "\nMissed with every seed: `mended`.\n"
    empty = Search(row, 2, "hunt", Cost(30, 60), {}, 0)
    yield "a bug that one seed finds is no miss", tables.misses([*searches, empty]), tables.misses(searches)
    row.posix_bugs = ["torn"]
    yield "a bug that needs posix is counted apart", [tables.only_with_posix([s]) for s in (*searches, empty)], [1, 0]
    lines = tables.generators({"Stores": searches}).splitlines()[2:]
    yield "a find's generators get credit", lines, ["| `load` | 0 | 1 | 0 | 0.0 |", "| `tour` | 1 | 0 | 30 | 2.0 |"]
    row.reserved = True
    yield "but not for a reserved bug", tables.generators({"Stores": searches}).splitlines()[2:], []


def board():
    rows = read_rows(everything=False)
    yield "each family has rows", {row.family for row in rows}, set(FAMILIES) - {*LIBRARIES, "last"}
    last = [row.reserved for row in read_rows(everything=True) if row.family == "last"]
    yield "seven of the last bugs are for tuning, and six reserved", sorted(last), [False] * 7 + [True] * 6
    seconds = [sum(row.seeds * row.cap for row in rows if row.is_mutant == wanted) for wanted in (True, False)]
    yield (
        "the caps add up to 10 minutes for the mutants, and 30 more",
        (seconds[0] <= 600, seconds[1] <= 1800),
        (True,) * 2,
    )
    for family in MUTANTS:
        reserved = [row.reserved for row in rows if row.family == family]
        yield f"every second mutant of {family} is reserved", reserved, [n % 2 == 1 for n in range(len(reserved))]
    mixed = [title for title, own, _ in sections(rows) if any(row.reserved != ("reserved" in title) for row in own)]
    yield "reserved mutants have sections of their own", mixed, []
    listed = subprocess.check_output([Path(__file__).with_name("run.py"), "--all", "--list"], text=True).split()
    everything = read_rows(True)
    yield "they need their flag", [row.name for row in everything if row.reserved == (row.name in listed)], []
    yield "so do three deep bugs", sum(row.reserved for row in everything if row.family == "deep"), 3
    pool = [row.reserved for row in everything if row.family == "pool"]
    yield "and half of the pool's libraries", 2 * sum(pool), len(pool)


def disks():
    rows = {row.name: row for row in read_rows(everything=True)}
    chosen = [rows[name] for name in ("unqlite", "nebari", "nutsdb", "raftlet-correct")]
    for title, disk, expected in (
        ("only a row with a bug that needs posix gets it", "", ["", "posix", "", ""]),
        ("beside an old release, all builds get one file system", SHARED, ["posix", "posix", "", "ext4"]),
        ("--disk leaves a row its own", "xfs", ["xfs", "xfs", "", "xfs"]),
        ("--disk default adds nothing", "default", [""] * 4),
    ):
        who = Contender("", b"", "", "hunt", [], [], disk=disk)
        yield title, ["".join(disk_options(row, who)[1:]) for row in chosen], expected
    parts = list(parts_by_disk("last", [rows["raftlet-vote"], rows["raftlet-truncation"]]))
    yield (
        "the bugs that need posix are counted apart",
        parts,
        [("last", ["raftlet-vote"]), ("last, only with -disk posix", ["raftlet-truncation"])],
    )


with tempfile.TemporaryDirectory() as directory:
    tests = [*arithmetic(), *intervals(), *parts(), *causes(), *finds(Path(directory)), *libraries(), *board()]
    tests += [*first_runs(Path(directory)), *controls(Path(directory)), *page(), *later_bugs(), *prices(), *disks()]
for number, (title, got, expected) in enumerate(tests, 1):
    print(f"ok {number} - {title}" if got == expected else f"not ok {number} - {title}\n# {got}, not {expected}")
print(f"1..{len(tests)}")
sys.exit(any(got != expected for _, got, expected in tests))
