"""A binary protocol without a decoder, and a client that retries on a new connection. Usage: wallet.py serve|pay"""

import itertools
import socket
import sys

ADDRESS = ("127.0.0.1", 8000)
serial = itertools.count(1)


def serve():
    listener = socket.create_server(ADDRESS)
    while True:
        with listener.accept()[0] as c:
            try:
                while c.recv(99):
                    c.send(b"\0\1")
            except OSError:
                pass


def ask(*names):
    with socket.create_connection(ADDRESS, 2) as c:
        for name in names:
            c.send(b"\0\0\0%c\0%s" % (next(serial), name))
            c.recv(99)


def pay():
    try:
        ask(*[b"hello"] * 4, b"alice")
    except OSError:
        ask(b"carol")
        ask(b"alice")
        ask(*[b"hello"] * 4, b"alice")
        sys.exit(1)


{"serve": serve, "pay": pay}[sys.argv[1]]()
