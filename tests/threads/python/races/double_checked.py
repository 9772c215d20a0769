"""Double-checked initialisation that publishes before it has initialised."""

import threading

from race import fixed, run, show

config = None
lock = threading.Lock()
bad = []


def use():
    global config
    if config is None:
        with lock:
            if config is None:
                fresh = {}
                if not fixed:
                    config = fresh
                fresh["limit"] = 10
                config = fresh
    if config.get("limit") != 10:
        bad.append(1)


run(use, use, 3)
show(bad, "a thread saw it half initialised")
