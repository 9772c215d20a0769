"""The bugs and controls of every benchmark as rows, and the sample of them that board.toml selects."""

import os
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from bench.applications import bugs as applications
from bench.building import Skipped, build, read_tables
from bench.flaky import table as flaky
from bench.measuring import ROOT, Bug, Cause, has_meter
from bench.mutants import table as mutants
from bench.scoreboard.libraries import Library, read_libraries

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("SCOREBOARD_DIR", ROOT / "build/cache/scoreboard")).resolve()
LIBRARIES = {"pool": ROOT / "bench/pool", "stores": ROOT / "bench/deep/releases"}
MUTANTS = [f"mutants of {name}" for name in mutants.FAMILIES]
FAMILIES = [*LIBRARIES, "shallow", "applications", "deep", "races", "flaky", "last", *MUTANTS, "controls"]
SYSTEM_PATH = "/usr/bin:/bin:/usr/sbin:/sbin"
# Runs must not depend on the path of the workspace, or on the caller's PATH.
SETTINGS = ["-j", "1", "-at", "/app", "-env", f"PATH=/app/.bin:{SYSTEM_PATH}"]
CONTROL_RUNS = 50
MUTANT_SEEDS = 3
QUICK_SEEDS = 3
SPARE_SECONDS_MAX = 60
NO_SYMPTOM = "(?!)"
# Other rows borrow the sweeps of the mutants that resemble them.
SWEEPS = {name: {"plain": mutants.PLAIN_SWEEP, "dense": own.dense_sweep} for name, own in mutants.FAMILIES.items()}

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
    sweeps: dict[str, list[str]] = field(default_factory=SWEEPS["consensus"].copy)
    hunt: list[str] = field(default_factory=list)  # options that its hunts need, but not its aim
    library: Library | None = None
    posix_bugs: list[str] = field(default_factory=list)  # those of its bugs that no real file system shows
    only_aimed: bool = False  # it is not searched
    exact_aim: bool = False  # of a control: the aim has an effect, and no run is inconclusive

    @property
    def is_mutant(self) -> bool:
        return self.family in MUTANTS

    @property
    def has_one_bug(self) -> bool:
        """Whether the system has no other bug, so that its hunt needs no shrinking to tell which one it has found."""
        return self.is_mutant or self.family == "last"

    @property
    def needs_posix(self) -> bool:
        """Whether its hunts get -disk posix. A store's mutants and the reserved libraries were chosen with that."""
        return bool(self.posix_bugs) or self.family == "mutants of store" or (self.family == "pool" and self.reserved)

    @property
    def spare(self) -> float:
        """The seconds beyond the cap, in which a library's finds are shrunk if the search has not done that."""
        return min(self.cap / 2, SPARE_SECONDS_MAX) if self.library else 0

    @property
    def bug_names(self) -> list[str]:
        return self.library.real_bugs if self.library else [self.name]

    def bug(self, work: Path) -> Bug:
        assert callable(self.source)
        return Bug(self.name, self.cause, work, [*self.options, *self.source(work)])

    @contextmanager
    def workspace(self, binary: bytes) -> Iterator[tuple[Path, Bug]]:
        """A private directory, and the simrun in it: older releases do not add themselves to the guests' PATH."""
        CACHE.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=CACHE, prefix="run-") as directory:
            work = Path(directory, "work")
            work.mkdir()
            bug = self.bug(work) if callable(self.source) else Bug(self.name, self.cause, work, [])
            bug.is_metered = has_meter(binary)
            simrun = work / ".bin/simrun"
            simrun.parent.mkdir()
            simrun.write_bytes(binary)
            simrun.chmod(0o755)
            yield simrun, bug


def control(name: str, source: flaky.Row | Callable[[Path], list[str]], options: list[str], aim: str = "") -> Row:
    return Row(name, "controls", Cause(""), source, options, aim, runs=CONTROL_RUNS, cap=600, sweeps={})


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

    for name, keys in read_tables(HERE / "scripts.toml").items():
        source = partial(fill, keys["program"], HERE / keys["script"])
        options, aim = shlex.split(keys.get("options", "")), f"-faults none {keys['aim']}" if "aim" in keys else ""
        yield Row(name, "shallow", Cause(keys["symptom"]), source, options, aim)
        if aim:
            yield control(f"{name}-safe", source, [*options, "-env", "SAFE=1"], aim)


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


def workload_rows() -> Iterator[Row]:
    """Stock stores with their safe settings, under `simrun workload`."""

    def fill(name: str, program: str, work: Path) -> list[str]:
        need(program)
        for folder in ("workloads", "lib"):
            copy(ROOT / "examples" / folder, work / folder)
        if name == "postgres":  # spares the runs initdb
            subprocess.check_call(["cp", "-a", applications.install_once(name, [name], []) / "pgdata", work])
        return ["-env", "DATA=/app/pgdata", f"workloads/{name}.sh"]

    def fill_embedded(work: Path) -> list[str]:
        copy(ROOT / "examples/embedded", work)
        copy(ROOT / "sdk/python/src/simrun", work / "simrun")
        return ["./test.sh"]

    for name, program in (("redis", "redis-server"), ("postgres", "psql"), ("etcd", "etcd")):
        yield control(f"{name}-workload", partial(fill, name, program), ["-c", "workloads/simrun.json"])
    yield control("sqlite-workload", fill_embedded, [])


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
        hunt = [word for node in bug.dependencies for word in ("-dependency", node)]
        row = Row(bug.name, "applications", bug.expected, partial(fill, bug, "affected"), [], bug.aim, hunt=hunt)
        sweeps = {name: [*options, *hunt] for name, options in SWEEPS["pool"].items()}
        yield replace(row, sweeps=sweeps, reserved=bug.reserved)
        # With `only`, other faults rightly fail the fixed version.
        row = control(f"{bug.name}-fixed", partial(fill, bug, "fixed"), [], bug.aim)
        yield replace(row, hunt=hunt, reserved=bug.reserved, only_aimed=bool(bug.only), exact_aim=True)


def copy_build(folder: Path, work: Path) -> list[str]:
    copy(build(folder), work)
    return []


def release_rows() -> Iterator[Row]:
    """Public bugs in old releases of stock servers, which have no control."""

    def fill(folder: Path, work: Path) -> list[str]:
        return [*copy_build(folder, work), "./test.sh"]

    for path in sorted(HERE.glob("releases/*/bugs.toml")):
        for name, keys in read_tables(path).items():
            yield Row(name, "shallow", Cause(keys["failure"], needs=keys["needs"]), partial(fill, path.parent))


def deep_rows() -> Iterator[Row]:
    held_out = (ROOT / "bench/deep/held-out.txt").read_text().splitlines()
    for path in sorted(ROOT.glob("bench/deep/bugs/*/bugs.toml")):
        for name, keys in read_tables(path).items():
            source, sweeps = partial(copy_build, path.parent), {"plain": shlex.split(keys["seeds"])}
            hunt, revision = shlex.split(keys.get("hunt", "")), keys.get("revision", 1)
            bug = Row(
                name, "deep", Cause(keys["failure"]), source, shlex.split(keys["command"]), keys["aim"], runs=1000
            )
            for row in (bug, control(f"{name}-fixed", source, shlex.split(keys["control"]), keys["aim"])):
                yield replace(row, sweeps=row.sweeps | sweeps, hunt=hunt, revision=revision, reserved=name in held_out)


def last_rows() -> Iterator[Row]:
    """The stores of bench/last, each with one bug left, and a control for each store with planted bugs."""

    def fill(folder: Path, work: Path) -> list[str]:
        return [*copy_build(folder, work), "./cluster.sh"]

    for path in sorted(ROOT.glob("bench/last/*/bugs.toml")):
        source, bugs = partial(fill, path.parent), read_tables(path)
        for name, keys in bugs.items():
            cause, options = Cause(keys.get("failure", "")), shlex.split(keys.get("options", ""))
            row = Row(name, "last", cause, source, options, keys.get("aim", ""), seeds=3, runs=10**4)
            row.posix_bugs = [name] if keys.get("needs_posix") or "-disk posix" in row.aim else []
            yield replace(row, cap=keys.get("cap", 60), reserved=keys.get("reserved", False))
        if all("options" in keys for keys in bugs.values()):
            yield control(f"{next(iter(bugs)).partition('-')[0]}-correct", source, [])


def library_rows(usual: bool) -> Iterator[Row]:
    """A row for the search of each library, and two for each aim. A fixed version can have other bugs."""
    for family, parent in LIBRARIES.items():
        for library in read_libraries(parent):
            source, sweeps = partial(copy_build, library.folder), SWEEPS["consensus" if library.replicated else "store"]
            row = Row(
                library.folder.name, family, Cause(NO_SYMPTOM), source, library=library, reserved=library.reserved
            )
            row.posix_bugs = [name for name, bug in library.bugs.items() if bug.needs_posix]
            options = [*library.options(library.version, {} if usual else None), *shlex.split(library.hunt)]
            yield replace(row, options=options, sweeps=sweeps, seeds=2, cap=45, runs=10**6, revision=library.revision)
            for name, bug in library.bugs.items():
                if bug.aim:
                    aimed = replace(row, aim=f"{bug.aim} -epoch 2027-01-01", sweeps={}, only_aimed=True)
                    options_of = partial(library.options, values=bug.values | bug.aim_values)
                    yield replace(aimed, name=name, options=options_of(library.version))
                    yield replace(aimed, name=f"{name}-fixed", family="controls", options=options_of(bug.fixed))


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
            row = Row(source.stem, "races", Cause("", explanation="^race: "), partial(fill, source, ""))
            yield replace(row, sweeps={"plain": ["-preempt", "default"]})
            yield control(f"{source.stem}-fixed", partial(fill, source, "-fixed"), [])


def flaky_rows() -> Iterator[Row]:
    for test in flaky.read_rows():
        cause = Cause("", explanation="" if test.cause == "other" else test.cause.replace(" ", "-"))
        yield Row(test.name, "flaky", cause, test, cap=60, reserved=test.reserved, sweeps={"loops": []})
        if test.fixed:
            yield replace(control(f"{test.name}-fixed", test, []), cap=60, runs=1, reserved=test.reserved)


def mutant_rows() -> Iterator[Row]:
    listed = mutants.read_mutants()
    for name, family in mutants.FAMILIES.items():
        for number, mutant in enumerate((mutant for mutant in listed if mutant.family == name), 1):
            source, options = partial(mutants.fill, mutant.workload), ["-env", f"MUTANT={mutant.name}"]
            row = Row(f"{mutant.workload}-{number}", f"mutants of {name}", Cause(""), source, options, runs=1000)
            yield replace(
                row, seeds=MUTANT_SEEDS, cap=family.cap, sweeps=SWEEPS[name], reserved=mutant.use == "reserved"
            )


def unmutated_rows() -> Iterator[Row]:
    for family in mutants.FAMILIES.values():
        for workload in family.workloads:
            yield control(f"{workload}-unmutated", partial(mutants.fill, workload), [])


def plain_rows(usual: bool = False) -> Iterator[Row]:
    """All but the mutants, without the settings of board.toml."""
    for reader in (script_rows, stock_rows, target_rows, application_rows, deep_rows, sequence_rows, race_rows):
        yield from reader()
    yield from (*release_rows(), *flaky_rows(), *last_rows(), *unmutated_rows(), *workload_rows(), *library_rows(usual))


def read_rows(everything: bool, usual: bool = False) -> list[Row]:
    """The mutants and the rows of board.toml, with its settings, and with `everything` also the others."""
    others = {row.name: row for row in plain_rows(usual) if not row.only_aimed}
    board = list(mutant_rows())
    for name, keys in read_tables(HERE / "board.toml").items():
        if name not in others:
            raise SystemExit(f"{HERE / 'board.toml'}: no benchmark has a bug or control '{name}'")
        row = others.pop(name)
        cause = replace(row.cause, **keys.pop("cause", {}))
        board.append(replace(row, cause=cause, **keys))
    return [*board, *others.values()] if everything else board


def quick_rows(usual: bool = False) -> list[Row]:
    """The rows of quick.toml, with its caps."""
    rows = {row.name: row for row in read_rows(True, usual) if not row.reserved}
    caps = read_tables(HERE / "quick.toml")
    if unknown := caps.keys() - rows.keys():
        raise SystemExit(f"{HERE / 'quick.toml'}: no benchmark has a tuning row '{min(unknown)}'")
    return [replace(rows[name], cap=cap, seeds=QUICK_SEEDS) for name, cap in caps.items()]
