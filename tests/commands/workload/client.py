"""A client of store.c, as a function of the Python SDK."""

import functools
import json
import socket

import simrun


@functools.cache
def connect(port):
    return socket.create_connection(("127.0.0.1", int(port))).makefile("rw")


def perform(port, request):
    print("a line that is no answer")
    server = connect(port)
    print(json.dumps(request), file=server, flush=True)
    answer = json.loads(server.readline())
    if answer.get("code") == 22:
        return False
    if answer.get("code") == 11:
        raise simrun.Refused("read-only")
    return answer.get("value", answer.get("txn", answer.get("id")))


simrun.serve(perform)
