"""The rows of the benchmark, and the directories in which their versions are built. README.md has the format."""

import fcntl
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from bench.building import Skipped, read_tables

ROWS = Path(__file__).resolve().parent / "rows"
CACHE = ROWS.parents[2] / "build/cache/flaky-bench"
CHANGED = re.compile(r"(\S+):(\d+)-(\d+) \S.*")


@dataclass
class Row:
    name: str
    language: str
    package: str
    test: str
    flaky: str
    report: str
    cause: str
    changed: list[str]
    setup: str
    command: str
    native: str
    ran: str
    enter: str = ""
    fixed: str = ""
    fixed_test: str = ""
    log: str = ""
    reserved: bool = False
    env: dict[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        for function in self.changed:
            if not CHANGED.fullmatch(function):
                raise ValueError(f"invalid function '{function}'; expected FILE:FIRST-LAST NAME")

    def names_changed_line(self, text: str) -> bool:
        """Whether the text has a FILE:LINE in a function that the fix changed."""
        for function in filter(None, map(CHANGED.fullmatch, self.changed)):
            lines = re.findall(rf"(?<![\w.-]){re.escape(Path(function[1]).name)}:(\d+)", text)
            if any(int(function[2]) <= int(line) <= int(function[3]) for line in lines):
                return True
        return False


@dataclass
class Version:
    """The flaky or the fixed version of a row, built."""

    row: Row
    directory: Path
    env: dict[str, str]


def read_rows() -> list[Row]:
    """A row that names its language also gets the defaults of that language's file."""
    rows = []
    for path in sorted(ROWS.glob("*.toml")):
        tables = read_tables(path)
        of_file = tables.pop("defaults", {})
        for name, keys in tables.items():
            defaults = of_file
            if "language" in keys:
                defaults = read_tables(ROWS / f"{keys['language'].lower()}.toml")["defaults"] | of_file
            env = defaults.get("env", {}) | keys.get("env", {})
            try:
                rows.append(Row(name, **defaults | keys | {"env": env}))
            except (TypeError, ValueError) as error:
                raise SystemExit(f"{path}: [{name}]: {error}") from None
    return rows


@contextmanager
def locked(row: Row, cache: Path) -> Iterator[None]:
    """A search runs in the directory of the build, so a row has one at a time."""
    cache.mkdir(parents=True, exist_ok=True)
    with (cache / f"{row.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def prepare(row: Row, cache: Path, *, fixed: bool) -> Version:
    """Runs the row's setup, unless the same script has built the same version."""
    number = row.fixed if fixed else row.flaky
    directory = cache / row.name / ("fixed" if fixed else "flaky")
    env = dict(os.environ) | row.env
    env |= {"PACKAGE": row.package, "VERSION": number, "SHARED": str(cache / "shared"), "ROWS": str(ROWS)}
    env["TEST"] = row.fixed_test if fixed and row.fixed_test else row.test
    stamp, log = directory.with_suffix(".built"), directory.with_suffix(".setup.log")
    recipe = f"{row.package} {number} {row.env}\n{row.setup}"
    if not stamp.exists() or stamp.read_text() != recipe:
        stamp.unlink(missing_ok=True)
        shutil.rmtree(directory, ignore_errors=True)
        directory.mkdir(parents=True)
        (cache / "shared").mkdir(exist_ok=True)
        with log.open("w") as output:
            status = subprocess.call(
                ["sh", "-ec", row.setup], cwd=directory, env=env, stdin=subprocess.DEVNULL, stdout=output, stderr=output
            )
        if status:
            raise Skipped(f"the setup of {number} failed; see {log}")
        stamp.write_text(recipe)
    return Version(row, directory, env)
