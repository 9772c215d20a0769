"""A stack whose pop compares only the head: ABA. The fixed one also counts the changes."""

import os
import threading

from race import fixed, run, show

NODES = 4
following = [0] * (NODES + 1)
head = (0, 0)
atomic = threading.Lock()
taken = set()
bad = []


def compare_and_set(old, node):
    global head
    with atomic:
        if head != old:
            return False
        head = (node, old[1] + 1 if fixed else 0)
        return True


def pop():
    while True:
        old = head
        if not old[0]:
            return 0
        second = following[old[0]]
        if compare_and_set(old, second):
            return old[0]


def push(node):
    while True:
        old = head
        following[node] = old[0]
        if compare_and_set(old, node):
            return


def work():
    for _ in range(60):
        nodes = [node for node in (pop(), pop()) if node]
        for node in nodes:
            if node in taken:
                bad.append(node)
            taken.add(node)
        for node in nodes:
            taken.discard(node)
            push(node)
        os.sched_yield()


for n in range(1, NODES + 1):
    push(n)
run(work, work, 2)
show(bad, "two threads held the same node")
