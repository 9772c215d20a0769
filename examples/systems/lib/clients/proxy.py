"""A proxy on loopback that loses one message, and closes that message's connection.

    proxy.py PORT SERVER_PORT REQUEST [REPLY]

It loses the first request that matches the expression REQUEST. With REPLY, it forwards such requests, and loses the
first reply to one that matches REPLY. With SILENT=1, that connection stays open, and forwards nothing more in that
direction.
"""

import asyncio
import os
import re
import sys
from contextlib import suppress

port, server_port, request_pattern, *reply_pattern = sys.argv[1:]
lost = False


def matches(pattern: str, message: bytes) -> bool:
    return re.search(pattern.encode(), message, re.DOTALL) is not None


async def serve(from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
    request = b""

    async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        global lost
        nonlocal request
        with suppress(OSError):
            while message := await reader.read(1 << 16):
                if reader is from_client:
                    request, chosen = message, not reply_pattern
                else:
                    chosen = any(matches(pattern, message) for pattern in reply_pattern)
                if chosen and not lost and matches(request_pattern, request):
                    lost = True
                    print("the proxy loses", message[:60], flush=True)
                    while os.environ.get("SILENT") == "1" and await reader.read(1 << 16):
                        pass
                    break
                writer.write(message)
        to_client.close()
        writer.close()

    with suppress(OSError):
        from_server, to_server = await asyncio.open_connection("127.0.0.1", int(server_port))
        await asyncio.gather(forward(from_client, to_server), forward(from_server, to_client))
        to_server.close()
    to_client.close()


async def main() -> None:
    server = await asyncio.start_server(serve, "127.0.0.1", int(port))
    await server.serve_forever()


asyncio.run(main())
