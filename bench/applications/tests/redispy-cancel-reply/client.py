"""A request with a deadline gets its own user's profile, or an error."""

import asyncio

from control import fail, retry_setup, simrun
from redis.asyncio import Redis, RedisError

USERS = ["ann", "bob", "eve"]


async def main():
    cache = Redis(host="127.0.0.1", port=6380, ssl=True, ssl_ca_certs="cert.pem", decode_responses=True)
    await retry_setup(lambda: cache.mset({f"profile:{user}": user for user in USERS}), OSError, RedisError)
    simrun("setup-complete")
    for user in USERS * 7:
        try:
            profile = await asyncio.wait_for(cache.get(f"profile:{user}"), 1)
            if profile not in (user, None):
                print(f"{user} got {profile}", flush=True)
                fail("got the profile of another user")
        except (OSError, RedisError) as error:
            print(repr(error), flush=True)
        await asyncio.sleep(0.5)


asyncio.run(main())
