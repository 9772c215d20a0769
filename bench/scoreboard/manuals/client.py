"""The clients of this folder's scripts. Server N has the port 7000 + N. A timeout never fails a test."""

import os
import socket
import sys
import time

SAFE = os.environ.get("SAFE") == "1"
LEASE_SECONDS = 5
STALE_SECONDS = 1


def exchange(server: int, request: str, timeout: float) -> str:
    """Returns all that the server sends until it closes the connection, or nothing after an error."""
    reply = b""
    try:
        with socket.socket() as connection:
            connection.settimeout(timeout)
            connection.connect(("127.0.0.1", 7000 + server))
            connection.sendall(request.encode())
            while part := connection.recv(65536):
                reply += part
    except OSError:
        return ""
    return reply.decode()


def redis(server: int, *commands: str) -> list[str]:
    lines = exchange(server, "\r\n".join([*commands, "QUIT", ""]), 1).splitlines()
    return lines[: len(commands)]


def post(server: int, path: str, body: str = "", timeout: float = 0.5) -> str:
    """Returns the body of a successful reply."""
    request = f"POST {path} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    head, _, text = exchange(server, request, timeout).partition("\r\n\r\n")
    return text if " 200 OK" in head else ""


def end_setup() -> None:
    if os.system("simrun setup-complete"):
        sys.exit("cannot end the set-up")


def lease() -> None:
    while redis(1, "PING") != ["+PONG"]:
        time.sleep(0.1)
    end_setup()
    for n in range(12):
        start = time.monotonic()
        granted = redis(1, f"SET lock{n} a NX" + ("" if SAFE else f" EX {LEASE_SECONDS}")) == ["+OK"]
        time.sleep(0.3)
        if granted and redis(1, f"SET lock{n} b NX") == ["+OK"] and time.monotonic() - start < LEASE_SECONDS - 1:
            sys.exit("a lease ended early")


def replicate() -> None:
    while redis(1, "SET ready 1", "WAIT 1 500") != ["+OK", ":1"]:
        time.sleep(0.1)
    end_setup()
    keys = []
    for n in range(12):
        if redis(1, f"SET key{n} 1", "WAIT 1 500") == ["+OK", ":1"]:
            keys.append(f"key{n}")
        time.sleep(0.25)
    time.sleep(2)
    if any(all(redis(server, f"EXISTS {key}") == [":0"] for server in (1, 2)) for key in keys):
        sys.exit("both servers have lost a replicated write")


def order() -> None:
    while not all(post(server, "/ready") for server in (1, 2, 3)):
        time.sleep(0.1)
    end_setup()
    for n in range(12):
        post(3, f"/order/{n}/pay", timeout=5)
        time.sleep(0.25)
    for server in (1, 2):  # lets a late server catch up
        post(server, "/ready", timeout=30)
    time.sleep(0.1)
    with open("app1.log", "rb") as first, open("app2.log", "rb") as second:
        if any(line.startswith(b"/order") and line.endswith(b"pay\n") for line in set(first) & set(second)):
            sys.exit("a POST was executed twice")


def read() -> None:
    """Keys have four letters or digits, which makes them valid base64."""
    while not all(post(server, "/v3/kv/put", '{"key": "init"}') for server in (1, 2, 3)):
        time.sleep(0.2)
    end_setup()
    written: dict[str, float] = {}
    for n in range(12):
        server, key = n % 3 + 1, f"k{n:03}"
        if post(server, "/v3/kv/put", f'{{"key": "{key}"}}'):
            written[key] = time.monotonic()
        if old := [key for key, at in written.items() if time.monotonic() - at > STALE_SECONDS]:
            reply = post(server, "/v3/kv/range", f'{{"key": "{old[-1]}", "serializable": {str(not SAFE).lower()}}}')
            if reply.rstrip().endswith("}}") and '"kvs"' not in reply:
                sys.exit("a read lacks an old write")
        time.sleep(0.3)


{"lease": lease, "replicate": replicate, "order": order, "read": read}[sys.argv[1]]()
