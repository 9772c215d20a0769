"""A server and its clients, for shown.sh. The argument names the function to run."""

import contextlib
import os
import socket
import sys
import time
import traceback
import unittest

ADDRESS = ("127.0.0.1", 7000)


def handle(request: bytes) -> bytes:
    if request.startswith(b"GET order") and os.path.exists("restarted"):
        raise KeyError("no such order")
    if request == b"GET later\n" and os.path.exists("restarted"):
        print("a complaint in a later test")
    return b"ok\n"


def serve() -> None:
    open("restarted" if os.path.exists("started") else "started", "w").close()
    server = socket.create_server(ADDRESS)
    while True:
        client = server.accept()[0]
        if os.fork():
            client.close()
            continue
        with contextlib.suppress(OSError):
            while request := client.recv(99):
                print("handles", request.split()[0].decode())
                try:
                    client.sendall(handle(request))
                except KeyError:
                    client.sendall(b"sorry\n")
                    traceback.print_exc()
        os._exit(0)


def ask(request: bytes) -> bytes:
    time.sleep(0.2)
    with socket.create_connection(ADDRESS) as server:
        server.sendall(request + b"\n")
        return server.recv(99)


class Shop(unittest.TestCase):
    def test_a(self) -> None:
        self.assertEqual(ask(b"GET order 1"), b"ok\n")

    def test_b(self) -> None:
        self.assertEqual(ask(b"GET order 2"), b"ok\n")

    def test_c(self) -> None:
        ask(b"GET later")


def suite() -> None:
    time.sleep(2)
    unittest.main(argv=["shown", *sys.argv[2:]])


def pool() -> None:
    """With the argument "leak", it does not close a connection after an error."""
    failed = []
    for number in range(12):
        time.sleep(1)
        server = socket.create_connection(ADDRESS, 1)
        try:
            server.sendall(b"price of %d password=hunter2\n" % number)
            server.recv(9)
        except OSError:
            failed.append(server)
            if "leak" in sys.argv:
                continue
        server.close()
    sys.exit(bool(failed))


def stream() -> None:
    server = socket.create_connection(ADDRESS)
    for number in range(12):
        server.sendall(b"reading %d\n" % number)
        time.sleep(5)
    time.sleep(60)
    sys.exit(server.recv(99).count(b"ok") != 12)


def database() -> None:
    """Speaks PostgreSQL's protocol, and answers each query as if it were BEGIN."""
    client = socket.create_server(("10.0.0.9", 7000)).accept()[0]
    client.recv(99)
    client.sendall(b"Z\0\0\0\5I")
    with contextlib.suppress(OSError):
        while client.recv(99):
            client.sendall(b"Z\0\0\0\5T")


def transaction() -> None:
    server = socket.create_connection(("10.0.0.9", 7000), 3)
    for message in b"\0\0\0\x10\0\3\0\0user\0a\0\0", b"Q\0\0\0\nBEGIN\0", b"Q\0\0\0\rSELECT 1\0":
        time.sleep(1)
        server.sendall(message)
        server.recv(99)


def save() -> None:
    with contextlib.suppress(OSError):
        os.write(os.open("saved", os.O_WRONLY | os.O_CREAT), b"data")


globals()[sys.argv[1]]()
