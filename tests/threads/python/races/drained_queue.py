"""Workers test whether a queue is empty, and then take from it."""

import queue

from race import fixed, run

jobs = queue.Queue()
for job in range(5):
    jobs.put(job)


def work():
    while not jobs.empty():
        try:
            jobs.get(block=not fixed)
        except queue.Empty:
            return


run(work, work, 1)
