#!/usr/bin/env python3
"""Selects the mutants of one workload, and prints their lines for mutants.tsv. README.md has the method."""

import argparse
import random
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
sys.dont_write_bytecode = True
from bench.measuring import SIMRUN, Bug, CannotMeasure, Cause, Cost, read_json, search_once  # noqa: E402
from bench.mutants import table  # noqa: E402

SEARCHES = ["hunt", "plain", "dense"]
FIRST_SEED = 1000  # the scoreboard's searches have other seeds, so they do not inherit this luck
RUNS = 1000  # the CPU time ends a search earlier
CALM_RUNS = 8
RUN_CAP = 1.5  # CPU seconds; a run that takes longer computes for ever
NEARBY_LINES = 2


class Chooser:
    def __init__(self, workload: str, work: Path, seconds: float) -> None:
        self.workload, self.work, self.seconds = workload, work, seconds
        self.command = table.fill(workload, work)
        self.seed = FIRST_SEED
        self.spent = 0.0
        self.chosen: list[str] = []

    def log(self, *words: object) -> None:
        print(f"{self.spent:5.0f} CPU s:", *words, file=sys.stderr, flush=True)

    def search(self, how: str, names: list[str], cap: float, runs: int = RUNS, more: tuple[str, ...] = ()) -> Cost:
        self.seed += 1
        seeds = ["-seeds", f"{self.seed * RUNS}-{self.seed * RUNS + runs - 1}", "-max-failures", "1"]
        options = {
            "hunt": ["hunt", "-seed", str(self.seed), "-runs", str(runs), "-shrink", "0", "-until-fail"],
            "plain": [*seeds, *table.PLAIN_SWEEP],
            "dense": [*seeds, *table.FAMILIES[table.family_of(self.workload)].dense_sweep],
            "calm": [*seeds, "-faults", "none"],
        }[how]
        options += ["-j", "1", "-env", "MUTANT=" + ",".join(names), *more]
        shutil.rmtree(self.work / ".simrun", ignore_errors=True)
        try:
            cost = search_once(Bug(how, Cause(""), self.work, self.command), options, cap, keep=True)
        except CannotMeasure:  # the first run has not ended
            cost = Cost(seconds=cap)
        self.spent += cost.seconds
        return cost

    def reached(self, how: str, runs: int = RUNS) -> set[str]:
        cost = self.search(how, ["reached"], 2 * self.seconds, runs, ("-v",))
        if cost.found or not cost.passes:
            raise SystemExit(f"the workload does not pass without a mutant\n{cost.report[-3000:]}")
        return set(re.findall(r"\| reached (\S+:\d+:\d+:[a-z]+)$", cost.report, re.MULTILINE))

    def passes_without_faults(self, names: list[str], runs: int) -> bool:
        return self.search("calm", names, RUN_CAP * runs**0.5, runs).passes == runs

    def survivors(self, names: list[str]) -> list[str]:
        """Those that pass a run without faults. They first try to share one."""
        if not names or self.passes_without_faults(names, 1):
            return names
        return [name for name in names if len(names) > 1 and self.passes_without_faults([name], 1)]

    def pin_failure(self) -> str | None:
        """The text of a pin file for the last search's failed run."""
        for path in self.work.glob(".simrun/*/result.json"):
            if read_json(path, None)["verdict"] == "fail":
                command = [SIMRUN, "pin", "-f", "-env", "MUTANT", str(path.parent), "pin.json"]
                subprocess.run(command, cwd=self.work, check=True, capture_output=True)
                return (self.work / "pin.json").read_text()
        return None

    def repeat(self, pin: str, names: list[str]) -> Cost:
        """The pinned run, with other mutants."""
        (self.work / "pin.json").write_text(re.sub(r'(MUTANT=|"MUTANT": ")[^"]*', r"\1" + ",".join(names), pin))
        try:
            cost = search_once(Bug("repeat", Cause(""), self.work, ["pin.json"]), ["retest", "-runs", "1"], RUN_CAP)
        except CannotMeasure:
            cost = Cost(seconds=RUN_CAP)
        self.spent += cost.seconds
        return cost

    def narrow(self, pin: str, names: list[str]) -> list[str]:
        """Drops mutants for as long as the pinned run still fails, by delta debugging with halves and quarters."""
        for parts in (2, 4):
            for part in range(min(parts, len(names)) if len(names) > 1 else 0):
                rest = [name for i, name in enumerate(names) if i % parts != part]
                if self.repeat(pin, rest).found:
                    return self.narrow(pin, rest)
        return names

    def is_new(self, name: str) -> bool:
        """Mutants of neighbouring lines are mostly one bug."""
        file, line = name.split(":")[:2]
        places = [other.split(":")[:2] for other in self.chosen]
        return not any(file == other and abs(int(line) - int(at)) <= NEARBY_LINES for other, at in places)

    def screen(self, names: list[str]) -> Iterator[tuple[str, str]]:
        """Takes mutants out of a group until each search passes it. Yields those that qualify, with their search."""
        searches = random.sample(SEARCHES, len(SEARCHES))
        while searches and (names := list(filter(self.is_new, names))):
            pin = self.pin_failure() if self.search(searches[0], names, self.seconds).found else None
            if not pin:
                self.log(searches.pop(0), "passes", len(names))
                continue
            culprits = self.narrow(pin, names)
            self.log(searches[0], "fails", *culprits)
            # Mutants that fail only together are separated.
            names.remove(name := random.choice(culprits))
            if culprits == [name] and self.repeat(pin, []).passes and self.passes_without_faults([name], CALM_RUNS):
                self.chosen.append(name)
                yield name, searches[0]
            searches.append(searches.pop(0))

    def groups(self, size: int) -> Iterator[list[str]]:
        """First the mutants that only faults reach, and those that skip a sync. They need the fewest runs."""
        calm = self.reached("calm", CALM_RUNS)
        names = sorted(calm.union(*map(self.reached, SEARCHES)))
        self.log(len(names), "mutants are reached,", len(calm), "without faults")
        random.shuffle(names)
        names.sort(key=lambda name: name in calm and not name.endswith(":sync"))
        group: list[str] = []
        for start in range(0, len(names), 3):
            some = names[start : start + 3]
            group += [name for name in some if name not in calm] + self.survivors([n for n in some if n in calm])
            if len(group) >= size or start + 3 >= len(names):
                self.log("screening up to mutant", start + len(some))
                yield group
                group = []


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("workload", choices=[name for family in table.FAMILIES.values() for name in family.workloads])
    parser.add_argument("--count", type=int, default=16, help="stop at this many mutants")
    parser.add_argument("--group", type=int, default=24, help="mutants that are screened together")
    parser.add_argument("--seconds", type=float, default=3, help="CPU seconds of each search of a group")
    args = parser.parse_args()
    random.seed(args.workload)
    with tempfile.TemporaryDirectory() as directory:
        chooser = Chooser(args.workload, Path(directory), args.seconds)
        chooser.chosen = [m.name for m in table.read_mutants() if m.family == table.family_of(args.workload)]
        finds = (find for group in chooser.groups(args.group) for find in chooser.screen(group))
        for number, (name, search) in zip(range(args.count), finds, strict=False):
            use = "reserved" if number % 2 else "tuning"
            print(table.Mutant(args.workload, name, use, search).line(), flush=True)


if __name__ == "__main__":
    main()
