"""Threads, a timer signal and clock reads around the syscalls of the fast path."""

import os
import signal
import threading
import time

seen = []


def work():
    for i in range(600):
        seen.append((os.getpid(), threading.get_native_id(), time.monotonic_ns()))
        signal.pthread_sigmask(signal.SIG_BLOCK if i % 2 else signal.SIG_UNBLOCK, {signal.SIGALRM})
        if i % 100 == 0:
            time.sleep(0.0001)


signal.signal(signal.SIGALRM, lambda *_: seen.append(time.monotonic_ns()))
signal.setitimer(signal.ITIMER_REAL, 0.0003, 0.0003)
threads = [threading.Thread(target=work) for _ in range(2)]
for thread in threads:
    thread.start()
work()
for thread in threads:
    thread.join()
signal.setitimer(signal.ITIMER_REAL, 0)
print(hash(tuple(seen)))
