"""Runs the coroutine that its first argument names, beside a server if there is a second. None returns."""

import asyncio
import contextlib
import sys


@contextlib.asynccontextmanager
async def holding(lock):
    async with lock:
        yield


async def transfer(source, target):
    async with holding(source):
        await asyncio.sleep(1)
        async with holding(target):
            pass


async def locks():
    first, second = asyncio.Lock(), asyncio.Lock()
    await asyncio.gather(transfer(first, second), transfer(second, first))


async def work(lock, jobs):
    async with lock:
        await jobs.get()


async def turns():
    lock, jobs = asyncio.Lock(), asyncio.Queue()
    await asyncio.gather(*(work(lock, jobs) for _ in range(3)))


async def full_queue():
    jobs = asyncio.Queue(1)
    while True:
        await jobs.put(1)


async def no_sentinel():
    await asyncio.create_task(work(asyncio.Lock(), asyncio.Queue()))


async def finished():
    worker = asyncio.create_task(work(asyncio.Lock(), asyncio.Queue()))
    await asyncio.Future()
    worker.cancel()


async def flusher():
    worker = asyncio.create_task(asyncio.Event().wait())
    await asyncio.wait([worker, asyncio.create_task(finished())], return_when=asyncio.FIRST_COMPLETED)


async def sessions():
    lock = asyncio.Lock()

    async def session():
        requests = asyncio.StreamReader()
        requests.feed_data(b"lock\n")
        while await requests.readline():
            await lock.acquire()

    await asyncio.gather(session(), session())


async def lost_events():
    await asyncio.wait([asyncio.create_task(asyncio.Event().wait()) for _ in range(2)])


async def crowd():
    await asyncio.gather(*(turns() for _ in range(2000)))


async def old_loop():
    loop = asyncio.new_event_loop()
    left = loop.create_task(locks())
    await asyncio.to_thread(loop.run_until_complete, asyncio.sleep(2))
    await finished()
    left.cancel()


async def main():
    if sys.argv[2:]:
        await asyncio.start_server(print, "127.0.0.1", 7000)
    await globals()[sys.argv[1]]()


asyncio.run(main())
