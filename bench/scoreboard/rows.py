"""The bugs and controls of every benchmark as rows, and the sample of them that board.toml selects."""

import os
import shlex
import shutil
import subprocess
import tomllib
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from bench.applications import bugs as applications
from bench.deep import run as deep
from bench.flaky import table as flaky
from bench.measuring import ROOT, Bug, Cause
from bench.mutants import table as mutants

HERE = Path(__file__).resolve().parent
FAMILIES = ["shallow", "applications", "deep", "races", "flaky", *mutants.FAMILIES, "controls"]
SYSTEM_PATH = "/usr/bin:/bin:/usr/sbin:/sbin"
CONTROL_RUNS = 50
MUTANT_SEEDS = 3
# The families that have sweeps, and whose dense sweep each borrows.
SWEEPS = {"shallow": "consensus", "deep": "consensus", "applications": "pool", **{own: own for own in mutants.FAMILIES}}

# The folders of $BUGS: a program that each needs, and the line with which its workload reports the bug.
STOCK = {
    "redis-aof-hole": ("redis-server", "(the server did not come back|values of .* came back with foreign bytes)"),
    "postgres-sync-cancel": ("psql", "rows that were read before the failover are gone"),
    "etcd-lease-revoked": ("etcd", "(lease of k. is gone|k. vanished)"),
    "nats-split-brain": ("nats-server", "[0-9]+ acknowledged messages are gone"),
    "zookeeper-newleader-ack": ("java", ""),
}
# By the first word of an example's name.
EXAMPLE_PROGRAMS = {
    "raftkv": "go",
    "git": "git",
    "sqlite": "sqlite3",
    "redis": "redis-server",
    "nats": "nats-server",
    "mosquitto": "mosquitto",
}


class Skipped(Exception):
    """This machine lacks what a row needs."""


@dataclass
class Row:
    name: str
    family: str
    cause: Cause
    # A flaky test; or a function that fills an empty directory, and returns the last arguments of simrun.
    source: flaky.Row | Callable[[Path], list[str]]
    options: list[str] = field(default_factory=list)
    aim: str = ""
    seeds: int = 1
    cap: float = 120
    runs: int = 300
    revision: int = 1
    reserved: bool = False

    @property
    def is_mutant(self) -> bool:
        return self.family in mutants.FAMILIES

    def sweep(self, dense: bool) -> list[str]:
        return mutants.FAMILIES[SWEEPS[self.family]].dense_sweep if dense else mutants.PLAIN_SWEEP

    def bug(self, work: Path) -> Bug:
        assert callable(self.source)
        try:
            return Bug(self.name, self.cause, work, [*self.options, *self.source(work)])
        except (applications.MissingTool, deep.CannotBuild) as reason:
            raise Skipped(reason) from reason


def control(name: str, source: Callable[[Path], list[str]], options: list[str], aim: str = "") -> Row:
    return Row(name, "controls", Cause(""), source, options, aim, runs=CONTROL_RUNS, cap=600)


def need(program: str) -> None:
    if not shutil.which(program, path=f"{SYSTEM_PATH}:{os.environ['PATH']}"):
        raise Skipped(f"{program} is not installed")


def copy(folder: Path, work: Path) -> None:
    shutil.copytree(folder, work, symlinks=True, dirs_exist_ok=True)
    subprocess.check_call(["chmod", "-R", "u+w,a+rX", work])


def script_rows() -> Iterator[Row]:
    def fill(program: str, script: Path, work: Path) -> list[str]:
        need(program)
        copy(script.parent, work)
        return [f"./{script.name}"]

    for name, keys in tomllib.loads((HERE / "scripts.toml").read_text()).items():
        source = partial(fill, keys["program"], HERE / keys["script"])
        options, aim = shlex.split(keys.get("options", "")), keys.get("aim", "")
        yield Row(name, "shallow", Cause(keys["symptom"]), source, options, aim)
        if aim:
            yield control(f"{name}-safe", source, [*options, "-disk", "ext4", "-env", "SAFE=1"], aim)


def stock_rows() -> Iterator[Row]:
    def fill(name: str, work: Path) -> list[str]:
        folder = os.environ.get("BUGS")
        if not folder or not Path(folder, name).is_dir():
            raise Skipped("the variable BUGS names no folder with this workload")
        need(STOCK[name][0])
        copy(Path(folder), work)
        return [f"./{name}/cluster.sh"]

    for name, (_, line) in STOCK.items():
        options = ["-c", f"{name}/simrun.json", "-inconclusive-exit", "2", "-env", "PHASES=1"]
        yield Row(name, "shallow", Cause(f"VIOLATED: {line}"), partial(fill, name), options)


def target_rows() -> Iterator[Row]:
    def fill(example: str, work: Path) -> list[str]:
        need(EXAMPLE_PROGRAMS.get(example.partition("-")[0], "cc"))
        work.rmdir()  # prepare.sh takes an existing directory for a finished build
        script = subprocess.check_output([ROOT / "tests/search/hunt/prepare.sh", example, work])
        for folder in (example, "lib"):
            copy(ROOT / "examples" / folder, work / "examples" / folder)
        return [f"examples/{example}/cluster.sh"] if script else []

    for line in (ROOT / "tests/search/hunt/targets.tsv").read_text().splitlines():
        name, example, symptom, options = [*line.split("\t"), "", "", ""][:4]
        if symptom == "-":
            yield control(name, partial(fill, example), options.split())
        elif not line.startswith("#"):
            yield Row(name, "shallow", Cause(symptom), partial(fill, example), options.split(), runs=5000)


def application_rows() -> Iterator[Row]:
    def fill(bug: applications.Bug, version: str, work: Path) -> list[str]:
        if "redis" in bug.dependencies:
            need("redis-server")
        if "mariadb" in bug.dependencies:
            need("mariadbd")
        if "mosquitto" in bug.dependencies:
            need("mosquitto")
        bug.copy_to(work, version)
        return ["-env", f"VERSION={version}", "./test.sh"]

    for bug in applications.read_bugs():
        options = [word for node in bug.dependencies for word in ("-dependency", node)]
        yield Row(
            bug.name, "applications", bug.expected, partial(fill, bug, "affected"), options, reserved=bug.reserved
        )
        if not bug.only:  # otherwise, other faults rightly fail the fixed version
            yield replace(control(f"{bug.name}-fixed", partial(fill, bug, "fixed"), options), reserved=bug.reserved)


def deep_rows() -> Iterator[Row]:
    def fill(folder: Path, work: Path) -> list[str]:
        copy(deep.build(folder, deep.CACHE / "build"), work)
        return []

    def words(command: str, hunt: str) -> list[str]:
        return shlex.split(f"{command} {hunt}" if command.startswith("-c ") else f"{hunt} {command}")

    for bug in deep.read_rows():
        if not bug.held_out:
            source = partial(fill, bug.folder)
            yield Row(bug.name, "deep", Cause(bug.failure), source, words(bug.command, bug.hunt), runs=1000)
            yield control(f"{bug.name}-fixed", source, words(bug.control, bug.hunt))


def sequence_rows() -> Iterator[Row]:
    def fill(signal: str, work: Path) -> list[str]:
        sources = [ROOT / "tests/search/hunt/sequence.c", ROOT / "sdk/c/simrun.c"]
        subprocess.check_call(["cc", "-D_GNU_SOURCE", "-O1", "-I", ROOT / "sdk/c", "-o", work / "sequence", *sources])
        return ["./sequence", signal]

    for signal in ("lines", "properties"):
        yield Row(f"sequence-{signal}", "deep", Cause("status 1"), partial(fill, signal), runs=1000)


def race_rows() -> Iterator[Row]:
    def fill(source: Path, suffix: str, work: Path) -> list[str]:
        script = 'out=$1; . tests/threads/races/build.sh; build_race "$2"'
        if subprocess.call(["bash", "-c", script, "-", work, source.relative_to(ROOT)], cwd=ROOT):
            raise Skipped(f"cannot build {source.name}")
        return [f"./{source.stem}{suffix}"]

    for source in sorted((ROOT / "tests/threads/races").iterdir()):
        if source.suffix in (".c", ".cc", ".go"):
            yield Row(source.stem, "races", Cause("", explanation="^race: "), partial(fill, source, ""))
            yield control(f"{source.stem}-fixed", partial(fill, source, "-fixed"), [])


def flaky_rows() -> Iterator[Row]:
    for test in flaky.read_rows():
        yield Row(test.name, "flaky", Cause("", explanation=test.cause.replace(" ", "-")), test, reserved=test.reserved)


def mutant_rows() -> Iterator[Row]:
    listed = mutants.read_mutants()
    for name, family in mutants.FAMILIES.items():
        for number, mutant in enumerate((mutant for mutant in listed if mutant.family == name), 1):
            source, options = partial(mutants.fill, mutant.workload), ["-env", f"MUTANT={mutant.name}"]
            row = Row(f"{mutant.workload}-{number}", name, Cause(""), source, options, runs=1000)
            yield replace(row, seeds=MUTANT_SEEDS, cap=family.cap, reserved=mutant.use == "reserved")


def unmutated_rows() -> Iterator[Row]:
    for family in mutants.FAMILIES.values():
        for workload in family.workloads:
            yield control(f"{workload}-unmutated", partial(mutants.fill, workload), [])


def read_rows(everything: bool) -> list[Row]:
    """The mutants and the rows of board.toml, with its settings, and with `everything` also the others."""
    readers = (script_rows, stock_rows, target_rows, application_rows, deep_rows, sequence_rows, race_rows, flaky_rows)
    others = {row.name: row for reader in (*readers, unmutated_rows) for row in reader()}
    board = list(mutant_rows())
    for name, keys in tomllib.loads((HERE / "board.toml").read_text()).items():
        if name not in others:
            raise SystemExit(f"{HERE / 'board.toml'}: no benchmark has a bug or control '{name}'")
        row = others.pop(name)
        cause = replace(row.cause, **keys.pop("cause", {}))
        board.append(replace(row, cause=cause, **keys))
    return [*board, *others.values()] if everything else board
