"""Sells five tickets, and counts them in Redis. See docs/guides/production-bug.md."""

import socket
import time


def redis(*words: str) -> int:
    """Returns an integer reply. Like many client libraries, it repeats a command after a timeout."""
    request = f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
    while True:
        try:
            with socket.create_connection(("127.0.0.1", 6379), timeout=0.1) as connection:
                connection.sendall(request.encode())
                return int(connection.makefile().readline()[1:])
        except (OSError, ValueError):
            time.sleep(0.5)


for order in range(1, 6):
    redis("RPUSH", "tickets", f"order-{order}")
    tickets = redis("LLEN", "tickets")
    if tickets > order:
        print(f"ERROR oversold: {tickets} tickets after order {order}", flush=True)
    time.sleep(1)
