"""d[k] += f() where nothing makes a system call: CPython lets others go on while f is called only if one of them has waited for 5 ms.

tally.py [fixed]
"""
import sys
import threading

fixed = sys.argv[1:] == ["fixed"]
workers, rounds = 4, 10000
lock = threading.Lock()
votes = {"yes": 0}


def one():
    return 1


def work():
    for _ in range(rounds):
        if fixed:
            with lock:
                votes["yes"] += one()
        else:
            votes["yes"] += one()


threads = [threading.Thread(target=work) for _ in range(workers)]
for t in threads:
    t.start()
for t in threads:
    t.join()
if votes["yes"] != workers * rounds:
    print("a vote was lost:", votes["yes"], "of", workers * rounds)
    sys.exit(1)
