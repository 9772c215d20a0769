"""The waiter tests the condition before it takes the lock, so it can miss the signal and wait for ever."""

import threading

from race import fixed, run

ready = False
changed = threading.Condition()


def setter():
    global ready
    with changed:
        ready = True
        changed.notify()


def waiter():
    if not ready:
        with changed:
            if not (fixed and ready):
                changed.wait()


run(waiter, setter, 1)
