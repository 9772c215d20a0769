"""worker.py db|NAME: a server that answers every byte, or a worker that asks it once a second and logs its troubles."""

import itertools
import os
import socket
import sys
import time

ADDRESS = ("127.0.0.1", 7000)


def serve():
    with open("starts", "a") as starts:
        print(file=starts)
    listener = socket.create_server(ADDRESS)
    while True:
        with listener.accept()[0] as client:
            client.sendall(client.recv(1))


def work(name):
    failures = 0
    for second in itertools.count():
        time.sleep(1)
        if second == 9 and name == "api" and "POOR" in os.environ:
            print("ERROR insufficient funds", flush=True)  # as in every run
        try:
            with socket.create_connection(ADDRESS) as db:
                db.sendall(b"x")
                db.recv(1)
        except OSError:
            failures += 1
            if failures == 1:
                print(f"WARN {name}: connection refused", flush=True)
            if failures > 2 and name == "ledger":
                print(f"ERROR dead-lettering message {failures}", flush=True)


if sys.argv[1] == "db":
    serve()
work(sys.argv[1])
