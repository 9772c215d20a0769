"""A BTree in ZODB's FileStorage, which another thread packs."""

import os
import signal
import sys
import threading
import time
from typing import Any

import simrun
from BTrees.IOBTree import IOBTree  # type: ignore[import-not-found]
from ZODB import DB  # type: ignore[import-not-found]
from ZODB.blob import Blob  # type: ignore[import-not-found]
from ZODB.FileStorage import FileStorage  # type: ignore[import-not-found]

BLOBS = os.environ["BLOBS"] == "1"
storage = FileStorage(
    "data/db.fs", blob_dir="data/blobs" if BLOBS else None, pack_keep_old=os.environ["KEEP_OLD"] == "1"
)
db = DB(storage, cache_size=int(os.environ["CACHED_OBJECTS"]))
lock = threading.Lock()


def perform(request: dict[str, Any]) -> Any:
    with lock, db.transaction() as connection:
        tree, key = connection.root.kv, request["key"]
        if request["type"] == "write":
            tree[key] = Blob(request["value"].encode()) if BLOBS else request["value"]
        elif request["type"] == "delete":
            tree.pop(key, None)
        elif BLOBS and key in tree:
            with tree[key].open() as file:
                return file.read()
        else:
            return tree.get(key)
    return None


def pack() -> None:
    try:
        db.pack(time.time())
    except Exception as error:
        print(f"pack: {error!r}", file=sys.stderr)


def main() -> None:
    with db.transaction() as connection:
        if "kv" not in connection.root():
            connection.root.kv = IOBTree()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    threading.Thread(target=simrun.listen, args=(7001, perform), daemon=True).start()
    while not signal.sigtimedwait([signal.SIGTERM], int(os.environ["PACK_MS"]) / 1000):
        pack()
    lock.acquire()
    db.close()


main()
