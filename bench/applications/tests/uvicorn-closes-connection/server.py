"""Streams a download of known length from slow storage."""

import asyncio
import io
import uuid

REPORT = b"row\n" * 50
HEADERS = [(b"content-length", b"%d" % len(REPORT)), (b"instance", uuid.uuid4().hex.encode())]


async def app(_scope, _receive, send):
    await send({"type": "http.response.start", "status": 200, "headers": HEADERS})
    storage, more = io.BytesIO(REPORT), True
    while more:
        await asyncio.sleep(0.02)
        block = storage.read(100)
        more = bool(block)
        await send({"type": "http.response.body", "body": block, "more_body": more})
