"""Every job that was enqueued ends as finished or failed."""

import time

import redis
import rq
from control import fail, simrun


def retry(f):
    for _ in range(44):
        try:
            return f()
        except redis.RedisError:
            time.sleep(1)
    return f()  # a hunt excuses the error of a fault that hits every retry


queue = rq.Queue(connection=redis.Redis(socket_timeout=5))
simrun("setup-complete")
jobs = []
for _ in range(5):
    jobs.append(retry(lambda: queue.enqueue("time.sleep", 0.2, result_ttl=-1, job_timeout=10)))
    time.sleep(1)
simrun("quiet", "2h")
for _ in range(90):  # RQ cleans up every 10 to 15 minutes, and the fixed version needs two such rounds
    left = [j for j in jobs if retry(j.get_status) not in ("finished", "failed")]
    if not left:
        raise SystemExit
    time.sleep(30)
waiting = queue.job_ids
print([(j.id, j.get_status(), j.id in waiting) for j in left], flush=True)
if any(j.get_status() == "queued" and j.id not in waiting for j in left):
    fail("a job stays queued but is in no queue")
fail("a job never ends")
