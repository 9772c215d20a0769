"""A ring buffer whose producer moves the index before it has stored the value."""

import time

from race import fixed, run, show

SIZE, COUNT = 8, 300
slots = [0] * SIZE
head = tail = 0
bad = []


def producer():
    global head
    for i in range(1, COUNT + 1):
        while head - tail == SIZE:
            time.sleep(1e-4)
        at = head % SIZE
        if fixed:
            slots[at] = i
        head += 1
        if not fixed:
            slots[at] = i


def consumer():
    global tail
    for i in range(1, COUNT + 1):
        while head == tail:
            time.sleep(1e-4)
        if slots[tail % SIZE] != i:
            bad.append(i)
        tail += 1


run(producer, consumer, 1)
show(bad, "a slot was read before it was written")
