#!/usr/bin/env python3
"""A client for "simrun workload register". It reads one operation a line, and turns it into an HTTP request.

You need it only if -http-read and -http-write cannot express your API. Edit perform() to match that.
"""

from __future__ import annotations

import json
import os
import sys
from http.client import HTTPConnection, HTTPException
from urllib.parse import urljoin, urlsplit

TARGET = os.environ["SIMRUN_TARGET"].split("://")[-1]  # HOST:PORT of one of -targets
TIMEOUT = 1.5  # seconds; after the workload's -timeout, simrun would start a new client
UNSUPPORTED, NO_EFFECT = 10, 11  # an error without a code may or may not have taken effect


def perform(kind: str, key: object, value: object) -> dict[str, object]:
    if kind == "read":
        status, body = send("GET", f"/kv/{key}")
        if status in (200, 404):
            return {"type": "read_ok", "value": body if status == 200 and body else None}
    elif kind == "write":
        status, body = send("PUT", f"/kv/{key}", str(value))
        if status in (200, 201, 204):
            return {"type": "write_ok"}
    else:
        return {"type": "error", "code": UNSUPPORTED}
    return {"type": "error", "text": f"status {status}: {body[:100]}"}


def send(method: str, path: str, body: str | None = None) -> tuple[int, str]:
    """Follows redirects, as to a leader. It never retries, because a write could then take effect twice."""
    url = f"http://{TARGET}{path}"
    for _ in range(5):
        parts = urlsplit(url)
        connection = HTTPConnection(parts.netloc, timeout=TIMEOUT)
        try:
            connection.request(method, f"{parts.path}?{parts.query}".rstrip("?"), body)
            reply = connection.getresponse()
            text = reply.read().decode(errors="replace").strip()
        finally:
            connection.close()
        if reply.status not in (301, 302, 307, 308):
            break
        url = urljoin(url, reply.getheader("Location"))
    return reply.status, text


for line in sys.stdin:
    request = json.loads(line)
    try:
        answer = perform(request["type"], request.get("key"), request.get("value"))
    except ConnectionRefusedError as error:
        answer = {"type": "error", "code": NO_EFFECT, "text": str(error)}
    except (OSError, HTTPException) as error:
        answer = {"type": "error", "text": str(error)}
    print(json.dumps(answer), flush=True)
