"""A worker consumes tasks again once its broker is back."""

import os
import subprocess
import sys
import time

from celery import Celery
from control import fail, simrun

app = Celery("tasks", broker="redis://127.0.0.1")


@app.task(name="touch")
def touch(name):
    open(name, "w").close()


def send(name):
    try:
        touch.delay(name)
    except Exception as e:
        print("cannot send:", e, flush=True)


def works(name):
    for _ in range(60):
        send(name)
        time.sleep(2)
        if os.path.exists(name):
            return True
    return False


if __name__ == "__main__":
    if not works("first"):
        sys.exit(simrun("inconclusive", "the worker did not start"))
    simrun("setup-complete")
    for i in range(10):
        send(f"job{i}")
        time.sleep(2)
    simrun("quiet", "1h")
    time.sleep(30)
    if not works("last"):
        if subprocess.call(["redis-cli", "ping"]):
            fail("Redis is down")
        alive = simrun("exec", "worker", "true") == 0
        fail("the worker lives but consumes nothing" if alive else "the worker has exited")
