"""A server with a thread for each connection, and its driver. The server's mode says what a failed write does to it."""

import os
import socket
import sys
import threading
import time

role, mode = sys.argv[1:]
lock = threading.Lock()
failed = threading.Event()


def put(log: int) -> bool:
    lock.acquire()
    try:
        if not failed.is_set():
            os.write(log, b"x")
    except OSError:
        failed.set()
        if mode == "leak":
            return False
    lock.release()
    return not failed.is_set()


def answer(connection: socket.socket, log: int) -> None:
    with connection:
        connection.send(b"ok" if connection.recv(9) == b"get" or put(log) else b"error")


def ask(request: bytes) -> bool:
    time.sleep(0.5)
    try:
        with socket.create_connection(("127.0.0.1", 7001), 2) as connection:
            connection.send(request)
            return connection.recv(9) == b"ok"
    except OSError:
        return False


if role == "server":
    file = os.open("log", os.O_WRONLY | os.O_CREAT)
    server = socket.create_server(("", 7001))
    while True:
        threading.Thread(target=answer, args=(server.accept()[0], file)).start()
for _ in range(5):
    if mode == "retry":
        assert any(ask(b"put") for _ in range(40)), "a write never succeeded"
    else:
        ask(b"put")
    ask(b"get")
os.system("simrun quiet 1h")
assert any(ask(b"put") for _ in range(5)), "no write succeeds after the faults"
