"""Arguments: a role, its port, and the port that it asks. Servers handle each client on a thread."""

import asyncio
import queue
import signal
import socket
import socketserver
import subprocess
import sys
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor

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


def producer(_client):
    ids.put(1)
    threading.Thread(target=ids.put, args=[2]).start()


def long_poll(client):
    producer(client)
    silent(client)


def future_poll(_client):
    Future().result()


def pooled_poll(client):
    ThreadPoolExecutor().submit(future_poll, client)


def own_pool(_client):
    pool = ThreadPoolExecutor(1)
    pool.submit(lambda: pool.submit(int).result()).result()


def unread_child(_client):
    subprocess.Popen(["seq", "100000"], stdout=subprocess.PIPE).wait()


def watched_child(client):
    threading.Thread(target=unread_child, args=[client]).start()
    silent(client)


def session(client, replies=True):
    with lock:
        while client.recv(9):
            if replies:
                client.send(b"ok")


def readers(client):
    for _ in range(3):
        threading.Thread(target=session, args=[client, False]).start()


def awaits_signal(_client):
    with lock:
        signal.sigwait([signal.SIGUSR1])


def closes(client):
    client.recv(9)
    client.close()


async def tell():
    await asyncio.sleep(1)
    _, writer = await asyncio.open_connection("127.0.0.1", upstream)
    writer.write(b"ping")
    await asyncio.Event().wait()


if role == "ask":
    ask()
if role == "tell":
    asyncio.run(tell())
if role == "socketserver":
    socketserver.ThreadingTCPServer(("127.0.0.1", port), lambda client, *_: locks_twice(client)).serve_forever()
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
listener = socket.create_server(("127.0.0.1", port))
while True:
    clients.append(listener.accept()[0])
    threading.Thread(target=globals()[role], args=[clients[-1]]).start()
