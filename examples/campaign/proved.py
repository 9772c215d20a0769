"""Compares what simrun says of its partitions with what the probes saw: proved.py RUN-FOLDER...

Between two nodes that a partition separates something must have been sent while it lasted, and nothing of that may have come before
its end; and at another time something must have come there, else the probe proves nothing. (What is under way for long, on a slow
link, and arrives when the partition has ended does come.)
"""
import json
import sys

EDGE = 5_000_000  # ns; what is sent so close to a beginning or an end may be on either side


def seconds(text):
    units = {"h": 3600, "m": 60, "s": 1, "ms": 1e-3, "us": 1e-6, "ns": 1e-9}
    total, number = 0.0, ""
    while text:
        unit = next((u for u in ("ms", "us", "ns", "h", "m", "s") if text.startswith(u)), None)
        if unit:
            total, number, text = total + float(number) * units[unit], "", text[len(unit):]
        else:
            number, text = number + text[0], text[1:]
    return total


def separated(fault, a, b):
    """By what docs/reference/faults.md says of the kind, not by its code."""
    if "groups" in fault:
        side = [next((i for i, g in enumerate(fault["groups"].split("|")) if n in g.split("+")), None) for n in (a, b)]
        return None not in side and side[0] != side[1]
    order = fault["nodes"].split("+")
    if a not in order or b not in order:
        return False
    i, k = sorted((order.index(a), order.index(b)))
    if fault["spec"] == "ring":  # of three, each sees a majority: the first and the last do not see each other
        return len(order) == 3 and (i, k) == (0, 2)
    return i > 0 and (i <= (len(order) - 1) // 2) != (k <= (len(order) - 1) // 2)  # bridge: the first sees all


def end_of_faults(folder):
    """Returns when the final phase has ended all faults. The trace's first phase is the end of set-up, and its second is that one."""
    phases = [line["t"] for line in map(json.loads, open(folder + "/trace.jsonl")) if line.get("type") == "phase"]
    return phases[1] if len(phases) > 1 else float("inf")


def judge(folder):
    plan = json.load(open(folder + "/plan.json"))
    result = json.load(open(folder + "/result.json"))
    node_of, sent, came = {}, [], {}
    for e in result["events"]:
        d = e["details"]
        if e["name"] == "probe sent":
            node_of[d["source"]] = e["node"].split("#")[0]
            sent.append((e["t"], d["source"], d["to"], d["n"]))
        elif e["name"] == "probe came":
            came.setdefault((d["source"], d["to"], d["n"]), e["t"])
    alive = {(s, t) for s, t, _ in came}
    proved = wrong = quiet = 0
    healed = end_of_faults(folder)
    for f in plan["faults"]:
        if f["kind"] != "partition" or not f.get("applied"):
            continue
        begin = f["first_ns"] + EDGE
        end = min(f["first_ns"] + int(seconds(f["for"]) * 1e9), healed) - EDGE
        across = [(s, to, n) for t, s, to, n in sent if begin < t < end and to in node_of and separated(f, node_of[s], node_of[to])]
        arrived = [p for p in across if p in came and came[p] < end]
        if arrived:
            wrong += 1
            print(f"{folder}: {f['id']}: {len(arrived)} of {len(across)} datagrams came through")
        elif any((s, t) in alive for s, t, _ in across):
            proved += 1
        else:
            quiet += 1
    return proved, wrong, quiet


total = [sum(n) for n in zip(*map(judge, sys.argv[1:]))]
print(f"partitions: {total[0]} proved by a probe, {total[1]} let something through, {total[2]} too short for one to be sent")
sys.exit(1 if total[1] else 0)
