"""The workloads of the mutants, the three searches that they compare, and the list of selected mutants."""

import shlex
import shutil
from dataclasses import astuple, dataclass
from pathlib import Path

from bench.building import build

HERE = Path(__file__).resolve().parent
LIST = HERE / "mutants.tsv"
PLAIN_SWEEP = shlex.split("-faults default,power,disk-slow -disk posix")  # the kinds of a hunt


@dataclass
class Family:
    workloads: list[str]
    dense_sweep: list[str]  # what an expert would give to -seeds for this sort of system
    cap: float  # CPU seconds for one search


FAMILIES = {
    "consensus": Family(
        ["consensus", "consensus-short"],
        shlex.split(
            "-disk posix -faults moving-outage:rate=600/m -faults crash-at-change:rate=600/m,changes=40"
            " -faults power:rate=6/m,downtime=10ms..1s"
        ),
        cap=6,
    ),
    # One recovery changes more than 40 files, so without a count every run would have 80 restarts.
    "store": Family(
        ["store"],
        shlex.split(
            "-disk posix -faults crash-at-change:rate=600/m,changes=100,count=2"
            " -faults power-at-change:rate=600/m,changes=40,count=4"
        ),
        cap=3.5,
    ),
    # The generators leave a dependency alone.
    "pool": Family(
        ["pool"],
        shlex.split(
            "-faults late-message:rate=120/m -faults lost-message:rate=120/m -faults partial-message:rate=120/m"
            " -faults error-reply:rate=120/m -faults crash:rate=30/m,downtime=10ms..1s"
        ),
        cap=3,
    ),
}


@dataclass
class Mutant:
    workload: str
    name: str  # FILE:LINE:COLUMN:KIND
    use: str  # tuning or reserved
    found_by: str  # the search that selected it

    @property
    def family(self) -> str:
        return family_of(self.workload)

    def line(self) -> str:
        return "\t".join(astuple(self))


def family_of(workload: str) -> str:
    return next(name for name, family in FAMILIES.items() if workload in family.workloads)


def read_mutants() -> list[Mutant]:
    return [Mutant(*line.split("\t")) for line in LIST.read_text().splitlines() if not line.startswith("#")]


def fill(workload: str, work: Path) -> list[str]:
    """Puts the workload into an empty directory, and returns simrun's arguments for it."""
    shutil.copy(build(HERE / "programs") / family_of(workload), work)
    shutil.copy(HERE / f"workloads/{workload}.json", work / "simrun.json")
    return ["-c", "simrun.json"]
