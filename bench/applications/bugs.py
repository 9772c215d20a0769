"""The table of bugs, their installations, and the rule that says whether a run shows one."""

import os
import re
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

from bench.building import digest, install, read_tables
from bench.measuring import Cause

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("APPLICATIONS_DIR", HERE.parents[1] / "build/cache/applications")).resolve()
COMPILED = (".go", ".java")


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
    needs: list[str] = field(default_factory=list)
    only: list[str] = field(default_factory=list)
    reserved: bool = False

    @property
    def expected(self) -> Cause:
        return Cause(re.escape(self.symptom), self.needs, self.only)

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


def install_once(name: str, arguments: list[str], sources: list[Path]) -> Path:
    directory = CACHE / f"{name}-{digest(repr([arguments, *map(Path.read_bytes, sources)]).encode())}"
    return install(directory, [HERE / "install.sh", *arguments], directory, sources)


def read_bugs() -> list[Bug]:
    path = HERE / "bugs.toml"
    try:
        return [Bug(name, **keys) for name, keys in read_tables(path).items()]
    except TypeError as error:
        raise SystemExit(f"{path}: {error}") from error
