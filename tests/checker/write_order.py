"""The search for an order of writes, through the command. Prints what is wrong."""

import json
import os
import random
import subprocess
import sys

FORK = [
    [["w", "a", 10], ["w", "b", 20]],
    [["w", "a", 11]],
    [["w", "b", 21]],
    [["r", "a", 11], ["r", "b", 20]],
    [["r", "a", 10], ["r", "b", 21]],
]


def check(txns, *options):
    lines = [json.dumps({"type": "ok", "process": i, "f": "txn", "value": t}) for i, t in enumerate(txns)]
    command = [os.environ["SIMRUN"], "check", "-model", "rw-register", *options, "-"]
    done = subprocess.run(command, input="\n".join(lines), capture_output=True, text=True, check=False)
    return done.returncode, done.stdout


def fork():
    forced = [
        "T0 wrote a before T1 did, or else there is the cycle T3 -rw a-> T0 -wr b-> T3",
        "T0 wrote b before T2 did, or else there is the cycle T4 -rw b-> T0 -wr a-> T4",
    ]
    for level in "serializable", "snapshot-isolation", "repeatable-read":
        for output in [], ["-timeline", "-"], ["-json", "-"]:
            status, out = check(FORK, "-consistency", level, *output)
            assert status == 1 and all(f in out for f in forced), out
        (anomaly,) = json.loads(out)["anomalies"]
        assert sorted(anomaly["transactions"]) == [1, 2, 3, 4], out
        assert sorted(e["kind"] for e in anomaly["edges"]) == ["rw", "rw", "wr", "wr"], out
        orders = sorted((f["key"], f["first"], f["second"], f["cycle"]) for f in anomaly["forced"])
        assert orders == [("a", 0, 1, [3, 0]), ("b", 0, 2, [4, 0])], out
    assert check(FORK, "-consistency", "consistent-view")[0] == 0


def budget():
    txns = [[[f, f"{key}{i}", v] for f, key, v in t] for i in range(50) for t in [*FORK[:4], [["r", "a", 10]]]]
    assert check(txns)[0] == 0
    status, out = check(txns, "-budget", "1", "-json", "-")
    result = json.loads(out)
    assert status == 2 and result["verdict"] == "unknown" and result["because"] == "budget", out
    assert "serializable" in result["undecided"] and "serializable" not in result["strongest"], out
    status, out = check(txns, "-budget", "1")
    assert status == 2 and "reached -budget" in out and "\nUNKNOWN" in out, out


def reaches(edges, start, goal):
    seen, todo = {start}, [start]
    while todo:
        new = edges[todo.pop()] - seen
        seen |= new
        todo += new
    return goal in seen


def solvable(edges, key, keys):
    """Transactions 4k and 4k + 2 write key k, and the next one reads each. Tries both orders of every key."""
    if key == keys:
        return True
    for reader, writer in (4 * key + 1, 4 * key + 2), (4 * key + 3, 4 * key):
        if not reaches(edges, writer, reader) and solvable({**edges, reader: {writer}}, key + 1, keys):
            return True
    return False


def puzzles(count):
    rng = random.Random(1)
    outcomes = set()
    for _ in range(int(count)):
        keys = rng.randrange(6, 14)
        txns = [[["wr"[i % 2], i // 4, i // 2]] for i in range(4 * keys)]
        edges = {i: set() if i % 2 else {i + 1} for i in range(4 * keys)}
        for n in range(rng.randrange(7 * keys, 16 * keys)):
            a, b = rng.sample(range(keys), 2)
            writer, reader = 4 * a + rng.choice([0, 2]), 4 * b + rng.choice([1, 3])
            txns[writer].append(["w", f"link{n}", 1])
            txns[reader].append(["r", f"link{n}", 1])
            edges[writer].add(reader)
        rng.shuffle(txns)
        status, out = check(txns)
        assert status == (0 if solvable(edges, 0, keys) else 1), f"{txns}\n{out}"
        outcomes.add((status, "found by search" in out))
    assert {(0, False), (1, True)} <= outcomes, outcomes


if __name__ == "__main__":
    {"fork": fork, "budget": budget, "puzzles": puzzles}[sys.argv[1]](*sys.argv[2:])
