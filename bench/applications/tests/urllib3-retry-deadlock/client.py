"""A client with one thread never waits for a connection of its pool."""

import collections.abc
import time

from control import fail, simrun

# Both releases import these from where they were before Python 3.10.
collections.Mapping, collections.MutableMapping = collections.abc.Mapping, collections.abc.MutableMapping
import urllib3  # noqa: E402

retries = urllib3.Retry(total=5, backoff_factor=0.1, status_forcelist=[500, 502, 503, 504])
pool = urllib3.HTTPConnectionPool("127.0.0.1", 8000, maxsize=4, block=True, timeout=2, retries=retries)
simrun("setup-complete")
for _ in range(10):
    try:
        reply = pool.request("GET", "/price", preload_content=False, pool_timeout=60)  # Requests does not preload
        reply.read()
        reply.release_conn()
    except urllib3.exceptions.EmptyPoolError:
        fail("the pool is empty although no request runs")
    except urllib3.exceptions.HTTPError as error:
        print(repr(error), flush=True)
    time.sleep(1)
