"""Arguments: a role, its port, and the port that it asks. Every role but `ask` serves each client on a thread."""

import queue
import socket
import sys
import threading
import time

role, port, upstream = sys.argv[1], int(sys.argv[2]), int(sys.argv[-1])
lock, clients, ids = threading.Lock(), [], queue.Queue(1)


def ask():
    time.sleep(1)
    client = socket.create_connection(("127.0.0.1", upstream))
    client.send(b"ping")
    while client.recv(9):
        pass


def silent(_client):
    threading.Event().wait()


def half_a_reply(client):
    client.send(b"po")


def proxy(_client):
    with lock:
        ask()


def multiplexer(client):
    with lock:
        threading.Thread(target=ask).start()
        silent(client)


def datagram_proxy(_client):
    with lock, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.sendto(b"ping", ("127.0.0.1", upstream))
        client.recv(9)


def locks_twice(client):
    threading.Thread(target=silent, args=[client]).start()
    with lock, lock:
        pass


def long_poll(client):
    ids.put(1)
    threading.Thread(target=ids.put, args=[2]).start()
    silent(client)


if role == "ask":
    ask()
listener = socket.create_server(("127.0.0.1", port))
while True:
    clients.append(listener.accept()[0])
    threading.Thread(target=globals()[role], args=[clients[-1]]).start()
