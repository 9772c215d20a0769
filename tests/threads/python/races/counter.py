"""Four threads count in a dictionary. CPython may switch threads when get() returns."""

import contextlib
import threading

from race import fixed, run, show

counts = {}
guard = threading.Lock() if fixed else contextlib.nullcontext()


def add():
    for _ in range(500):
        with guard:
            counts["hits"] = counts.get("hits", 0) + 1


run(add, add, 2)
show(counts["hits"] != 2000, "an increment was lost")
