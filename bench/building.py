"""Builds the programs of a benchmark once, and reads its tables."""

import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

from bench.measuring import ROOT, CannotMeasure, Json

BUILDS = Path(os.environ.get("DEEP_DIR", ROOT / "build/cache/deep")).resolve() / "build"
SKIP_STATUS = 77


class Skipped(Exception):
    """This machine lacks what a row needs."""


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:8]


def read_tables(path: Path) -> Json:
    try:
        return tomllib.loads(path.read_text())
    except (OSError, tomllib.TOMLDecodeError) as error:
        raise SystemExit(f"{path}: {error}") from None


def install(directory: Path, command: list[str | Path], cwd: Path, sources: list[Path]) -> Path:
    """Lets the command fill the directory, which starts with copies of the sources. Several checkouts can share it."""
    directory.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{directory}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (directory / ".installed").exists():
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir()
            for source in sources:
                shutil.copy(source, directory)
            status = subprocess.call(command, cwd=cwd, stdout=sys.stderr)
            if status == SKIP_STATUS:
                raise Skipped(f"a tool or a package for {directory.name} is missing or too old")
            if status:
                raise CannotMeasure(f"{command[0]} exited with status {status}")
            (directory / ".installed").touch()
    return directory


def build(folder: Path) -> Path:
    """Runs the folder's build.sh, once for each version of its sources."""
    paths = sorted([*folder.rglob("*"), *folder.parent.glob("lib/**/*")])
    sources = b"".join(path.read_bytes() for path in paths if path.is_file() and path.name != "bugs.toml")
    directory = BUILDS / f"{folder.name}-{digest(sources)}"
    return install(directory, [folder / "build.sh", directory], folder, [])
