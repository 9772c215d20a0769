#!/usr/bin/env python3
"""Shows whether a long hunt keeps its rate, its memory and its use of the disk. Run it in the workload's directory.

Each row covers one interval. Memory is the proportional set size of simrun and all its processes, snapshots included.
The disk is what .simrun and simrun's temporary directory hold.
"""

import argparse
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.dont_write_bytecode = True
from measuring import SIMRUN, children, cpu_seconds, simrun_arguments  # noqa: E402

SAMPLE_SECONDS = 5


def memory_kib(pid: int) -> int:
    try:
        lines = Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()
    except (FileNotFoundError, ProcessLookupError):
        return 0
    return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) + sum(map(memory_kib, children(pid)))


def disk_kib(*paths: str) -> int:
    return int(subprocess.run(["du", "-skc", *paths], capture_output=True, text=True, check=False).stdout.split()[-2])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=1800)
    parser.add_argument("--rows", type=int, default=6)
    parser.add_argument("--jobs", default="1")
    parser.add_argument("command", nargs="+", help="after --: the hunt's arguments, with -c FILE first")
    args = parser.parse_args()
    # The hunt must still be running at the last sample.
    options = ["hunt", "-q", "-j", args.jobs, "-for", f"{args.seconds + 2}s"]
    with tempfile.TemporaryDirectory() as scratch, tempfile.NamedTemporaryFile() as results:
        command = [SIMRUN, *simrun_arguments(options, args.command)]
        process = subprocess.Popen(command, stdout=results, env={**os.environ, "TMPDIR": scratch})
        started, runs, cpu = time.monotonic(), 0, 0.0
        print("until s    runs  runs/s  runs/CPU s  peak MiB  disk KiB  CPU s")
        for row in range(1, args.rows + 1):
            until, peak = args.seconds * row / args.rows, 0
            while process.poll() is None and (left := started + until - time.monotonic()) > 0:
                time.sleep(min(left, SAMPLE_SECONDS))
                peak = max(peak, memory_kib(process.pid))
            if process.poll() is not None:
                sys.exit(f"the hunt ended early, with status {process.returncode}")
            made, used = Path(results.name).read_bytes().count(b"\n") - runs, cpu_seconds(process.pid) - cpu
            runs, cpu = runs + made, cpu + used
            rates = f"{made * args.rows / args.seconds:7.2f} {made / used:11.2f}"
            sizes = f"{peak / 1024:9.0f} {disk_kib('.simrun', scratch):9}"
            print(f"{until:7.0f} {made:7} {rates} {sizes} {used:6.0f}", flush=True)
        return process.wait()


if __name__ == "__main__":
    sys.exit(main())
