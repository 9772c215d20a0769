"""Libraries with several bugs: one search goes on until its cap, and each of its shrunk finds can show one bug."""

import re
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

from bench.building import read_tables
from bench.measuring import (
    Bug,
    CannotMeasure,
    Cause,
    Cost,
    Json,
    read_json,
    read_run,
    run_all,
    run_number,
    start_measured,
)

LABELS = ["bug", "unpromised", "false"]
UNLABELLED, NOT_SHRUNK, TIMEOUT = "unlabelled", "not shrunk", "timeout"
ALL_LABELS = [*LABELS, UNLABELLED, NOT_SHRUNK, TIMEOUT]
Values = dict[str, int | str]


@dataclass
class KnownBug:
    """A table of a library's bugs.toml. README.md describes the keys."""

    cause: str
    failure: str
    label: str = "bug"
    report: str = ""
    fixed: str = ""
    aim: str = ""
    aim_values: Values = field(default_factory=dict)
    values: Values = field(default_factory=dict)
    needs: list[str] = field(default_factory=list)
    only: list[str] = field(default_factory=list)
    without: list[str] = field(default_factory=list)
    explanation: str = ""
    needs_posix: bool = False

    def __post_init__(self) -> None:
        if self.label not in LABELS:
            raise TypeError(f"invalid label '{self.label}'; expected one of {LABELS}")

    @property
    def expected(self) -> Cause:
        return Cause(self.failure, self.needs, self.only, self.explanation, self.without)


@dataclass
class Library:
    folder: Path
    version: str
    bugs: dict[str, KnownBug]
    vary: dict[str, list[int | str]] = field(default_factory=dict)
    hunt: str = ""
    replicated: bool = False
    reserved: bool = False
    revision: int = 1

    @property
    def usual(self) -> Values:
        return {name: values[0] for name, values in self.vary.items()}

    @property
    def real_bugs(self) -> list[str]:
        return [name for name, bug in self.bugs.items() if bug.label == "bug"]

    def options(self, version: str, values: Values | None) -> list[str]:
        """Without values, they are varied."""
        words = ["-c", "simrun.json", "-env", f"VERSION={version}"]
        for name, all_values in self.vary.items():
            varied = ["-vary", f"{name}={','.join(map(str, all_values))}"]
            words += varied if values is None else ["-env", f"{name}={(self.usual | values)[name]}"]
        return words

    def fitting(self, run: Json) -> Iterator[str]:
        values = self.usual | run["result"].get("vary", {})
        for name, bug in self.bugs.items():
            if bug.expected.is_shown_by(run) and all(str(values[key]) == str(own) for key, own in bug.values.items()):
                yield name

    def untried_fix(self, find: Json) -> str:
        """The version with which the find must be repeated before it can have its credit."""
        for name in self.fitting(find) if find["shrunk"] else []:
            if self.bugs[name].fixed and self.bugs[name].fixed not in find["repeated"]:
                return self.bugs[name].fixed
        return ""

    def credit(self, find: Json) -> str | None:
        """The first bug that fits a shrunk find, and whose fix removes the symptom."""
        for name in self.fitting(find) if find["shrunk"] else []:
            bug = self.bugs[name]
            repeated = find["repeated"].get(bug.fixed)
            if not bug.fixed or (repeated and not bug.expected.has_symptom(repeated)):
                return name
        return None

    def label(self, find: Json) -> str:
        name = self.credit(find)
        return self.bugs[name].label if name else UNLABELLED if find["shrunk"] else NOT_SHRUNK

    def labels(self, search: Cost, cap: float) -> list[str]:
        """Of every find up to the cap."""
        labels = [self.label(find) for find in search.finds if find["failed"] <= cap]
        return labels + [TIMEOUT for seconds in search.timeouts() if seconds <= cap]

    def cost_of(self, name: str, search: Cost) -> Cost:
        """What the search has spent up to one bug."""
        finds = [find for find in search.finds if self.credit(find) == name]
        if not finds:
            return search
        run, failed = min((find["run"], find["failed"]) for find in finds)
        explained = min(find["explained"] for find in finds)
        return replace(search, found=True, runs=run, seconds=explained, symptom_runs=run, symptom_seconds=failed)

    def repeat(self, find: Json, version: str, simrun: Path, work: Path) -> None:
        pin = find["pin"].replace(f'"VERSION={self.version}"', f'"VERSION={version}"')
        (work / "pin.json").write_text(pin)
        results, report = run_all(simrun, work, ["retest", "-runs", "1"], ["pin.json"])
        if pin == find["pin"] or not results or results[0]["class"] == "harness":
            raise CannotMeasure(f"{self.folder.name}: cannot repeat run {find['run']} with {version}\n{report}")
        find["repeated"][version] = results[0]


def read_libraries(parent: Path) -> Iterator[Library]:
    common = read_tables(parent / "common.toml")["bugs"] if (parent / "common.toml").exists() else {}
    for path in sorted(parent.glob("*/bugs.toml")):
        head = read_tables(path)
        try:
            bugs = {name: KnownBug(**keys) for name, keys in (common | head.pop("bugs", {})).items()}
            yield Library(path.parent, bugs=bugs, **head)
        except TypeError as error:
            raise SystemExit(f"{path}: {error}") from error


def shrink(simrun: Path, bug: Bug, folder: str, cap: float) -> tuple[bool, float]:
    """Returns whether FOLDER.shrunk is finished, and the CPU time or the cost."""
    command = ["env", "--default-signal=INT", str(simrun), "shrink", "-q", folder]
    work, silent = bug.directory, subprocess.DEVNULL
    with start_measured(command, bug.is_metered, cwd=work, stdout=silent, stderr=silent) as (process, meter):
        try:
            while not meter.has_ended() and meter.seconds() < cap:
                meter.pause()
            return meter.has_ended() and (work / f"{folder}.shrunk/result.json").exists(), meter.seconds()
        finally:
            meter.interrupt()
            process.kill()


def first_of_each_symptom(work: Path, folders: list[str]) -> list[str]:
    firsts: dict[str, str] = {}
    for folder in folders:
        if result := read_json(work / folder / "result.json", None):
            firsts.setdefault(result["symptoms"][0]["key"] if result.get("symptoms") else result["class"], folder)
    return list(firsts.values())


def cut_short(cost: Cost) -> set[str]:
    """A shrink that is cut short also replaces the run's directory."""
    return {
        find["run_folder"] for find in cost.reported if "the cause may be incomplete" in find.get("explanation", "")
    }


def finish_find(bug: Bug, cost: Cost, simrun: Path, cap: float) -> None:
    """The search of a single bug has ended at its first shrunk run. If that is unfinished, the rest counts too."""
    if cost.find in cut_short(cost):
        is_shrunk, seconds = shrink(simrun, bug, cost.find, cap - cost.seconds)
        cost.seconds += seconds
        cost.found = is_shrunk and bug.cause.is_shown_by(read_run(bug.directory / f"{cost.find}.shrunk"))


def collect_finds(search: Bug, cost: Cost, simrun: Path, is_hunt: bool, spare_seconds: float, keep: Path) -> None:
    """Stores what a user would read. The spare time is for the finds that the search has not shrunk."""
    work, spent = search.directory, 0.0
    if is_hunt and not cost.passes:
        raise CannotMeasure(f"{search.name}: no run passed\n{cost.report}")
    reported = [find["run_folder"] for find in cost.reported]
    folders = reported if is_hunt else first_of_each_symptom(work, list(cost.stored_at))
    shutil.rmtree(keep, ignore_errors=True)
    for folder in dict.fromkeys(folders):
        failed = cost.stored_at.get(re.sub(r"\.\d$", "", folder), cost.seconds)
        explained = cost.shrunk_at.get(folder)
        is_shrunk = explained is not None and folder not in cut_short(cost)
        number = run_number(folder)
        if read_json(work / folder / "result.json", {}).get("verdict") != "fail":
            continue
        if not is_shrunk and spent < spare_seconds:
            is_shrunk, seconds = shrink(simrun, search, folder, spare_seconds - spent)
            spent += seconds
            folder, explained = folder + ".shrunk" * is_shrunk, cost.seconds + spent
        pinned = subprocess.run([simrun, "pin", "-f", folder, "pin.json"], cwd=work, capture_output=True)
        kept = shutil.copytree(work / folder, keep / Path(folder).name, symlinks=True)
        cost.finds.append(
            read_run(kept)
            | {"run": number, "failed": failed, "explained": explained, "shrunk": is_shrunk, "directory": str(kept)}
            | {"pin": "" if pinned.returncode else (work / "pin.json").read_text(), "repeated": {}}
        )
