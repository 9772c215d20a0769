"""server.py N: member N of three. Every transaction on its lists goes through the log, also a read."""
# mypy: disable-error-code="import-not-found, misc"
# mypy: allow-untyped-decorators

import sys
from typing import Any

import simrun
from pysyncobj import SyncObj, SyncObjConf, replicated_sync


class Lists(SyncObj):
    def __init__(self, n: str) -> None:
        conf = SyncObjConf(
            journalFile=f"data/journal{n}",
            fullDumpFile=f"data/dump{n}",
            logCompactionMinEntries=20,
            connectionRetryTime=1,
        )
        super().__init__(f"127.0.0.1:800{n}", [f"127.0.0.1:800{m}" for m in "123" if m != n], conf)
        self.lists: dict[int, list[int]] = {}

    @replicated_sync(timeout=2)
    def txn(self, steps: list[Any]) -> list[Any]:
        for step in steps:
            if step[0] == "append":
                self.lists.setdefault(step[1], []).append(step[2])
            else:
                step[2] = list(self.lists.get(step[1], []))
        return steps


lists = Lists(sys.argv[1])
simrun.listen(7000 + int(sys.argv[1]), lambda request: lists.txn(request["txn"]))
