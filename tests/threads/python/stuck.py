"""Ends in a crash or a deadlock, unless it is `busy`. `either` has two deadlocks, and each needs a switch."""

import ctypes
import os
import sys
import threading


def transfer(a, b):
    with a:  # noqa: SIM117
        with b:
            pass


def archive(a, b):
    with a:  # noqa: SIM117
        with b:
            pass


def größe():
    return ctypes.string_at(1)


def either():
    for work in transfer, archive:
        a, b = threading.Lock(), threading.Lock()
        threads = [threading.Thread(target=work, args=locks) for locks in ((a, b), (b, a))]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()


def twice():
    lock = threading.Lock()
    thread = threading.Thread(target=transfer, args=(lock, lock))
    thread.start()
    thread.join()


def busy():
    """Has a start-up that is worth a snapshot, and no bug."""
    for _ in range(4000):
        os.stat("/")
    locks = threading.Lock(), threading.Lock()
    threads = [threading.Thread(target=transfer, args=locks) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


{"busy": busy, "crash": größe, "either": either, "twice": twice}[sys.argv[1]]()
