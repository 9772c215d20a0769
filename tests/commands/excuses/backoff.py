"""The programs of a test in which an app uses one TCP connection to its database. Usage: backoff.py db|app|PATIENCE.

The app serves one request at a time, so its backlog fills while it waits. With WEDGES, a late reply hangs it for ever.
The driver retries each request for PATIENCE seconds.
"""

import os
import socket
import sys
import time

DB, APP = ("127.0.0.1", 7100), ("127.0.0.1", 7101)


def database() -> None:
    with socket.create_server(DB) as listener, listener.accept()[0] as connection:
        while data := connection.recv(1):
            connection.sendall(data)


def app() -> None:
    with socket.create_connection(DB) as db, socket.create_server(APP, backlog=1) as listener:
        while True:
            with listener.accept()[0] as client:
                start = time.monotonic()
                db.sendall(b"x")
                reply = db.recv(1)
                if "WEDGES" in os.environ and time.monotonic() - start > 40:
                    time.sleep(999)
                client.sendall(reply)


def is_served() -> bool:
    try:
        with socket.create_connection(APP, 1) as connection:
            return connection.recv(1) == b"x"
    except OSError:
        return False


def driver(patience: int) -> None:
    for _ in range(4):
        time.sleep(1)
        deadline = time.monotonic() + patience
        while not is_served():
            if time.monotonic() > deadline:
                sys.exit("request failed: HTTP Error 503: Service Unavailable")
            time.sleep(0.5)


if sys.argv[1] == "db":
    database()
elif sys.argv[1] == "app":
    app()
else:
    driver(int(sys.argv[1]))
