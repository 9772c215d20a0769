"""Tests of an HTTP server on a thread. The argument names the test."""

import socket
import sys
import threading
import time

listener = socket.create_server(("127.0.0.1", 0))
replies = []


def serve():
    while True:
        with listener.accept()[0] as client:
            client.sendall(client.recv(1000).split()[1])


def fetch(path):
    with socket.create_connection(listener.getsockname()) as server:
        server.sendall(f"GET {path} HTTP/1.1\r\n\r\n".encode())
        replies.append(server.recv(1000).decode())


threading.Thread(target=serve, daemon=True).start()
first = threading.Thread(target=fetch, args=["/v2/users/58213/token/swordfish?q=1"])
first.start()
if sys.argv[1] == "waits":
    first.join()
time.sleep(0.06)
fetch("/second")
first.join()
assert replies[-1] == "/second", "overtaken"
