"""The broker and the actor, for the worker and the client."""
# mypy: disable-error-code="import-not-found"

import time

import dramatiq
import redis
from dramatiq.brokers.redis import RedisBroker

store = redis.Redis(host="127.0.0.1")
# By default, one command in 1000 looks for the messages of dead workers. That would only make the runs longer.
broker = RedisBroker(url="redis://127.0.0.1", maintenance_chance=1_000_000, heartbeat_timeout=15_000)
dramatiq.set_broker(broker)


def work(job: int, flaky: bool) -> None:
    time.sleep(0.2)
    if flaky and store.incr(f"attempts:{job}") == 1:
        raise dramatiq.Retry("the first attempt fails")
    store.sadd("done", job)


actor = dramatiq.actor(work, min_backoff=500, max_backoff=2000)
