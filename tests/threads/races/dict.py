"""d[k] += f() by two threads: CPython lets others go on while f is called, when the old value has been read already.

dict.py [fixed]
"""
import os
import sys
import threading

fixed = sys.argv[1:] == ["fixed"]
rounds = 1000
lock = threading.Lock()
stock = {"apples": 0}


def delivered():
    return 1 if os.getpid() else 0


def work():
    for _ in range(rounds):
        if fixed:
            with lock:
                stock["apples"] += delivered()
        else:
            stock["apples"] += delivered()


sys.setswitchinterval(0.0002)  # of 0.005 s: fewer rounds do
threads = [threading.Thread(target=work) for _ in range(2)]
for t in threads:
    t.start()
for t in threads:
    t.join()
if stock["apples"] != 2 * rounds:
    print("a delivery was lost:", stock["apples"], "of", 2 * rounds)
    sys.exit(1)
