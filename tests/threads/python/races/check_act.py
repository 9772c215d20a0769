"""Check, then act: two threads take the last ticket."""

import contextlib
import threading

from race import fixed, run, show

tickets = 1
sold = []
guard = threading.Lock() if fixed else contextlib.nullcontext()


def buy():
    global tickets
    with guard:
        if tickets > 0:
            tickets -= 1
            sold.append(1)


run(buy, buy, 2)
show(len(sold) != 1, "one ticket was sold twice")
