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
from pathlib import Path

from bench.flaky.table import Version
from bench.measuring import ROOT, CannotMeasure, Cost, Meter

LOOPS = 8
POLL_SECONDS = 0.1
HANG_SECONDS = 60  # a native run that takes this long has failed
WALL_FACTOR = 20  # the wall-clock limit, in caps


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


def under_simrun(version: Version, cap: float, binary: Path, extra: list[str], kind: str | None) -> Cost:
    """The cost begins after the command's build. A find needs this kind of cause, if one is given."""
    log, report = version.directory.with_suffix(".simrun.log"), version.directory.with_suffix(".simrun.json")
    report.unlink(missing_ok=True)
    for earlier in list(version.directory.rglob(".simrun")):  # its history would steer this search
        shutil.rmtree(earlier)
    options = ["-j", "1", "-until-fail", "-for", f"{round(cap * WALL_FACTOR)}s", "-json", str(report)]
    if version.row.log:
        version.directory.with_suffix(".job.log").write_text(version.row.log)
        options += ["-failed", str(version.directory.with_suffix(".job.log"))]
    simrun = shlex.join([str(binary), "flaky", *options, *extra, "--"])
    cost, cwd = Cost(), version.directory.with_suffix(".cwd")  # the row's script can change the directory
    text = f'ln -sfn "$PWD" {shlex.quote(str(cwd))}; exec {simrun} {version.row.command}'
    with contextlib.closing(Script(version, text, log)) as script:
        while not script.has_ended() and not re.search(r"^hunting \d+ test", text_of(log), re.MULTILINE):
            time.sleep(POLL_SECONDS / 10)
        build_seconds = script.seconds()
        while not script.has_ended() and cost.seconds < cap:
            script.pause()
            cost.seconds = script.seconds() - build_seconds
            cost.note_stored(cwd)
        script.interrupt()
    tests = [json.loads(line) for line in text_of(report).splitlines()]
    if not tests:
        raise CannotMeasure(f"simrun reported no test; see {log}")
    finds = [find for test in tests for find in test["finds"] if find.get("reported", True)]
    causes = [cause for find in finds for cause in find["causes"]]
    cost.runs, cost.report = max(sum(test["runs"] for test in tests), 1), text_of(log)
    cost.passes = sum(test["runs"] for test in tests if test["result"] == "passed")
    if any(test["result"] == "flaky" and (test.get("reproduced") or not version.row.log) for test in tests):
        times = [cost.stored_at.get(find.get("run_folder"), cost.seconds) for find in finds]
        cost.symptom_runs, cost.symptom_seconds = cost.runs, min(times, default=cost.seconds)
        cost.found = not kind or any(cause["kind"] == kind for cause in causes)
        cost.tags += ["likely"] * any(test.get("likelihood") == "likely" for test in tests)
        if version.row.names_changed_line("\n".join(line for cause in causes for line in cause["sentences"])):
            cost.tags.append("names a function of the fix")
    return cost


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


def natively(version: Version, cap: float) -> Cost:
    started = time.monotonic()
    with contextlib.ExitStack() as stack:
        loops = [stack.enter_context(contextlib.closing(Loop(version, number))) for number in range(LOOPS)]
        while True:
            time.sleep(POLL_SECONDS)
            failed = next((loop for loop in loops if loop.has_ended() or loop.has_hung()), None)
            cpu_seconds, wall_seconds = sum(loop.seconds() for loop in loops), time.monotonic() - started
            if failed or cpu_seconds >= cap or wall_seconds >= cap * WALL_FACTOR:
                break
    for loop in loops:
        if loop is failed and not loop.first.exists():
            raise CannotMeasure(f"the native loop did not start; see {loop.dots}")
        if loop.passes() and not re.search(version.row.ran, text_of(loop.first), re.MULTILINE):
            raise CannotMeasure(f"the native command passed, but did not run the test; see {loop.first}")
    runs = sum(loop.passes() for loop in loops) + bool(failed)
    if not failed:
        return Cost(runs, cpu_seconds)
    report = text_of(failed.latest if failed.passes() else failed.first)
    return Cost(runs, cpu_seconds, True, runs, cpu_seconds, report=report)
