"""The figures of README.md that need no search: tight loops, jobs beside native runs, and history checks."""

import json
import os
import subprocess
import tempfile
from pathlib import Path

from bench.jobs.measure import JOBS, measure_jobs
from bench.measuring import ROOT, CannotMeasure, Json

LOOPS = {"call": "an emulated syscall", "read64": "reading 64 bytes of a file", "clock": "reading the clock"}
# The model, the arguments of checker_gen.c, and the exit status of the check.
HISTORIES = {
    "a stale read among 20 writes with unknown outcomes": ("kv", "register 300 8 20 1 1", 1),
    "100,000 operations on one key, with unique values": ("kv", "register 100000 64 0 0 1", 0),
    "400,000 operations on a queue": ("queue", "queue 400000 32 1", 0),
    "a million serializable transactions": ("list-append", "list-append 1000000 100 1", 0),
    "a million messages of a log, with their polls and commits": ("log", "log 1000000 8 1", 0),
}


def check_histories(binary: str, work: Path) -> Json:
    """The CPU seconds and the MiB of each. GNU time is the parent, because a child inherits the peak of memory."""
    sources = ["bench/checker_gen.c", *(f"base/{name}.c" for name in ("buf", "mem", "err", "rng"))]
    generator, history, costs = work / "gen", work / "history.jsonl", {}
    subprocess.check_call(["cc", "-O2", "-I.", "-D_GNU_SOURCE", "-o", generator, *sources, "-lxxhash", "-lm"], cwd=ROOT)
    for title, (model, arguments, status) in HISTORIES.items():
        with history.open("w") as output:
            subprocess.check_call([generator, *arguments.split()], stdout=output)
        check = [binary, "check", "-q", "-timeline", "none", "-model", model, str(history)]
        done = subprocess.run(["time", "-f", "%U %S %M", *check], capture_output=True, text=True)
        if done.returncode != status:
            raise CannotMeasure(f"{title}: the check exited with {done.returncode}, not {status}\n{done.stderr}")
        user, system, kilobytes = map(float, done.stderr.split()[-3:])
        costs[title] = user + system, kilobytes / 1024
    return costs


def measure_speed(binary: str) -> Json:
    before = sum(os.times()[:4])
    with tempfile.TemporaryDirectory() as directory:
        report = Path(directory, "figures.jsonl")
        environment = os.environ | {"SIMRUN": binary, "CPU_TIME": "1", "ROUNDS": "3"}
        subprocess.check_call([ROOT / "bench/run.sh", "-json", report, *LOOPS], env=environment)
        figures = {figure["name"]: figure for figure in map(json.loads, report.read_text().splitlines())}
        for name in LOOPS:
            if name not in figures or min(figures[name]["value"], figures[name]["reference"]) <= 0:
                raise CannotMeasure(f"bench/run.sh has not measured '{name}'")
        histories = check_histories(binary, Path(directory))
    jobs = list(measure_jobs(binary, list(JOBS)))
    return {"figures": figures, "jobs": jobs, "histories": histories, "seconds": sum(os.times()[:4]) - before}
