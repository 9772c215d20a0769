"""The plug-in's part outside the simulation: it runs simrun for one test, and reports the result to pytest."""

import inspect
import json
import os
import re
import shlex
import shutil
import subprocess
import tempfile
import zlib
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Any, NoReturn
from urllib.parse import quote

import pytest

from .. import Inconclusive
from . import command
from .guest import TRACEBACK

PIN_DIRECTORY = "simrun-pins"
STATUS_INCONCLUSIVE = 2
NAME_MAX = 200
OUTPUT_MAX = 1 << 16
MUST_BE_REACHED = ("always", "sometimes", "reachable", "eventually")
CONTROL_CHARACTER = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")


@dataclass
class Result:
    status: int
    text: str
    objects: list[Any]

    def failure(self) -> Any:
        """The stored run that has ended the search, or {}. Earlier failures were known, or needed too long a stall."""
        runs = (run for run in reversed(self.objects) if run["verdict"] not in ("pass", "inconclusive"))
        return next((run for run in runs if run.get("run_folder")), {})

    def failed_run(self) -> str | None:
        folder: str | None = self.failure().get("run_folder")
        return folder


def _fail(text: str) -> NoReturn:
    pytest.fail(text.strip(), pytrace=False)


def _tail(path: Path) -> bytes:
    """The end of a guest's output. It begins with a whole line, because masking would miss a part of a secret."""
    with path.open("rb") as file:
        if file.seek(max(0, path.stat().st_size - OUTPUT_MAX)):
            file.readline()
        return file.read()


def _printable(output: bytes) -> str:
    return CONTROL_CHARACTER.sub(lambda c: f"\\x{ord(c[0]):02x}", output.decode(errors="replace"))


class SimulatedTest:
    def __init__(self, item: pytest.Item) -> None:
        self.item = item
        self.config = item.config
        self.directory = item.config.invocation_params.dir
        self.marker = item.get_closest_marker("simrun") or pytest.mark.simrun.mark
        self.pin_directory = item.path.parent / PIN_DIRECTORY / item.path.stem
        name = quote(".".join(command.names(item)), safe="")
        self.pin_name = name if len(name) <= NAME_MAX else f"{name[:NAME_MAX]}-{zlib.crc32(name.encode()):08x}"

    def pins(self) -> list[Path]:
        return sorted(self.pin_directory.glob(f"{self.pin_name}+*.pin.json"))

    def run(self) -> None:
        self.retest()
        self._hunt()

    def retest(self) -> None:
        if pins := [os.path.relpath(pin, self.directory) for pin in self.pins()]:
            accepting = command.accepting_options(self._user_options())
            result = self._simrun("retest", "-json", "-", "-until-fail", "-runs", self._runs(), *accepting, *pins)
            if result.status:
                self._report(result)

    def _hunt(self) -> None:
        # Each test has its own seed, so parallel hunts never choose the same name for a run directory.
        seed = zlib.crc32(self.item.nodeid.encode()) % 1_000_000 + 1
        options = ["-q", "-until-fail", "-seed", str(seed), "-runs", self._runs(), *command.variable_options()]
        options += [word for path in self._written_later() for word in ("-hide", os.path.relpath(path, self.directory))]
        options += self._user_options()
        result = self._simrun("hunt", *options, "-json", "-", "--", *command.guest_command(self.item))
        if result.objects and all(run["class"] == "inconclusive" for run in result.objects):
            raise Inconclusive(result.objects[0]["message"])
        if result.status:
            if self.config.option.simrun_pin and (run := result.failed_run()):
                result.text += self._pin(run)
            self._report(result)
        self.item.add_report_section("call", "simrun", result.text)
        self._check_reached(result)

    def _user_options(self) -> list[str]:
        on_command_line = shlex.split(self.config.option.simrun_options)
        return [*self.config.getini("simrun_options"), *map(str, self.marker.args), *on_command_line]

    def _written_later(self) -> list[Path]:
        """Python lists the directories that it imports from, so a new entry there would change a replay."""
        root = self.config.rootpath
        paths = [directory / PIN_DIRECTORY for directory in self.item.path.parents if directory.is_relative_to(root)]
        if self.config.pluginmanager.hasplugin("cacheprovider"):
            paths.append(root / os.path.expandvars(self.config.getini("cache_dir")))
        if self.config.getoption("cov_source", None):
            paths.append(self.directory / ".coverage")
        if report := self.config.getoption("xmlpath", None):
            paths.append(self.directory / report)
        # If pytest will create a path's directory too, that directory is the new entry.
        return [next(p for p in (path, *path.parents) if p.parent.exists()) for path in paths]

    def _runs(self) -> str:
        if unknown := sorted(self.marker.kwargs.keys() - {"runs"}):
            _fail(f"pytest.mark.simrun: unknown argument '{unknown[0]}'; expected options of simrun hunt, and runs=N")
        return str(self.config.option.simrun_runs or self.marker.kwargs.get("runs", self.config.getini("simrun_runs")))

    def _simrun(self, *arguments: str) -> Result:
        name = os.environ.get("SIMRUN") or "simrun"
        program = shutil.which(name)
        if not program:
            _fail(f"{name}: not found; put simrun on the PATH, set SIMRUN to its path, or use --simrun-off")
        done = subprocess.run(
            [program, *arguments],
            cwd=self.directory,
            env=command.environment(),
            stdin=subprocess.DEVNULL,
            capture_output=True,
        )
        objects = [json.loads(line) for line in done.stdout.splitlines()] if "-json" in arguments else []
        text = done.stderr.decode(errors="replace") or (
            f"simrun ended with {done.returncode}" if done.returncode else ""
        )
        return Result(done.returncode, text, objects)

    def _pin(self, run: str) -> str:
        self.pin_directory.mkdir(parents=True, exist_ok=True)
        paths = (self.pin_directory / f"{self.pin_name}+{n}.pin.json" for n in count(1))
        path = os.path.relpath(next(path for path in paths if not path.exists()), self.directory)
        result = self._simrun("pin", run, path)
        return result.text + ("" if result.status else f"pinned: {path}\n")

    def _outputs(self, run: str) -> dict[str, str]:
        """The end of each node's output, with secrets masked. The run directory has them as they are."""
        with tempfile.TemporaryDirectory() as copies:
            for path in (self.directory / run / "output").glob("*"):
                Path(copies, path.name).write_bytes(_tail(path))
            masking = self._simrun("pack", "-mask", copies, run)
            if masking.status:
                return {"the run": f"not shown, because its secrets could not be masked: {masking.text}"}
            return {path.name: _printable(path.read_bytes()) for path in sorted(Path(copies).iterdir())}

    def _report(self, result: Result) -> NoReturn:
        """Fails the test with the guest's traceback and simrun's report. Other output becomes captured output."""
        traceback = ""
        if run := result.failed_run():
            for node, text in self._outputs(run).items():
                output, _, found = text.partition(TRACEBACK)
                traceback += found
                self.item.add_report_section("call", f"output of {node}", output)
        # The first line is the one that pytest repeats in its summary.
        headline = result.failure().get("message", "")
        if result.status == STATUS_INCONCLUSIVE:
            headline = result.text.strip().rpartition("\n")[2]
        parts = (CONTROL_CHARACTER.sub("?", headline), traceback, result.text)
        _fail("\n\n".join(part.strip("\n") for part in parts if part))

    def _check_reached(self, result: Result) -> None:
        """Fails if no run reached a property in the test's body. Those in the rest of its file may be other tests'."""
        try:
            lines, first = inspect.getsourcelines(function := inspect.unwrap(getattr(self.item, "function")))  # noqa: B009
            path = inspect.getfile(function)
        except (AttributeError, OSError, TypeError):  # not a Python function with a source file
            return
        catalog = self._simrun("catalog", "-json", "-", path)
        if catalog.status:
            _fail(catalog.text)
        reached = {(p["kind"], p["message"]) for run in result.objects for p in run["properties"] if p["reached"]}
        missing = [
            f'{p["kind"]} "{p["message"]}" was never reached in {len(result.objects)} runs ({p["location"]})'
            for p in catalog.objects[0]
            if p["kind"] in MUST_BE_REACHED
            and first <= int(p["location"].rpartition(":")[2]) < first + len(lines)
            and (p["kind"], p["message"]) not in reached
        ]
        if missing:
            _fail("\n".join(missing))
