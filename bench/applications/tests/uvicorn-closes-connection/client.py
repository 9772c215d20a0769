"""A server that keeps running closes a connection only after five idle seconds."""

import time
from http.client import HTTPConnection, HTTPException, IncompleteRead, RemoteDisconnected

from control import fail, simrun

connection = HTTPConnection("127.0.0.1", 8000, timeout=10)
instance, last_used, closed_by = None, 0, None
simrun("setup-complete")
for _ in range(30):
    start = time.monotonic()
    try:
        connection.request("GET", "/report")
        reply = connection.getresponse()
        reply.read()
        instance, last_used = reply.getheader("instance"), start
        if instance and instance == closed_by:
            fail("the server closed a busy connection")
    except (OSError, HTTPException) as error:
        print(repr(error), flush=True)
        if isinstance(error, RemoteDisconnected | IncompleteRead) and time.monotonic() - last_used < 4:
            closed_by = instance
        connection.close()
    time.sleep(0.5)
