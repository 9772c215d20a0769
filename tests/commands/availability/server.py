"""A register on the nodes n1 to n3. The lowest node whose heartbeats arrive accepts writes.

The nodes share their files, so the history is always valid, and only availability differs between the modes:

  correct    a node whose sync hangs stops its heartbeats
  stubborn   it keeps sending them, and so remains the leader
  restless   while a peer is missing, a node accepts writes for only one second in three
  primary    n1 is always the leader
  sharded    any node accepts writes, but those to odd keys only while n2 is alive
  disruptive no node accepts writes for a minute after one has restarted
"""

import os
import socket
import sys
import threading
import time

ME, MODE = int(sys.argv[1]), sys.argv[2]
PEERS = [n for n in (1, 2, 3) if n != ME]
LEASE_S = 2.0
heard = dict.fromkeys(PEERS, time.monotonic())
syncs: dict[int, float] = {}


def send_heartbeats(udp: socket.socket) -> None:
    while True:
        if MODE == "stubborn" or time.monotonic() - min(syncs.values(), default=time.monotonic()) < 0.25:
            for peer in PEERS:
                udp.sendto(b"%d" % ME, ("127.0.0.1", 8000 + peer))
        time.sleep(0.5)


def receive_heartbeats(udp: socket.socket) -> None:
    while True:
        peer = int(udp.recv(8))
        heard[peer] = time.monotonic()


def accepts_writes(key: str) -> bool:
    alive = [peer for peer in PEERS if time.monotonic() - heard[peer] < LEASE_S]
    if MODE == "primary":
        return ME == 1
    if MODE == "sharded":
        return int(key[-1]) % 2 == 0 or 2 in [ME, *alive]
    if MODE == "disruptive" and os.path.exists("rejoined") and time.time() - os.stat("rejoined").st_mtime < 60:
        return False
    if MODE == "restless" and alive != PEERS and time.monotonic() % 3 > 1:
        return False
    return min([ME, *alive]) == ME


def answer(method: bytes, key: str, body: bytes) -> tuple[int, bytes]:
    if method == b"GET":
        return (200, os.readlink(key).encode()) if os.path.islink(key) else (404, b"")
    if not accepts_writes(key):
        return 503, b"not the leader"
    syncs[threading.get_ident()] = time.monotonic()
    os.fdatasync(log)
    del syncs[threading.get_ident()]
    os.symlink(body, f"new-{ME}-{threading.get_ident()}")
    os.rename(f"new-{ME}-{threading.get_ident()}", key)
    return 200, b""


def serve(connection: socket.socket) -> None:
    try:
        with connection:
            while request := connection.recv(4096):
                method, path = request.split()[:2]
                status, body = answer(method, f"key-{path[1:].decode()}", request.partition(b"\r\n\r\n")[2])
                connection.sendall(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))
    except ConnectionError:
        pass


if os.path.exists(f"log-{ME}"):
    open("rejoined", "w").close()
log = os.open(f"log-{ME}", os.O_WRONLY | os.O_CREAT)
os.write(log, b"started\n")
heartbeats = socket.socket(type=socket.SOCK_DGRAM)
heartbeats.bind(("127.0.0.1", 8000 + ME))
for task in send_heartbeats, receive_heartbeats:
    threading.Thread(target=task, args=(heartbeats,), daemon=True).start()
listener = socket.create_server(("127.0.0.1", 7000 + ME))
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],), daemon=True).start()
