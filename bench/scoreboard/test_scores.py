#!/usr/bin/env python3
"""Tests the scoreboard's arithmetic, its check of causes and its tables, as TAP. It runs no search."""

import json
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.measuring import Bug, Cause, Cost, Progress  # noqa: E402
from bench.scoreboard.rows import FAMILIES, read_rows  # noqa: E402
from bench.scoreboard.scores import Score, ratio, score_bug, score_control  # noqa: E402


def fault(kind, **members):
    return {"kind": kind, "applied": 1, **members}


def arithmetic():
    def column(**rows):
        return {(name, n): Score("found", 1, 1, s) for name, seconds in rows.items() for n, s in enumerate(seconds)}

    yield "a find counts with its cost", score_bug(Cost(7, 3, True, 4), 10), Score("found", 7, 4, 3)
    yield "a miss counts at the cap", score_bug(Cost(9, 3), 10), Score("MISS", 9, 9, 10)
    yield "a find beyond the cap is a miss", score_bug(Cost(9, 11, True), 10).outcome, "MISS"
    costs = [Cost(5, passes=5), Cost(5, passes=4), Cost(5, found=True), Cost(6, passes=5, other_failures=1)]
    yield "controls", [score_control(cost, 5).outcome for cost in costs], ["passed", "short", "FAILED", "FAILED"]
    new, old = column(a=[2, 8, 99], b=[1], c=[99], d=[99]), column(a=[1, 1], b=[16], d=[1])
    yield "rows weigh the same, and only pairs count", round(ratio(new, old, [*"abc"], lambda s: s.seconds), 6), 0.5
    yield "no ratio without a pair", ratio(new, old, ["c"], lambda s: s.seconds), None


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


def board():
    rows = read_rows(everything=False)
    yield "each family has rows", {row.family for row in rows}, set(FAMILIES)
    yield "the caps add up to 30 minutes at most", sum(row.seeds * row.cap for row in rows) <= 1800, True


with tempfile.TemporaryDirectory() as directory:
    tests = [*arithmetic(), *causes(), *finds(Path(directory)), *board()]
for number, (title, got, expected) in enumerate(tests, 1):
    print(f"ok {number} - {title}" if got == expected else f"not ok {number} - {title}\n# {got}, not {expected}")
print(f"1..{len(tests)}")
sys.exit(any(got != expected for _, got, expected in tests))
