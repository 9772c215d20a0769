"""Arguments: a transport, a role, and the role's port or path. A proxy asks the next one. No request gets a reply."""

import queue
import socket
import sys
import threading
import time

transport, role, number = sys.argv[1], sys.argv[2], int(sys.argv[3])
family = socket.AF_UNIX if transport == "unix" else socket.AF_INET
kind = socket.SOCK_DGRAM if transport == "udp" else socket.SOCK_STREAM


def address(n):
    return str(n) if transport == "unix" else ("127.0.0.1", n)


def ask(n):
    time.sleep(1)
    client = socket.socket(family, kind)
    client.connect(address(n))
    client.send(b"ping")
    client.recv(9)


def handle():
    if role == "proxy":
        ask(number + 1)
    results = queue.Queue(1)
    while role == "stuck":
        results.put(1)


if role == "ask":
    ask(number)
server, requests = socket.socket(family, kind), []
server.bind(address(number))
if transport != "udp":
    server.listen()
while True:
    requests.append(server.recv(9) if transport == "udp" else server.accept())
    threading.Thread(target=handle).start()
