"""Recall: the share of an old release's later-fixed bugs that one hunt finds. recall.md has the method."""

import json
import re
import shlex
import subprocess
import tempfile
import tomllib
from collections import Counter
from dataclasses import asdict, dataclass, field
from pathlib import Path

from bench.measuring import CannotMeasure, Json, Meter, failure_text, is_among, simrun_arguments

RELEASES = Path(__file__).resolve().parent / "releases"
MARKS = (10, 60, 300)  # CPU seconds
ENDLESS_RUNS = 1_000_000
ENDLESS_FAULT = "lasts=beyond-quiet"
STORED_KEYS = {"run", "verdict", "class", "message", "last_line", "symptoms", "details", "faults", "vary"}

Values = dict[str, int]


@dataclass
class Release:
    """The head of a bugs.toml."""

    folder: Path
    version: str
    vary: dict[str, list[int]]
    hunt: str = ""

    @property
    def usual(self) -> Values:
        return {name: values[0] for name, values in self.vary.items()}

    def command(self, version: str, values: Values) -> str:
        return f"-c simrun.json -env VERSION={version}" + "".join(f" -env {k}={v}" for k, v in values.items())

    def hunt_arguments(self, version: str, search: str, seed: int, settings: list[str]) -> list[str]:
        """The search `hunt` has the usual values, and needs no -vary, which older binaries lack."""
        kind, *extra = shlex.split(search)
        options = ["hunt", "-seed", str(seed), "-j", "1", "-runs", str(ENDLESS_RUNS), *shlex.split(self.hunt)]
        if kind == "vary":
            for name, values in self.vary.items():
                options += ["-vary", f"{name}={','.join(map(str, values))}"]
        command = self.command(version, {} if kind == "vary" else self.usual)
        return simrun_arguments([*options, *extra, *settings], shlex.split(command))


def symptom_lines(run: Json) -> list[str]:
    return [f"{symptom['source']}: {symptom.get('text', '')}" for symptom in run.get("symptoms", [])]


@dataclass
class FixedBug:
    """A table of a bugs.toml. recall.md describes the keys."""

    name: str
    release: Release
    report: str
    cause: str
    fixed: str
    aim: str
    failure: str
    reserved: bool = False
    aim_values: Values = field(default_factory=dict)
    values: Values = field(default_factory=dict)
    needs: list[str] = field(default_factory=list)
    without: list[str] = field(default_factory=list)

    @property
    def folder(self) -> Path:
        return self.release.folder

    @property
    def aimed_values(self) -> Values:
        return self.release.usual | self.values | self.aim_values

    def is_shown_by(self, run: Json) -> bool:
        text = "\n".join([failure_text(run), *symptom_lines(run), *run.get("details", [])])
        values = self.release.usual | {name: int(value) for name, value in run.get("vary", {}).items()}
        faults = [{"kind": kind} for kind, counts in run.get("faults", {}).items() if counts["effective"]]
        return (
            run["verdict"] == "fail"
            and bool(re.search(self.failure, text, re.MULTILINE))
            and self.values.items() <= values.items()
            and (not self.needs or any(is_among(fault, self.needs) for fault in faults))
            and not any(is_among(fault, self.without) for fault in faults)
        )


def read_bugs() -> list[FixedBug]:
    """By release, and then in the order of their fixes."""
    bugs = []
    for path in sorted(RELEASES.glob("*/bugs.toml")):
        try:
            head = tomllib.loads(path.read_text())
            tables = head.pop("bugs", {})
            release = Release(path.parent, **head)
            bugs += [FixedBug(name, release, **keys) for name, keys in tables.items()]
        except (TypeError, tomllib.TOMLDecodeError) as error:
            raise SystemExit(f"{path}: {error}") from error
    return bugs


# ---- hunts ----


@dataclass
class Hunt:
    """A file of the results. It has all failures, so a corrected pattern needs no new hunt."""

    build: str  # the name of the build's directory, which changes with the test's sources
    binary: str
    search: str
    seed: int
    arguments: list[str] = field(default_factory=list)
    seconds: float = 0
    ended: bool = False  # by itself, so more time would find nothing more
    runs: int = 0
    failures: list[Json] = field(default_factory=list)  # each with the hunt's CPU time until then, as "seconds"
    report: str = ""

    def covers(self, seconds: float) -> bool:
        return self.ended or self.seconds >= seconds

    def credits(self, bug: FixedBug, run: Json) -> bool:
        """A run's counts of faults do not tell an endless fault from one that has ended, but the options do."""
        return (ENDLESS_FAULT not in bug.aim or ENDLESS_FAULT in self.search) and bug.is_shown_by(run)

    def found_after(self, bug: FixedBug) -> float | None:
        return next((run["seconds"] for run in self.failures if self.credits(bug, run)), None)

    def add(self, run: Json) -> None:
        self.runs += 1
        if run["verdict"] == "fail" or run["class"] == "harness":
            self.failures.append({key: run[key] for key in run.keys() & STORED_KEYS} | {"seconds": self.seconds})

    def make(self, simrun: str, directory: Path, cpu_cap: float) -> None:
        command = ["env", "--default-signal=INT", simrun, *self.arguments]  # a shell's background job ignores SIGINT
        with (
            tempfile.TemporaryFile("w+", errors="replace") as errors,
            tempfile.NamedTemporaryFile() as output,
            open(output.name, "rb") as results,
            subprocess.Popen(command, cwd=directory, stdin=subprocess.DEVNULL, stdout=output, stderr=errors) as process,
        ):
            meter, partial = Meter(process.pid), b""
            try:
                while not self.covers(cpu_cap):
                    meter.pause()
                    self.ended, self.seconds = meter.has_ended(), round(meter.seconds(), 2)
                    *lines, partial = (partial + results.read()).split(b"\n")
                    for line in lines:
                        self.add(json.loads(line))
            finally:
                meter.interrupt()
                process.kill()
            errors.seek(0)
            self.report = errors.read()
        if self.runs == len(self.failures) or (self.ended and process.returncode not in (0, 1)):
            raise CannotMeasure(f"{self.build}: no run passed, or the hunt ended with an error\n{self.report}")

    def save(self, path: Path) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.with_suffix(".new").write_text(json.dumps(asdict(self)))
        path.with_suffix(".new").replace(path)


def read_hunt(path: Path) -> Hunt:
    return Hunt(**json.loads(path.read_text()))


# ---- the report ----


def time_cell(bug: FixedBug, hunt: Hunt | None) -> str:
    if not hunt:
        return "?"
    seconds = hunt.found_after(bug)
    return f">{hunt.seconds:.0f}" if seconds is None else f"{seconds:.1f}"


def count_cell(bugs: list[FixedBug], hunts: dict[Path, Hunt], mark: int) -> str:
    """There is no count unless the hunt of every release has lasted that long."""
    count = 0
    for bug in bugs:
        hunt = hunts.get(bug.folder)
        if not (hunt and hunt.covers(mark)):
            return "?"
        seconds = hunt.found_after(bug)
        count += seconds is not None and seconds <= mark
    return str(count)


def print_report(bugs: list[FixedBug], hunts: list[tuple[Path, Hunt]]) -> None:
    """Markdown, with a column for each binary and search. A cell has a figure for each seed."""
    columns: dict[str, dict[int, dict[Path, Hunt]]] = {}
    for folder, hunt in sorted(hunts, key=lambda pair: (pair[1].binary, pair[1].search, pair[1].seed)):
        columns.setdefault(f"{hunt.search} ({hunt.binary})", {}).setdefault(hunt.seed, {})[folder] = hunt
    cells = [list(seeds.values()) for seeds in columns.values()]
    for title, reserved in (("Bugs for tuning", False), ("Reserved bugs", True)):
        chosen = [bug for bug in bugs if bug.reserved == reserved]
        rows = [[title, *columns], ["---"] * (len(columns) + 1)]
        for bug in chosen:
            times = [", ".join(time_cell(bug, seed.get(bug.folder)) for seed in cell) for cell in cells]
            rows.append([f"`{bug.name}`", *times])
        for mark in MARKS:
            counts = [", ".join(count_cell(chosen, seed, mark) for seed in cell) for cell in cells]
            rows.append([f"found of {len(chosen)} after {mark} s", *counts])
        if chosen and cells:
            print(*(f"| {' | '.join(row)} |" for row in rows), "", sep="\n")


def print_other_failures(folder: Path, hunt: Hunt) -> None:
    bugs = [bug for bug in read_bugs() if bug.folder == folder]
    others = [run for run in hunt.failures if not any(hunt.credits(bug, run) for bug in bugs)]
    name = f"{folder.name}, {hunt.search} ({hunt.binary}), seed {hunt.seed}"
    print(f"{name}: {hunt.runs} runs in {hunt.seconds:.0f} s; {len(others)} failures without credit")
    texts = Counter(re.sub(r"\d+|\(model .*", "#", [*symptom_lines(run), failure_text(run)][0]) for run in others)
    for text, count in texts.most_common():
        print(f"{count:8} {text[:160]!r}")
