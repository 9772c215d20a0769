"""Checks the rules of docs/reference/sdk.md in the traces of runs, and that the runs together try every case."""

import collections
import json
import re
import sys

DRIVERS = {"parallel", "serial", "singleton"}
seen = collections.Counter()


def check(path):
    running, started, killed, faults = [], [], False, False
    with open(path) as trace:
        events = [json.loads(line) for line in trace]
    for event in events:
        text = event.get("text", "")
        if m := re.match(r"phase (faults|recovery)", text):
            faults = m[1] == "faults"
        elif m := re.match(r"test template .*/(\w+)$", text):
            template = m[1]
            seen[template] += 1
        elif re.match(r"node db is up again", text):
            assert started and "first" not in running, "a crash before the drivers"
            seen["crash"] += 1
        elif m := re.match(r"test command (([a-z]+)_\S*) (starts|is killed|exited with status 0)", text):
            name, kind, what = m.groups()
            assert (template == "other") == name.endswith("other"), "a command of another template"
            if what != "starts":
                running.remove(kind)
                killed |= what == "is killed"
                seen[f"{kind} {what}"] += 1
                continue
            assert faults == (kind in DRIVERS | {"anytime"}), f"{kind} with faults {faults}"
            assert not {"eventually", "finally"} & set(started), "a command after the last"
            assert (kind == "first") == (not started) or template == "other", "first_ runs once, at the start"
            beside = {"parallel": {"parallel", "anytime"}, "serial": {"anytime"}, "singleton": {"anytime"},
                      "anytime": DRIVERS | {"anytime"}}  # fmt: skip
            assert set(running) <= beside.get(kind, set()), f"{kind} beside {running}"
            assert kind != "eventually" or DRIVERS & set(started), "eventually_ before a driver"
            assert kind != "finally" or not killed, "finally_ after a kill"
            seen.update([name, *(f"{kind} beside {other}" for other in running)])
            running.append(kind)
            started.append(kind)
            assert running.count("parallel") <= 4
    assert not running and started, "the run ended with running commands"
    assert "singleton" not in started or sum(kind in DRIVERS for kind in started) == 1
    assert template == "other" or started[-1] in ("eventually", "finally")


for path in sys.argv[1:]:
    try:
        check(path)
    except AssertionError as e:
        print(path, e)
for case in (
    "main,other,crash,first_a,first_b,parallel_driver_a,parallel_driver_b,serial_driver_a,singleton_driver_a,anytime_a,"
    "eventually_a,finally_a,parallel beside parallel,anytime beside parallel,anytime beside serial,"
    "anytime beside singleton,anytime is killed,parallel is killed"
).split(","):
    if not seen[case]:
        print("in no run:", case)
