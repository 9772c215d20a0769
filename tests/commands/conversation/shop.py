"""A server, and a client that repeats a payment after a timeout. Usage: shop.py serve|pay|watch|chat|others"""

import os
import socket
import sys
import threading
import time

ADDRESS = ("127.0.0.1", 8000)
PAYMENT = b"POST /pay/<b>x</b>\x1b[2J HTTP/1.1\r\nAuthorization: Basic hunter2\r\n\r\n"


def serve():
    listener, paid = socket.create_server(ADDRESS), 0
    print("a banner", flush=True)
    while True:
        with listener.accept()[0] as c:
            while request := c.recv(999):
                if request.startswith(b"POST"):
                    paid += 1
                    print("payment", paid, flush=True)
                c.send(b"HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n%d" % paid)


def pay():
    time.sleep(1)
    for _ in range(99):
        try:
            with socket.create_connection(ADDRESS, 2) as c:
                c.send(PAYMENT)
                if c.recv(999)[-1:] > b"1":
                    os.execlp("simrun", "simrun", "fail", "paid twice")
                return
        except OSError:
            time.sleep(1)


def ask():
    with socket.create_connection(ADDRESS) as c:
        c.send(b"GET / HTTP/1.1\r\n\r\n")
        c.recv(999)


def watch():
    time.sleep(1)
    thread = threading.Thread(target=ask)
    thread.start()
    thread.join(20)
    if thread.is_alive():
        os.system("simrun fail 'a request hangs'")


def chat():
    time.sleep(1)
    with socket.create_connection(ADDRESS) as c:
        for i in range(6000):
            c.send(b"GET /%d HTTP/1.1\r\n\r\n" % i)
            c.recv(999)
    sys.exit(1)


def others():
    socket.socket().connect_ex(("127.0.0.1", 9))
    socket.socket(type=socket.SOCK_DGRAM).sendto(b"GET /datagram", ("127.0.0.1", 9))
    listener, c = socket.create_server("\0shop", family=socket.AF_UNIX), socket.socket(socket.AF_UNIX)
    c.connect(listener.getsockname())
    for byte in b"*2\r\n$4\r\nAUTH\r\n$7\r\nhunter2\r\n":
        c.send(bytes([byte]))
    time.sleep(1)
    c.send(b"*1\r\n")
    listener = socket.create_server(("127.0.0.1", 0))
    half_closed = socket.create_connection(listener.getsockname())
    half_closed.send(b"*1\r\n$4\r\nPING\r\n")
    half_closed.shutdown(socket.SHUT_WR)
    time.sleep(1)
    listener.accept()[0].send(b"+PONG\r\n")


globals()[sys.argv[1]]()
