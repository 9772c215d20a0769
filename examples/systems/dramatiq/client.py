"""Advanced Topics, "Message Persistence", and User Guide, "Message Retries": a message is delivered at least once, and
is retried until its actor succeeds."""
# mypy: disable-error-code="import-not-found"

import time
from collections.abc import Callable
from functools import partial
from typing import TypeVar

import redis
from control import fail, simrun
from jobs import actor, store

T = TypeVar("T")


def retry(call: Callable[[], T]) -> T:
    deadline = time.monotonic() + 1200
    while True:
        try:
            return call()
        except redis.RedisError:
            if time.monotonic() > deadline:
                fail("Redis is down")
            time.sleep(1)


def all_done(count: int, seconds: int) -> bool:
    for _ in range(seconds // 2):
        if retry(lambda: store.scard("done")) == count:
            return True
        time.sleep(2)
    return False


while not retry(lambda: store.exists("dramatiq:__heartbeats__")):
    time.sleep(0.2)
simrun("setup-complete")
jobs = [(False, None), (True, None), (False, 1000), (False, None)]
for job, (flaky, delay) in enumerate(jobs):
    retry(partial(actor.send_with_options, args=(job, flaky), delay=delay))
    time.sleep(1)
time.sleep(2)

simrun("quiet", "1h")
if not all_done(len(jobs), 90):
    keys = sorted(key.decode() for key in store.keys("dramatiq:*"))
    print("done:", store.smembers("done"), "keys:", keys, flush=True)
    if not any(key.endswith(".msgs") for key in keys):
        fail("a message is gone, and its actor never succeeded")
    fail("a message stays unacknowledged" if any("__acks__" in key for key in keys) else "a message stays queued")
