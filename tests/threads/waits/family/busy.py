"""busy.py LOOP ENDING SIGNALS MILLISECONDS: the Python member of the family (run.sh describes the arguments)."""

import collections
import os
import signal
import sys
import threading
import time

loop, ending, signals, milliseconds = sys.argv[1:]
wait = int(milliseconds) / 1000
now = {"wall": time.time, "cpu": time.process_time}.get(loop, time.monotonic)
lock = threading.Lock()
done = False
deadline = None


def goes_on():
    return now() < deadline if deadline else not done


def run_loop():
    queue = collections.deque([1])
    rounds, x = 0, 1
    if loop == "spin":
        while goes_on():
            pass
    elif loop == "count":
        while goes_on():
            rounds += 1
    elif loop == "lock":
        while goes_on():
            with lock:
                rounds += 1
    elif loop == "yield":
        while goes_on():
            time.sleep(0)
    elif loop == "requeue":
        while goes_on():
            queue.append(queue.popleft())
    elif loop == "paths":
        while goes_on():
            x = (x * 1103515245 + 12345) % 2**32
            rounds += 1 if x >> 16 & 1 else sum(range(x >> 20 & 3))
    elif loop == "poll":
        while goes_on():
            os.access("/absent", os.F_OK)
    elif loop in ("wall", "monotonic", "cpu"):
        while goes_on():
            now()
    else:
        sys.exit(2)


def end(*_):
    global done
    done = True


def end_later():
    time.sleep(wait)
    with lock:
        end()


def send_signals():
    while True:
        signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
        time.sleep(0.0001)


if signals == "signals":
    signal.signal(signal.SIGUSR1, lambda *_: None)
    threading.Thread(target=send_signals, daemon=True).start()
if ending == "thread":
    threading.Thread(target=end_later, daemon=True).start()
elif ending == "signal":
    signal.signal(signal.SIGALRM, end)
    signal.setitimer(signal.ITIMER_REAL, wait)
else:
    deadline = now() + wait
run_loop()
print("ended", flush=True)
os._exit(0)  # A normal exit would reset the handler of SIGUSR1.
