"""The commands by which a test reports to simrun, and the retries of its set-up."""

import subprocess
import sys


def simrun(*args):
    return subprocess.call(["simrun", *args])


def fail(message):
    simrun("fail", message)
    sys.exit(1)


async def retry_setup(step, *errors):
    """Faults can hit the set-up too."""
    import asyncio  # most tests do not need it, and it is slow to load

    while True:
        try:
            return await step()
        except errors as error:
            print(repr(error), flush=True)
            await asyncio.sleep(1)
