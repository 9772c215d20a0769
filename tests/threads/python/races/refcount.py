"""A reference count that is read and then stored: no holder thinks that it is the last."""

import contextlib
import threading

from race import fixed, run, show


class Shared:
    def __init__(self):
        self.refs = 4
        self.freed = []
        self.guard = threading.Lock() if fixed else contextlib.nullcontext()

    def drop(self):
        with self.guard:
            left = self.refs - 1
            self.refs = left
        if not left:
            self.freed.append(1)


shared = Shared()
run(shared.drop, shared.drop, 2)
show(len(shared.freed) != 1, "freed not exactly once")
