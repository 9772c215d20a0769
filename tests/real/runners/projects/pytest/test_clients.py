"""Two clients send one byte each. If the file `flaky` exists, the test wrongly expects them in order."""

import os
import socket
import threading
import time

import pytest


def send(address, byte, start):
    start.wait()
    with socket.create_connection(address) as s:
        s.sendall(byte)


def receive(server):
    with server.accept()[0] as connection:
        return connection.recv(1)


@pytest.mark.parametrize("port", [0, 23401])
def test_two_clients(port):
    with socket.create_server(("127.0.0.1", port)) as server:
        start = threading.Event()
        for byte in (b"a", b"b"):
            threading.Thread(target=send, args=(server.getsockname(), byte, start)).start()
        time.sleep(1)
        start.set()
        got = receive(server) + receive(server)
    allowed = [b"ab"] if os.path.exists("flaky") and port == 0 else [b"ab", b"ba"]
    assert got in allowed, f"unexpected order {got.decode()}"
