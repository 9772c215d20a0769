"""The table of bugs, their installations, and the rule that says whether a run shows one."""

import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from bench.measuring import Cause

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("APPLICATIONS_DIR", HERE.parents[1] / "build/cache/applications")).resolve()
SKIP_STATUS = 77
COMPILED = (".go", ".java")


class MissingTool(Exception):
    """This machine cannot install a test."""


@dataclass
class Bug:
    """A table of bugs.toml. README.md describes the keys."""

    name: str
    report: str
    cause: str
    language: str
    symptom: str
    aim: str
    affected: str = ""
    fixed: str = ""
    packages: str = ""
    dependencies: list[str] = field(default_factory=list)
    only: list[str] = field(default_factory=list)
    reserved: bool = False

    @property
    def expected(self) -> Cause:
        return Cause(re.escape(self.symptom), only=self.only)

    def sources(self) -> list[Path]:
        own = sorted(path for path in (HERE / "tests" / self.name).iterdir() if path.is_file())
        suffixes = {path.suffix for path in own}
        return own + sorted(path for path in (HERE / "tests/common").iterdir() if path.suffix in suffixes)

    def install(self, version: str) -> list[Path]:
        packages = f"{getattr(self, version)} {self.packages}".split()
        compiled = [path for path in self.sources() if path.suffix in COMPILED]
        directories = [install_once(self.name, [self.language, *packages], compiled)]
        if "postgres" in self.dependencies:
            directories.append(install_once("postgres", ["postgres"], []))
        return directories

    def copy_to(self, work: Path, version: str) -> None:
        subprocess.run(["cp", "-a", *(f"{directory}/." for directory in self.install(version)), work], check=True)
        for source in self.sources():
            shutil.copy(source, work)

    @contextmanager
    def workspace(self, version: str) -> Iterator[Path]:
        """A private copy of the installation, because simrun writes its run directories there."""
        CACHE.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=CACHE, prefix="run-") as work:
            self.copy_to(Path(work), version)
            yield Path(work)


def install_once(name: str, arguments: list[str], sources: list[Path]) -> Path:
    digest = hashlib.sha256(repr([arguments, *map(Path.read_bytes, sources)]).encode()).hexdigest()[:8]
    directory = CACHE / f"{name}-{digest}"
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / f"{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (directory / ".installed").exists():
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir()
            for source in sources:
                shutil.copy(source, directory)
            status = subprocess.call([HERE / "install.sh", *arguments], cwd=directory, stdout=sys.stderr)
            if status == SKIP_STATUS:
                raise MissingTool(f"a tool for {' '.join(arguments)} is missing or too old")
            if status:
                raise SystemExit(f"{name}: install.sh exited with status {status}")
            (directory / ".installed").touch()
    return directory


def read_bugs() -> list[Bug]:
    path = HERE / "bugs.toml"
    try:
        return [Bug(name, **keys) for name, keys in tomllib.loads(path.read_text()).items()]
    except (TypeError, tomllib.TOMLDecodeError) as error:
        raise SystemExit(f"{path}: {error}") from error
