"""A job that asks for a later retry does not run before that time."""

import asyncio
import sys
import time

from arq import Retry, Worker, create_pool
from arq.connections import RedisSettings
from control import fail, retry_setup, simrun
from redis import RedisError

SETTINGS = RedisSettings(host="127.0.0.1")


async def deliver(context):
    if context["score"] / 1000 > time.time() + 1:  # the score is the scheduled time
        fail("a job ran before its time")
    await asyncio.sleep(0.05)
    if context["job_try"] == 1:
        raise Retry(defer=5)


async def enqueue():
    queue = await retry_setup(lambda: create_pool(SETTINGS), OSError, RedisError)
    simrun("setup-complete")
    for _ in range(6):
        try:
            await asyncio.wait_for(queue.enqueue_job("deliver"), 5)
        except (OSError, RedisError) as error:
            print(repr(error), flush=True)
        await asyncio.sleep(1)
    await asyncio.sleep(6)


if sys.argv[1] == "work":
    Worker([deliver], redis_settings=SETTINGS).run()
else:
    asyncio.run(enqueue())
