"""A client of tests/search/messages/till.c. Its argument is the statement that follows the last retry."""

import concurrent.futures
import socket
import sys
import time

error: OSError | None = None
for _ in range(8):
    try:
        with socket.create_connection(("127.0.0.1", 7100), 2) as connection:
            connection.sendall(b"POST /charges HTTP/1.1\r\nContent-Length: 0\r\n\r\n")
            if connection.recv(99):
                sys.exit(0)
    except OSError as caught:
        error = caught
    time.sleep(1)
exec(sys.argv[1], {"error": error, "LibraryError": concurrent.futures.BrokenExecutor})
