"""Measures a search: its runs, and its CPU time or cost, until it has found a bug. See scoreboard/README.md."""

import contextlib
import json
import math
import os
import re
import select
import shutil
import signal
import socket
import struct
import subprocess
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from bench.prices import run_cost_us

ROOT = Path(__file__).resolve().parent.parent
SIMRUN = str(Path(os.environ.get("SIMRUN", ROOT / "build/simrun")).resolve())
STOP_SECONDS = 600  # after SIGINT, simrun makes one more run to store its best plan, and reports
METER_VARIABLE = "SIMRUN_METER"
RUN_SECONDS_MAX = 3600  # the clock of a metered command stands still during a run, so it cannot kill a stuck one
KIND_GROUPS = {
    # These end no process and no connection, and separate no nodes.
    "timing": {
        *("pause", "pause-thread", "slow", "unfair", "delay", "start-delay", "late-timer", "disk-slow"),
        *("clog", "swizzle", "slow-link", "late-message", "loss", "short", "eintr", "eagain", "reseed"),
    },
    "network": {
        *("partition", "cut", "moving-outage", "suspend", "silence", "syn-drop", "refuse"),
        *("reset", "half-close", "lost-message", "backlog", "full"),
    },
    "restart": {"crash", "crash-at-change", "stop"},
    "power": {"power", "power-at-change", "power-at-sync", "crash-points"},
    "disk": {"disk-error", "disk-full", "fsync-error"},
    "clock": {"clock-jump", "clock-strobe", "clock-drift"},
}

Json = dict[str, Any]


class CannotMeasure(Exception):
    """A search says nothing about its bug."""


# ---- causes ----


def failure_text(result: Json) -> str:
    symptoms = [f"{symptom['source']}: {symptom.get('text', '')}" for symptom in result.get("symptoms", [])]
    verdict = f"{result['class']}: {result['message']} {result.get('last_line', '')}"
    return "\n".join([verdict, *symptoms, *result.get("details", [])])


def is_excused(result: Json) -> bool:
    """A hunt lists such a failure, and passes."""
    return any(key.startswith("tolerated_") or key == "out_of_retries" for key in result)


def is_among(fault: Json, words: list[str]) -> bool:
    """A word is a kind or a group of kinds. `stop` means a SIGTERM that the node has handled."""
    if fault["kind"] == "stop" and fault.get("effect", {}).keys() & {"sigkills", "signals_unhandled"}:
        return "restart" in words
    return any(fault["kind"] in KIND_GROUPS.get(word, {word}) for word in words)


@dataclass
class Cause:
    """What tells a bug from other failures. An empty member asks for nothing."""

    symptom: str  # a regular expression for failure_text()
    needs: list[str] = field(default_factory=list)  # one fault of the plan is among these
    only: list[str] = field(default_factory=list)  # all are
    explanation: str = ""  # a regular expression for a line "KIND: SENTENCE" of cause.json, or "fault: JSON"
    without: list[str] = field(default_factory=list)  # no fault is among these

    def has_symptom(self, result: Json) -> bool:
        return result["verdict"] == "fail" and bool(re.search(self.symptom, failure_text(result), re.MULTILINE))

    def fits(self, faults: list[Json], causes: list[Json]) -> bool:
        faults = [fault for fault in faults if fault.get("applied") and not fault.get("without_effect")]
        lines = [f"{cause['kind']}: {sentence}" for cause in causes for sentence in cause["sentences"]]
        lines += [f"fault: {json.dumps(fault)}" for fault in faults]
        return (
            (not self.needs or any(is_among(fault, self.needs) for fault in faults))
            and (not self.only or all(is_among(fault, self.only) for fault in faults))
            and not any(is_among(fault, self.without) for fault in faults)
            and (not self.explanation or any(re.search(self.explanation, line) for line in lines))
        )

    def is_shown_by(self, run: Json) -> bool:
        return bool(run["result"]) and self.has_symptom(run["result"]) and self.fits(run["faults"], run["causes"])


def read_run(directory: Path) -> Json:
    return {
        "result": read_json(directory / "result.json", None),
        "faults": read_json(directory / "plan.json", {"faults": []})["faults"],
        "causes": read_json(directory / "cause.json", []),
    }


def read_json(path: Path, absent: Any) -> Any:
    try:
        return json.loads(path.read_text(errors="replace"))
    except FileNotFoundError:
        return absent


def run_number(folder: str) -> int:
    return int(re.findall(r"-(\d+)", folder)[-1])


def shrunk_directories(work: Path, run: Json) -> Iterator[tuple[Path, Json]]:
    """Shrinking ends by renaming its last run to the failed run's directory, or to NAME.2 for a further symptom.

    That run can have the same plan and hash, but not the same microseconds of CPU time. Yields those too.
    """
    first = work / run["run_folder"]
    for directory in (first, *first.parent.glob(f"{first.name}.[0-9]")):
        if (times := read_json(directory / "result.json", run)["cpu_us"]) != run["cpu_us"]:
            yield directory, times


# ---- CPU time ----


def machine() -> str:
    model = re.search(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    release = os.uname().release.partition("-")[0]
    return f"{model[1] if model else os.uname().machine}, {os.cpu_count()} CPUs, Linux {release}"


def children(pid: int) -> list[int]:
    found: list[int] = []
    with contextlib.suppress(OSError):
        for task in os.listdir(f"/proc/{pid}/task"):
            with contextlib.suppress(OSError), open(f"/proc/{pid}/task/{task}/children", "rb") as file:
                found += map(int, file.read().split())
    return found


def cpu_seconds(pid: int) -> float:
    """Of a process and all descendants, ended or not: the fields 14 to 17 of proc_pid_stat(5).

    A parent is read before its children, so a child that is reaped meanwhile is missed once and never counted twice.
    """
    try:
        fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
    except OSError:
        return 0
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK") + sum(map(cpu_seconds, children(pid)))


class Meter:
    """The CPU time of a child process, which the caller must not reap meanwhile."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        self.start = time.monotonic()
        self.last = 0.0
        self.lost = 0.0  # Linux forgets the time of processes that end with their PID namespace, as snapshots do

    def seconds(self) -> float:
        now = cpu_seconds(self.pid)
        for _ in range(3):
            if now < self.last:
                time.sleep(0.005)
                now = max(now, cpu_seconds(self.pid))
        self.lost += max(self.last - now, 0)
        self.last = now
        return now + self.lost

    def has_ended(self) -> bool:
        return os.waitid(os.P_PID, self.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT) is not None

    def pause(self) -> None:
        """A loaded machine needs fewer samples a second for the same precision."""
        slowness = max((time.monotonic() - self.start) / max(self.last, 0.1), 1)
        time.sleep(min(min(max(self.last / 30, 0.02), 0.25) * slowness, 1))

    def interrupt(self) -> None:
        os.kill(self.pid, signal.SIGINT)
        deadline = time.monotonic() + STOP_SECONDS
        while not self.has_ended() and time.monotonic() < deadline:
            self.pause()


# ---- cost ----


def has_meter(binary: bytes) -> bool:
    """Returns whether this build of simrun contains scoreboard/meter.c."""
    return METER_VARIABLE.encode() in binary


class CostMeter(Meter):
    """The cost of the runs of a child process that has scoreboard/meter.c, which describes the messages.

    The child waits between two calls of pause(), so the caller sees the same files and results under any load.
    """

    def __init__(self, pid: int, link: socket.socket) -> None:
        super().__init__(pid)
        self.link = link
        self.unread = b""
        self.awaits_order = False
        self.runs: list[Json] = []  # the child's messages, each with its "cost_us"
        self.spent_us = 0

    def seconds(self) -> float:
        return self.spent_us / 1e6

    def reply(self, number: int) -> None:
        with contextlib.suppress(ConnectionError):  # the child has died, which receive() notices
            self.link.sendall(struct.pack("q", number), socket.MSG_NOSIGNAL)

    def receive(self, deadline: float) -> Json | None:
        """Returns the child's next message, or None once the child has ended or the deadline has passed."""
        while b"\n" not in self.unread:
            if self.has_ended() or time.monotonic() >= deadline:
                return None
            if select.select([self.link], [], [], 0.1)[0]:
                with contextlib.suppress(ConnectionError):
                    self.unread += self.link.recv(4096)
        line, _, self.unread = self.unread.partition(b"\n")
        message: Json = json.loads(line)
        return message

    def advance(self, interrupts: bool, deadline: float) -> None:
        """Lets the child continue until it has handled the result of one more run."""
        if self.awaits_order:
            self.reply(interrupts)
        while run := self.receive(deadline):
            run["cost_us"] = run_cost_us(run["counts"], run["reached_limit_s"], run["cpu_us"])
            self.runs.append(run)
            self.spent_us += run["cost_us"]
            self.reply(run["cost_us"])
        self.awaits_order = run is not None

    def pause(self) -> None:
        self.advance(False, time.monotonic() + RUN_SECONDS_MAX)
        if not self.awaits_order and not self.has_ended():
            raise CannotMeasure(f"a run of simrun did not end within {RUN_SECONDS_MAX} s")

    def interrupt(self) -> None:
        """Interrupts the child and waits for its end. The runs that it makes for its report cost nothing."""
        deadline = time.monotonic() + STOP_SECONDS
        runs, spent_us = len(self.runs), self.spent_us
        if not self.awaits_order:
            os.kill(self.pid, signal.SIGINT)
        self.advance(True, deadline)
        while self.awaits_order:
            self.advance(False, deadline)
        self.runs[runs:], self.spent_us = [], spent_us


@contextlib.contextmanager
def start_measured(
    command: list[str], is_metered: bool, **arguments: Any
) -> Iterator[tuple[subprocess.Popen[bytes], Meter]]:
    """Starts simrun with these arguments of Popen. The meter gives its cost if `is_metered`, or else its CPU time."""
    link, childs_link = socket.socketpair()
    with link, childs_link:
        if is_metered:
            arguments["env"] = os.environ | {METER_VARIABLE: str(childs_link.fileno())}
            arguments["pass_fds"] = [*arguments.get("pass_fds", []), childs_link.fileno()]
        with subprocess.Popen(command, **arguments) as process:
            childs_link.close()
            yield process, CostMeter(process.pid, link) if is_metered else Meter(process.pid)


# ---- searches ----


@dataclass
class Bug:
    name: str
    cause: Cause
    directory: Path
    command: list[str]
    environment: list[str] = field(default_factory=list)  # simrun's own, as NAME=VALUE
    is_metered: bool = False  # simrun has the meter, so the seconds of a Cost are the cost of the runs, not CPU time


@dataclass
class Cost:
    runs: int = 0  # up to the failure that became the find; without one, all
    seconds: float = 0
    found: bool = False
    symptom_runs: int = 0  # up to the first failure with the symptom, whatever its cause; 0: none
    symptom_seconds: float = 0
    passes: int = 0
    other_failures: int = 0
    excused: int = 0
    supervisor_seconds: float = 0  # of the runs that count
    syscalls: int = 0  # of those; only the debug build gives this and the next
    generators: dict[str, list[str]] = field(default_factory=dict)  # by the number of a failed run; its lead first
    report: str = ""  # what simrun printed
    reported: list[Json] = field(default_factory=list)  # the lines of a hunt's -finds that are new and stored
    first_seconds: float = 0  # the CPU time of the first run
    stored_at: dict[str, float] = field(default_factory=dict)  # the CPU time at which each run directory appeared
    shrunk_at: dict[str, float] = field(default_factory=dict)
    find: str = ""  # the directory of the shrunk run that ended the search
    finds: list[Json] = field(default_factory=list)  # of a library
    tags: list[str] = field(default_factory=list)  # facts that the table counts
    metered_runs: list[Json] = field(default_factory=list)  # CostMeter.runs; the scoreboard does not store them
    searching_seconds: float = (
        0  # the part of a metered hunt's cost that its numbered runs have, with their repetitions
    )
    cpu_seconds: float = 0  # the CPU time of a metered search's runs
    cut_runs: int = 0  # the runs of a metered search that reached a wall-clock limit

    def timeouts(self) -> list[float]:
        """The CPU times of the report's finds that only exceed a wall-clock limit. A hunt does not shrink those."""
        finds = [find for find in self.reported if find["message"].startswith("timeout: ")]
        return [self.stored_at.get(find["run_folder"], self.seconds) for find in finds]

    def note_metered(self, runs: list[Json]) -> None:
        self.metered_runs = runs
        self.searching_seconds = sum(run["cost_us"] for run in runs if run["searches"]) / 1e6
        self.cpu_seconds = sum(run["cpu_us"] for run in runs) / 1e6
        self.cut_runs = sum(run["reached_limit_s"] > 0 for run in runs)

    def note_stored(self, work: Path) -> None:
        """A search stores a failed run at once, but may print its result only after shrinking it."""
        for path in sorted(work.glob(".simrun/*-[0-9]*")):
            self.stored_at.setdefault(f".simrun/{path.name}", self.seconds)


def simrun_arguments(options: list[str], command: list[str]) -> list[str]:
    """Makes simrun print JSON results. A configuration file comes before the options that add to it."""
    start = 1 if options[0] in ("hunt", "retest") else 0
    file = command[:2] if command[0] == "-c" else []
    return [*options[:start], *file, *options[start:], "-json", "-", *command[len(file) :]]


def run_all(simrun: Path, work: Path, options: list[str], command: list[str]) -> tuple[list[Json], str]:
    """The results of a command that needs no cap, and its report."""
    arguments = simrun_arguments(options, command)
    done = subprocess.run([simrun, *arguments], cwd=work, stdin=subprocess.DEVNULL, capture_output=True)
    return [json.loads(line) for line in done.stdout.splitlines()], done.stderr.decode(errors="replace")


class Progress:
    """What a search has shown so far."""

    def __init__(self, bug: Bug, explained: bool) -> None:
        self.bug, self.explained = bug, explained
        self.cost = Cost()
        self.stored: list[Json] = []
        self.reported: set[int] = set()
        self.versions: dict[str, Json] = {}

    def add(self, run: Json) -> None:
        cost = self.cost
        if cost.found:
            return
        cost.runs += 1
        if isinstance(run.get("cpu_us"), dict):
            cost.first_seconds = cost.first_seconds or sum(run["cpu_us"].values()) / 1e6
            cost.supervisor_seconds += run["cpu_us"].get("supervisor", 0) / 1e6
        cost.passes += run["verdict"] == "pass"
        self.reported.add(run.get("run", 0))
        if is_excused(run):
            cost.excused += 1
            return
        if "run_folder" in run:
            self.stored.append(run)
        if not self.bug.cause.has_symptom(run):
            cost.other_failures += run["verdict"] == "fail" or run["class"] == "harness"
        elif not cost.symptom_runs:
            cost.symptom_runs = run.get("run", cost.runs)
            cost.symptom_seconds = cost.stored_at.get(run.get("run_folder", ""), cost.seconds)
            cost.found = not self.explained

    def add_late(self, run: Json) -> None:
        """Takes a result that a hunt has printed after its interrupt, because it was still shrinking that run."""
        cost, seconds = self.cost, self.cost.stored_at.get(run.get("run_folder", ""))
        if seconds is not None and not cost.symptom_runs and not is_excused(run) and self.bug.cause.has_symptom(run):
            cost.symptom_runs, cost.symptom_seconds = run.get("run", cost.runs), seconds
            cost.runs = max(cost.runs, cost.symptom_runs)

    def awaits_verdict(self) -> bool:
        """Whether a hunt has stored a failed run, and not yet said whether it excuses it."""
        folders = [folder for folder in self.cost.stored_at if re.fullmatch(r"\.simrun/hunt-\d+-\d+", folder)]
        return not self.reported.issuperset(map(run_number, folders))

    def look_for_find(self) -> None:
        for run in self.stored if self.explained else []:
            for directory, times in shrunk_directories(self.bug.directory, run):
                folder = f".simrun/{directory.name}"
                if self.versions.get(folder) != times:  # up to 0.9.0, a shrink can replace it twice
                    self.versions[folder], self.cost.shrunk_at[folder] = times, self.cost.seconds
                if self.bug.cause.is_shown_by(read_run(directory)):
                    self.cost.find, self.cost.found, self.cost.runs = folder, True, run["run"]
                    return

    def check_start(self) -> None:
        """Raises CannotMeasure if a hunt has ended at its first run, which says nothing about its search."""
        cost = self.cost
        if cost.runs == 1 and not (cost.passes or cost.symptom_runs):
            raise CannotMeasure(f"{self.bug.name}: the run without faults does not pass\n{cost.report}")

    def check_report(self) -> None:
        """The summary is a second witness, in case a binary stores its runs in another way."""
        if not self.cost.runs:
            raise CannotMeasure(f"{self.bug.name}: simrun made no run\n{self.cost.report}")
        if any(find["run_folder"] == self.cost.find and not find["shrunk"] for find in self.cost.reported):
            raise CannotMeasure(f"{self.bug.name}: the find's run was replaced, but is not shrunk\n{self.cost.report}")


def search_command(bug: Bug, simrun: str, options: list[str], finds_fd: int) -> list[str]:
    """The command of a search. A hunt writes its finds to the descriptor."""
    finds = ["-finds", f"/dev/fd/{finds_fd}"] if options[0] == "hunt" else []
    # A shell's background job ignores SIGINT, and so would simrun.
    return ["env", "--default-signal=INT", *bug.environment, simrun, *simrun_arguments(options + finds, bug.command)]


def is_new_and_stored(find: Json) -> bool:
    return "run_folder" in find and "known" not in find and not find["tolerated"]


def search_once(
    bug: Bug,
    options: list[str],
    cpu_cap: float = math.inf,
    simrun: str = SIMRUN,
    *,
    explained: bool = False,
    keep: bool = False,
    is_control: bool = False,
) -> Cost:
    """Ends the search at the first run with the symptom, or with `explained` at a shrunk run with the cause.

    With `keep`, the run directories stay in the bug's directory. The cap must not hide a failure of a control, so that
    hunt goes on until it has judged its failed runs.
    """
    progress = Progress(bug, explained)
    cost, partial = progress.cost, b""
    with (
        tempfile.TemporaryFile("w+", errors="replace") as errors,
        tempfile.TemporaryFile("w+", errors="replace") as finds,
        tempfile.TemporaryFile() as output,
        open(f"/proc/self/fd/{output.fileno()}", "rb") as results,
        start_measured(
            search_command(bug, simrun, options, finds.fileno()),
            bug.is_metered,
            cwd=bug.directory,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=errors,
            pass_fds=[finds.fileno()],
        ) as (process, meter),
    ):
        has_ended = False
        try:
            while not (has_ended or cost.found):
                if cost.seconds >= cpu_cap and not (is_control and progress.awaits_verdict()):
                    break
                meter.pause()
                has_ended, cost.seconds = meter.has_ended(), meter.seconds()
                cost.note_stored(bug.directory)
                *lines, partial = (partial + results.read()).split(b"\n")
                for line in lines:
                    progress.add(json.loads(line))
                progress.look_for_find()
        finally:
            meter.interrupt()
            has_reported = meter.has_ended()
            process.kill()
        if isinstance(meter, CostMeter):
            cost.note_metered(meter.runs)
            for line in (partial + results.read()).split(b"\n")[:-1]:
                if line.startswith(b"{"):  # an interrupted shrink also prints where its run was
                    progress.add_late(json.loads(line))
        errors.seek(0)
        cost.report = errors.read()
        finds.seek(0)
        cost.reported = list(filter(is_new_and_stored, map(json.loads, finds)))
    if not keep:
        shutil.rmtree(bug.directory / ".simrun", ignore_errors=True)
    if has_ended and process.returncode < 0:
        raise CannotMeasure(f"{bug.name}: simrun was killed by signal {-process.returncode}\n{cost.report}")
    if not has_reported:  # its finds would be missing
        raise CannotMeasure(f"{bug.name}: simrun did not end within {STOP_SECONDS} s of SIGINT\n{cost.report}")
    progress.check_report()
    if has_ended and options[0] == "hunt" and not is_control:
        progress.check_start()
    return cost
