"""store.py listen|serve|http|zeros: the workload kv in a dictionary.

With listen, the third write fails after its effect, the fourth is refused, and port 7002 is a follower.
The further argument assert or defect gives every write a bug.
"""

import itertools
import sys
import threading
from typing import Any

import simrun

values: dict[int, bytes] = {}
writes = itertools.count(1)


def perform(request: dict[str, Any]) -> bytes | None:
    if request["type"] == "delete":
        return values.pop(request["key"], None)
    if request["type"] == "write":
        number = next(writes) if sys.argv[1] == "listen" else 0
        if number == 4:
            raise simrun.Refused
        values[request["key"]] = request["value"].encode()
        assert "assert" not in sys.argv, "the index is wrong"
        if "defect" in sys.argv:
            request["value"].missing()
        if number == 3:
            raise OSError("late")
    return values.get(request["key"])


def follow(_: dict[str, Any]) -> None:
    raise simrun.NotLeader


def serve_http() -> None:
    from http.server import BaseHTTPRequestHandler, HTTPServer

    class Handler(BaseHTTPRequestHandler):
        def answer(self) -> None:
            kind = {"GET": "read", "PUT": "write", "POST": "delete"}[self.command]
            body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
            value = perform({"type": kind, "key": self.path, "value": body})
            if value and "/json/" in self.path:
                value = b'{"v": "%s"}' % value
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + value if value else b"HTTP/1.0 404 No\r\n\r\n")

    for method in "GET", "PUT", "POST":
        setattr(Handler, f"do_{method}", Handler.answer)
    HTTPServer(("127.0.0.1", 7001), Handler).serve_forever()


if sys.argv[1] == "zeros":
    import socket

    with socket.create_server(("127.0.0.1", 7001)).accept()[0] as connection:
        connection.recv(1000)
        connection.sendall(b'{"type":"read_ok","value":"a\0\0z"}\n')
elif sys.argv[1] == "listen":
    threading.Thread(target=simrun.listen, args=(7002, follow)).start()
    simrun.listen(7001, perform)
elif sys.argv[1] == "serve":
    simrun.serve(lambda _, request: perform(request))
else:
    serve_http()
