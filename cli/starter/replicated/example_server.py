"""A replicated store that stands in for yours, so that cluster.sh passes before you edit it.

Each key is a quorum register: a request asks a majority for the newest version, and then stores its result on
a majority. To see what a find looks like, remove the call of os.fsync() in store(), and hunt.
"""

import json
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor, as_completed
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

Version = tuple[int, str]  # a counter and the value; the greater pair is newer
EMPTY: Version = (0, "")

options = dict(zip(sys.argv[1::2], sys.argv[2::2], strict=True))
directory, peers = options["-dir"], options["-peers"].split(",")
lock = threading.Lock()


def sync_directory(path: str) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def store(key: str, offered: Version) -> Version:
    """Keeps the offered version if it is newer than the stored one. Returns the newer of the two."""
    path = os.path.join(directory, key.encode().hex())
    with lock:
        try:
            with open(path) as file:
                counter, value = json.load(file)
        except FileNotFoundError:
            counter, value = EMPTY
        if offered <= (counter, value):
            return counter, value
        with open(path + ".new", "w") as file:
            json.dump(offered, file)
            file.flush()
            os.fsync(file.fileno())
        os.rename(path + ".new", path)
        sync_directory(directory)
        return offered


def offer(peer: str, key: str, version: Version) -> Version | None:
    """Calls store() in one peer. Returns None if the peer does not answer, or fails."""
    connection = HTTPConnection(peer, timeout=0.5)
    try:
        connection.request("POST", key, json.dumps(version))
        counter, value = json.load(connection.getresponse())
    except (OSError, HTTPException, ValueError):
        return None
    finally:
        connection.close()
    return counter, value


def offer_to_majority(key: str, version: Version) -> Version:
    """Offers a version to all peers, and returns the newest version in the answers of the first majority."""
    pool = ThreadPoolExecutor(len(peers))
    calls = [pool.submit(offer, peer, key, version) for peer in peers]
    pool.shutdown(wait=False)
    answers = []
    for call in as_completed(calls):
        if answer := call.result():
            answers.append(answer)
        if len(answers) > len(peers) // 2:
            return max(answers)
    raise ConnectionError("no majority has answered")


class Handler(BaseHTTPRequestHandler):
    def perform(self, body: str) -> str:
        if self.command == "POST":
            counter, value = json.loads(body)
            return json.dumps(store(self.path, (counter, value)))
        counter, value = offer_to_majority(self.path, EMPTY)
        if self.command == "PUT":
            counter, value = counter + 1, body
        offer_to_majority(self.path, (counter, value))
        return value

    def answer(self) -> None:
        length = int(self.headers.get("Content-Length", 0))
        body = self.rfile.read(length)
        if len(body) < length:  # the client has gone away in the middle of its request
            return
        try:
            text = self.perform(body.decode())
            status = 200 if text else 404
        except OSError as error:
            status, text = 503, str(error)
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(text.encode())))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_PUT = do_POST = answer


# After a crash, the page cache can hold names that are not yet durable. Sync them before any answer depends on them.
os.makedirs(directory, exist_ok=True)
sync_directory(directory)
sync_directory(os.path.join(directory, ".."))
ThreadingHTTPServer(("127.0.0.1", int(options["-port"])), Handler).serve_forever()
