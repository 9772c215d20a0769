"""A guest that records ROUNDS * 10 operations and prints ROUNDS * LINES lines. One read in the middle is stale."""

import json
import os
import random
import sys
import time

rounds, lines = int(sys.argv[1]), int(sys.argv[2])
history = os.open(os.environ["SIMRUN_OUTPUT"], os.O_WRONLY | os.O_APPEND)


def record(events):
    os.write(history, "".join(json.dumps(event) + "\n" for event in events).encode())


for i in range(rounds):
    reads = i % 2
    f, value = ("get", None) if reads else ("put", f"v{i}")
    record({"type": "invoke", "process": c, "f": f, "key": f"k{c}", "value": value} for c in range(10))
    time.sleep(random.lognormvariate(-6, 1))
    stale = [i == rounds // 2 + 1 and c == 3 for c in range(10)]
    record({"type": "ok", "process": c, "value": f"v{i - 1 - 2 * stale[c]}" if reads else None} for c in range(10))
    os.write(1, "".join(f"round {i} line {k}\n" for k in range(lines)).encode())
