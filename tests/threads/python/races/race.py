"""What the races share. They are those of tests/threads/races/. With the argument "fixed", each is its correct twin."""

import sys
import threading

fixed = sys.argv[1:] == ["fixed"]


def run(first, second, pairs):
    threads = [threading.Thread(target=work) for _ in range(pairs) for work in (first, second)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def show(bad, what):
    if bad:
        sys.exit(what)
