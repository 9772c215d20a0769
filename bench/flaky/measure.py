"""The two searches of the benchmark. Each ends at a failure, or at a budget of CPU time."""

import contextlib
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from bench.flaky.table import RowError, Version
from bench.measuring import ROOT, SIMRUN, Meter

LOOPS = 8
POLL_SECONDS = 0.1
HANG_SECONDS = 60  # a native run that takes this long has failed


@dataclass
class Budget:
    cpu_seconds: float
    wall_seconds: int


@dataclass
class Result:
    outcome: str  # a `result` of simrun flaky; for native loops failed, hung or passed
    runs: int
    cpu_seconds: float
    wall_seconds: float
    budget: float
    messages: list[str] = field(default_factory=list)
    kinds: list[str] = field(default_factory=list)  # of the causes
    explanation: list[str] = field(default_factory=list)  # the sentences of the causes, without the assertion
    likelihood: str = ""  # of the likeliest find
    reproduced: bool | None = None  # with a log: a find is the failure in it

    @property
    def found(self) -> bool:
        return self.reproduced is not False and self.outcome in ("flaky", "failed", "hung")


class Script(Meter):
    """A shell script in a private network. It is reaped only by close(), so that its CPU time stays readable."""

    def __init__(self, version: Version, text: str, log: Path) -> None:
        with log.open("w") as output:
            self.process = subprocess.Popen(
                [ROOT / "tests/lib/private_net.sh", "sh", "-ec", f"{version.row.enter}\n{text}"],
                cwd=version.directory,
                env=version.env,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )
        super().__init__(self.process.pid)

    def close(self) -> None:
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()


def text_of(path: Path) -> str:
    return path.read_text(errors="replace") if path.exists() else ""


def under_simrun(version: Version, budget: Budget, binary: str = SIMRUN, extra: Sequence[str] = ()) -> Result:
    """The cost is that of the whole command after its build, with the shrinking and the explanation of a find."""
    log, report = version.directory.with_suffix(".simrun.log"), version.directory.with_suffix(".simrun.json")
    report.unlink(missing_ok=True)
    for earlier in list(version.directory.rglob(".simrun")):  # its history would steer this search
        shutil.rmtree(earlier)
    options = ["-j", "1", "-until-fail", "-for", f"{budget.wall_seconds}s", "-json", str(report)]
    if version.row.log:
        version.directory.with_suffix(".job.log").write_text(version.row.log)
        options += ["-failed", str(version.directory.with_suffix(".job.log"))]
    simrun = shlex.join([binary, "flaky", *options, *extra, "--"])
    with contextlib.closing(Script(version, f"exec {simrun} {version.row.command}", log)) as script:
        while not script.has_ended() and not re.search(r"^hunting \d+ test", text_of(log), re.MULTILINE):
            time.sleep(POLL_SECONDS / 10)
        build_seconds, started = script.seconds(), time.monotonic()
        while not script.has_ended():
            if script.seconds() - build_seconds >= budget.cpu_seconds:
                script.interrupt()
                break
            time.sleep(POLL_SECONDS)
        cpu_seconds, wall_seconds = script.seconds() - build_seconds, time.monotonic() - started
    tests = [json.loads(line) for line in text_of(report).splitlines()]
    if not tests:
        raise RowError(f"simrun reported no test; see {log}")
    tests.sort(key=lambda test: test["result"] != "flaky")
    finds = [find for test in tests for find in test["finds"] if find.get("reported", True)]
    causes = [cause for find in finds for cause in find["causes"]]
    return Result(
        next((test["result"] for test in tests if test["result"] != "passed"), "passed"),
        sum(test["runs"] for test in tests),
        cpu_seconds,
        wall_seconds,
        budget.cpu_seconds,
        messages=[find.get("message", "") for find in finds],
        kinds=list(dict.fromkeys(cause["kind"] for cause in causes)),
        explanation=[sentence for cause in causes for sentence in cause["sentences"]],
        likelihood=tests[0].get("likelihood", ""),
        reproduced=any(test.get("reproduced") for test in tests) if version.row.log else None,
    )


class Loop(Script):
    """Repeats the native command until it fails. It prints one dot for each pass, and starts no other program."""

    def __init__(self, version: Version, number: int) -> None:
        prefix = version.directory.with_name("native") / str(number)
        prefix.parent.mkdir(exist_ok=True)
        self.dots, self.first, self.latest = (prefix.with_suffix(suffix) for suffix in (".dots", ".first", ".last"))
        self.first.unlink(missing_ok=True)
        self.latest.unlink(missing_ok=True)
        text = f"""log={shlex.quote(str(self.first))}
            while {{ {version.row.native}
            }} >"$log" 2>&1; do printf .; log={shlex.quote(str(self.latest))}; done"""
        super().__init__(version, text, self.dots)

    def passes(self) -> int:
        return text_of(self.dots).rpartition("\n")[2].count(".")

    def has_hung(self) -> bool:
        return time.time() - self.dots.stat().st_mtime > HANG_SECONDS


def natively(version: Version, budget: Budget) -> Result:
    started = time.monotonic()
    with contextlib.ExitStack() as stack:
        loops = [stack.enter_context(contextlib.closing(Loop(version, number))) for number in range(LOOPS)]
        while True:
            time.sleep(POLL_SECONDS)
            failed = next((loop for loop in loops if loop.has_ended() or loop.has_hung()), None)
            cpu_seconds, wall_seconds = sum(loop.seconds() for loop in loops), time.monotonic() - started
            if failed or cpu_seconds >= budget.cpu_seconds or wall_seconds >= budget.wall_seconds:
                break
        outcome = "passed" if not failed else "failed" if failed.has_ended() else "hung"
    for loop in loops:
        if loop is failed and not loop.first.exists():
            raise RowError(f"the native loop did not start; see {loop.dots}")
        if loop.passes() and not re.search(version.row.ran, text_of(loop.first), re.MULTILINE):
            raise RowError(f"the native command passed, but did not run the test; see {loop.first}")
    runs = sum(loop.passes() for loop in loops) + bool(failed)
    messages = [text_of(failed.latest if failed.passes() else failed.first)[-2000:]] if failed else []
    return Result(outcome, runs, cpu_seconds, wall_seconds, budget.cpu_seconds, messages)
