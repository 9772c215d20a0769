"""A store for the workloads kv, list-append, log and queue, which appends each change to a segment and syncs it.

SEGMENT is the size of a segment, and BUG one of these:
  forgets   a restart reads only the newest segment
  raises    the store ends with an exception when its first segment is full
  exits     it exits with status 1 then
  refuses   it accepts no write once its first segment is full
  hangs     it answers nothing from then on
  sleeps    it answers nothing after an hour
  expires   it forgets all keys after an hour
  reverts   after an hour, each key has its first value again
  drops     after an hour, it forgets the keys with even numbers
  trims     after an hour, it forgets the older half of each list
  reverses  after an hour, it reverses each list
  merges    after an hour, it moves its full segments away, and a restart then misses them
  unsynced  it writes no change to its segment
  cuts      it keeps only the first 30 kB of a value or a payload
  overflows it ends with an exception at a value of more than 200 kB
  chokes    it answers nothing once it has rejected a request
  truncates its segment gets only the first 30 kB of a value
  selects   it uses select(), which cannot take a descriptor above 1023

It rejects a request of more than LIMIT bytes, and closes each connection beyond CLIENTS. With IGNORE set, it ignores
payloads. It cannot return a value of more than READ_LIMIT bytes.
"""

import json
import os
import selectors
import socket
import sys
import time

BUG = os.environ.get("BUG", "")
SEGMENT = int(os.environ.get("SEGMENT", "4194304"))
LIMIT = int(os.environ.get("LIMIT", "9000000"))
READ_LIMIT = int(os.environ.get("READ_LIMIT", "9000000"))
CLIENTS = int(os.environ.get("CLIENTS", "9000"))
HOUR = 3600


class Store:
    def __init__(self) -> None:
        os.makedirs("data", exist_ok=True)
        numbers = sorted(int(name) for name in os.listdir("data") if name.isdigit()) or [0]
        self.number, self.size, self.is_stuck = numbers[-1], 0, False
        self.values: dict[str, str | None] = {}
        self.first_values: dict[str, str | None] = {}
        self.lists: dict[str, list[int | str]] = {}
        for number in numbers[-1:] if BUG == "forgets" else numbers:
            self.file = open(f"data/{number}", "ab+", 0)  # noqa: SIM115
            self.file.seek(0)
            text = self.file.read()
            self.size = self.file.truncate(text.rfind(b"\n") + 1)
            for line in text[: self.size].splitlines():
                self.apply(json.loads(line))

    def apply(self, change: list) -> None:
        for function, key, value in change:
            if function == "append":
                self.lists.setdefault(str(key), []).append(value)
            elif function == "pop":
                del self.lists[key][0]
            elif function == "w":
                self.values[str(key)] = value
                self.first_values.setdefault(str(key), value)

    def start_segment(self) -> None:
        self.number, self.size = self.number + 1, 0
        self.file = open(f"data/{self.number}", "ab", 0)  # noqa: SIM115

    def save(self, change: list) -> None:
        if self.size > SEGMENT:
            if BUG == "raises":
                raise OverflowError("the segment is full")
            if BUG == "exits":
                sys.exit("fatal: cannot rotate")
            if BUG == "hangs":
                time.sleep(1000 * HOUR)
            self.start_segment()
        if BUG == "truncates":
            change = [[f, key, value[:30000] if isinstance(value, str) else value] for f, key, value in change]
        if BUG != "unsynced":
            self.size += self.file.write(json.dumps(change).encode() + b"\n")
        os.fsync(self.file.fileno())

    def transact(self, steps: list) -> list:
        self.save(steps)
        results = []
        for step in steps:
            self.apply([step])
            results.append(["r", step[1], list(self.lists.get(str(step[1]), []))] if step[0] == "r" else step)
        return results

    def perform(self, request: dict) -> dict:
        kind, key = request["type"], str(request.get("key"))
        if self.is_stuck:
            time.sleep(1000 * HOUR)
        text = request.get("value") if "IGNORE" in os.environ else request.get("payload", request.get("value"))
        if isinstance(text, str) and len(text) > LIMIT:
            self.is_stuck = BUG == "chokes"
            return {"type": "error", "code": 14, "text": "too large"}
        if isinstance(text, str) and BUG == "cuts":
            text = text[:30000]
        if isinstance(text, str) and BUG == "overflows" and len(text) > 200000:
            raise OverflowError("the value is too large")
        if kind == "enqueue":
            self.transact([["append", key, text]])
            return {}
        if kind == "dequeue":
            head = self.lists.get(key, [])[:1]
            self.transact([["pop", key, None] for _ in head])
            return {"value": head[0] if head else None}
        if kind == "read" and len(str(self.values.get(key))) > READ_LIMIT:
            return {"type": "error", "code": 14, "text": "too large to return"}
        if kind == "read":
            return {"value": self.values.get(key)}
        if kind == "poll":
            ((key, first),) = request["offsets"].items()
            return {"msgs": {key: list(enumerate(self.lists.get(key, [])))[first : first + 50]}}
        if kind == "txn":
            return {"txn": self.transact(request["txn"])}
        if kind == "send":
            self.transact([["append", key, text or request["msg"]]])
            return {"offset": len(self.lists[key]) - 1}
        if kind not in ("write", "delete"):
            return {"type": "error", "code": 10}
        if BUG == "refuses" and self.size > SEGMENT:
            return {"type": "error", "code": 14, "text": "quota exceeded"}
        self.transact([["w", key, text]])
        return {}

    def end_hour(self) -> None:
        if BUG == "expires":
            self.values.clear()
        elif BUG == "sleeps":
            time.sleep(1000 * HOUR)
        elif BUG == "reverts":
            self.values.update(self.first_values)
        elif BUG == "drops":
            self.values = {key: value for key, value in self.values.items() if int(key) % 2}
        elif BUG == "trims":
            self.lists = {key: items[len(items) // 2 :] for key, items in self.lists.items()}
        elif BUG == "reverses":
            self.lists = {key: items[::-1] for key, items in self.lists.items()}
        elif BUG == "merges":
            for number in range(self.number):
                os.rename(f"data/{number}", f"data/merged-{number}")


def serve() -> None:
    store, hour_ends = Store(), time.monotonic() + HOUR
    ready = selectors.SelectSelector() if BUG == "selects" else selectors.DefaultSelector()
    listener = socket.create_server(("127.0.0.1", 7001))
    ready.register(listener, selectors.EVENT_READ)
    while True:
        if time.monotonic() >= hour_ends:
            store.end_hour()
            hour_ends += 1000 * HOUR
        for key, _ in ready.select(min(hour_ends - time.monotonic(), HOUR)):
            if key.fileobj is listener and len(ready.get_map()) > CLIENTS:
                listener.accept()[0].close()
                continue
            if key.fileobj is listener:
                ready.register(listener.accept()[0], selectors.EVENT_READ, bytearray())
                continue
            try:
                key.data.extend(part := key.fileobj.recv(1 << 18))
                if part.endswith(b"\n"):
                    request = json.loads(key.data)
                    answer = {"type": request["type"] + "_ok"} | store.perform(request)
                    key.fileobj.sendall(json.dumps(answer).encode() + b"\n")
                    key.data.clear()
            except ConnectionError:
                part = b""
            if not part:
                ready.unregister(key.fileobj).fileobj.close()


def ask(request: dict) -> dict:
    """Sends the request until the store answers it."""
    while True:
        try:
            with socket.create_connection(("127.0.0.1", 7001)) as server:
                server.sendall(json.dumps(request).encode() + b"\n")
                return json.loads(server.makefile().readline())
        except (OSError, ValueError):
            time.sleep(0.05)


def relay() -> None:
    """A client program that exits at a timeout of its own, which is shorter than the workload's."""
    server = socket.create_connection(("127.0.0.1", 7001), 1.5).makefile("rwb")
    for line in sys.stdin.buffer:
        server.write(line)
        server.flush()
        os.write(1, server.readline())


def fill() -> None:
    """The set-up of a test with its own client."""
    ask({"type": "write", "key": "first", "value": "kept"})
    for number in range(int(os.environ.get("SIMRUN_FILL", "0"))):
        ask({"type": "write", "key": number, "value": "x" * 100})


def check() -> None:
    for _ in range(10):
        time.sleep(0.1)
        ask({"type": "write", "key": "last", "value": "x"})
        if ask({"type": "read", "key": "first"})["value"] != "kept":
            sys.exit("the first key is lost")


def strip() -> None:
    """A client program that ignores payloads."""
    for line in sys.stdin:
        print(
            json.dumps(ask({name: value for name, value in json.loads(line).items() if name != "payload"})), flush=True
        )


{"serve": serve, "relay": relay, "strip": strip, "fill": fill, "check": check}[sys.argv[1]]()
