"""Requests that exceed their deadline do not cost the pool any connections."""

import asyncio

import psycopg
from control import fail, retry_setup, simrun
from psycopg_pool import AsyncConnectionPool


async def request(pool):
    """Returns whether it got a connection."""
    connection = None
    try:
        async with asyncio.timeout(2), pool.connection() as connection:
            await connection.execute("SELECT pg_sleep(0.05)")
    except (TimeoutError, psycopg.Error) as error:
        print(repr(error), flush=True)
    return connection is not None


async def full_pool():
    pool = AsyncConnectionPool("connect_timeout=5", min_size=3)
    await pool.wait()  # closes the pool after a timeout
    return pool


async def main():
    async with await retry_setup(full_pool, psycopg.Error) as pool:
        simrun("setup-complete")
        served = []
        for page in range(10):
            print("page", page, flush=True)
            served += await asyncio.gather(*(request(pool) for _ in range(5)))
            await asyncio.sleep(1)
        simrun("quiet", "1h")
        for _ in range(40):  # the size includes attempts to reconnect, which end after five minutes
            stats = pool.get_stats()
            if stats["pool_available"] == stats["pool_size"]:
                return
            await asyncio.sleep(10)
        print(stats, flush=True)
        fail("the pool lost a connection" if all(served) else "the pool lost a connection after a request got none")


asyncio.run(main())
