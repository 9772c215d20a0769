"""Measures the CPU time of jobs natively and under simrun, at two sizes. bench/README.md has the method."""

import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from bench.building import BUILDS, digest, install
from bench.measuring import ROOT, CannotMeasure, Json
from bench.scoreboard.scores import markdown

HERE = Path(__file__).resolve().parent
LARGE_FACTOR = 10
ROUNDS = 3
SECONDS_A_DAY = 86400


@dataclass(frozen=True)
class Program:
    """How to build and start some jobs. Both are shell commands; a job's command gets $NAME, $SIZE and $BUILD."""

    needs: str  # a command that must be installed
    command: str
    source: str = ""  # the file in bench/ that `build` finds in its directory
    build: str = "true"

    def directory(self) -> Path:
        """Builds the program once for each version of its source, and returns the directory that has it."""
        if not shutil.which(self.needs):
            raise CannotMeasure(f"'{self.needs}' is not installed; install it, or name the jobs that do not need it")
        sources = [HERE.parent / self.source] if self.source else []
        directory = BUILDS / f"jobs-{digest(b''.join(map(Path.read_bytes, sources)) + self.build.encode())}"
        return install(directory, ["sh", "-c", self.build], directory, sources)


TIMED = Program("cc", "", "timed.c", "cc -O2 -o timed timed.c")
C = Program("cc", 'exec "$BUILD/jobs" $NAME $SIZE', "jobs/jobs.c", "cc -O2 -pthread -o jobs jobs.c")
NODE = Program("node", 'exec node "$BUILD/jobs.js" ${NAME#node-} $SIZE', "jobs/jobs.js")
GO = Program("go", 'exec "$BUILD/jobs" ${NAME#go-} $SIZE', "jobs/jobs.go", "CGO_ENABLED=0 go build -o jobs jobs.go")
JAVA = Program(
    "javac", 'exec java -XX:+UseG1GC -Xmx1g -cp "$BUILD" Jobs ${NAME#java-} $SIZE', "jobs/Jobs.java", "javac Jobs.java"
)
REDIS = Program("redis-benchmark", 'exec "$BUILD/redis.sh" 50 1 $SIZE', "redis.sh")
SQLITE = Program(
    "sqlite3",
    "{ echo 'pragma journal_mode=wal; create table t(k primary key, v);';"
    " yes 'insert into t values(random(), randomblob(500));' | head -n $SIZE; } | sqlite3 -bail db",
)


@dataclass(frozen=True)
class Job:
    program: Program
    small_size: int
    title: str  # {} stands for the size


JOBS = {
    "writev": Job(C, 1000, "{} `writev` of 256 pieces"),
    "signals": Job(C, 2000, "{} signals to itself"),
    "output": Job(C, 10000, "{} lines of output"),
    "appends": Job(C, 10000, "{} appends of 100 bytes"),
    "map-file": Job(C, 1000, "mapping a file {} times"),
    "poll": Job(C, 20, "`poll` with a timeout of 0, for {} ms"),
    "pipe": Job(C, 3000, "{} echoes through a pipe"),
    "udp": Job(C, 5000, "{} UDP datagrams"),
    "tcp": Job(C, 100, "{} MiB over TCP"),
    "threads": Job(C, 500, "starting and joining {} threads"),
    "condition": Job(C, 4000, "{} handovers among 16 threads"),
    "compute": Job(C, 60, "computing {} million numbers beside a runnable thread"),
    "exec": Job(C, 80, "{} forks and execs"),
    "sequential": Job(C, 40, "{} MiB written and read in order"),
    "random-pages": Job(C, 3000, "{} random pages written and read"),
    "small-files": Job(C, 1000, "{} small files"),
    "mapped-store": Job(C, 40, "a mapped store of {} MiB"),
    "node-resident": Job(NODE, 80, "Node.js grows to {} MiB, and asks for its size"),
    "node-chunks": Job(NODE, 100, "{} chunked HTTP replies in Node.js"),
    "node-heap": Job(NODE, 15, "a heap of {} trees in Node.js"),
    "go-http": Job(GO, 1000, "{} HTTP requests in Go"),
    "go-heap": Job(GO, 15, "a heap of {} trees in Go"),
    "java-pool": Job(JAVA, 2000, "{} tasks of a Java thread pool"),
    "java-heap": Job(JAVA, 15, "a heap of {} trees in Java"),
    "redis": Job(REDIS, 1500, "`redis-benchmark` with {} SETs and GETs"),
    "sqlite": Job(SQLITE, 500, "{} transactions of SQLite"),
}


def cpu_seconds(name: str, size: int, prefix: list[str]) -> float:
    """Runs a job once in an empty directory, with its output in a file. `prefix` is simrun's command, or empty."""
    program = JOBS[name].program
    job = ["env", f"NAME={name}", f"SIZE={size}", f"BUILD={program.directory()}", "sh", "-c", program.command]
    timed: list[str | Path] = [ROOT / "tests/lib/private_net.sh", TIMED.directory() / "timed", "1"]
    with tempfile.TemporaryDirectory() as work, tempfile.NamedTemporaryFile("r", errors="replace") as output:
        done = subprocess.run(
            [*timed, "sh", "-c", 'exec "$@" >"$0" 2>&1', output.name, *prefix, *job],
            cwd=work,
            env=os.environ | {"CPU_TIME": "1"},
            capture_output=True,
            text=True,
        )
        if done.returncode:
            where = "under simrun" if prefix else "natively"
            raise CannotMeasure(f"the job '{name}' failed {where}\n{output.read()[-2000:]}{done.stderr}")
    return int(done.stdout.split()[0]) / 1e9


def measure_jobs(binary: str, names: list[str], rounds: int = ROUNDS) -> Iterator[Json]:
    """Yields each job's least CPU times, for the small and the large size. Other load only ever adds to a time."""
    for name in names:
        JOBS[name].program.directory()
    # With the default date, a program that has just been built would make each run restart.
    tomorrow = f"@{int(time.time()) + SECONDS_A_DAY}"
    simrun = [binary, "-seed", "1", "-faults", "none", "-epoch", tomorrow, "-timeout", "10m", "-env", "PATH", "--"]
    for name in names:
        native, simulated = [], []
        for size in (JOBS[name].small_size, JOBS[name].small_size * LARGE_FACTOR):
            samples = [(cpu_seconds(name, size, []), cpu_seconds(name, size, simrun)) for _ in range(rounds)]
            native.append(min(sample[0] for sample in samples))
            simulated.append(min(sample[1] for sample in samples))
        yield {"name": name, "native": native, "simrun": simulated}


def large_ratio(result: Json) -> float:
    return float(result["simrun"][1] / result["native"][1])


def jobs_table(results: list[Json]) -> str:
    """Returns a table in Markdown with the worst ratio first, and the median last."""
    lines: list[list[object]] = []
    for result in sorted(results, key=large_ratio, reverse=True):
        job, native, simulated = JOBS[result["name"]], result["native"], result["simrun"]
        title = job.title.format(f"{job.small_size * LARGE_FACTOR:,}")
        ratios = large_ratio(result), simulated[0] / native[0], simulated[1] / simulated[0], native[1] / native[0]
        lines.append([title, f"{native[1]:.2f}", *(f"{ratio:.1f}" for ratio in ratios)])
    lines.append([f"**Median of {len(results)}**", "", f"{median(map(large_ratio, results)):.1f}", "", "", ""])
    heading = ["Job", "Native CPU seconds", "Ratio", "Ratio at a tenth of the size", "Growth", "Native growth"]
    return markdown(heading, lines)
