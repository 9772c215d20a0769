"""server.py N: member N of three. Every transaction on its lists goes through the log, also a read."""
# mypy: disable-error-code="import-not-found, misc"
# mypy: allow-untyped-decorators

import json
import os
import socketserver
import sys
from typing import Any

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated_sync

PADDING = os.urandom(int(os.environ["PADDING"]))  # messages are compressed


class Lists(SyncObj):
    def __init__(self, n: str) -> None:
        conf = SyncObjConf(
            journalFile=f"data/journal{n}",
            fullDumpFile=f"data/dump{n}",
            logCompactionMinEntries=int(os.environ["COMPACT_ENTRIES"]),
            logCompactionBatchSize=int(os.environ["BATCH_BYTES"]),
            appendEntriesBatchSizeBytes=int(os.environ["BATCH_BYTES"]),
            appendEntriesUseBatch=os.environ["BATCHES"] == "1",
            useFork=os.environ["FORK"] == "1",
            connectionRetryTime=1,
            onStateChanged=lambda _, state: print("now", ("follower", "candidate", "leader")[state], flush=True),
        )
        super().__init__(f"127.0.0.1:800{n}", [f"127.0.0.1:800{m}" for m in "123" if m != n], conf)
        self.lists: dict[int, list[int]] = {}

    @replicated_sync(timeout=2)
    def txn(self, steps: list[Any], padding: bytes) -> list[Any]:
        for step in steps:
            if step[0] == "append":
                self.lists.setdefault(step[1], []).append(step[2])
            else:
                step[2] = list(self.lists.get(step[1], []))
        return steps


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            try:
                reply = {"type": "txn_ok", "txn": lists.txn(json.loads(line)["txn"], PADDING)}
            except SyncObjException as error:
                reply = {"type": "error", "text": str(error.errorCode)}
            self.wfile.write(json.dumps(reply).encode() + b"\n")


lists = Lists(sys.argv[1])
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("127.0.0.1", 7000 + int(sys.argv[1])), Handler).serve_forever()
