"""Lists in SlateDB, with a directory as its object store."""
# mypy: disable-error-code="import-not-found"

import asyncio
import json
import os
from functools import partial
from typing import Any

import simrun
from slatedb.uniffi import Db, DbBuilder, Error, IsolationLevel, ObjectStore, Settings

SLOTS = int(os.environ["SLOTS"])  # an append moves a list to its next slot, and deletes the old one


async def transact(db: Db, steps: list[Any]) -> None:
    txn = await db.begin(IsolationLevel.SERIALIZABLE_SNAPSHOT)
    for step in steps:
        keys = [f"{step[1]}-{slot}".encode() for slot in range(SLOTS)]
        values = [value for key in keys if (value := await txn.get(key))]
        simrun.assert_(len(values) <= 1, "a deleted key has a value")
        elements = json.loads(values[0]) if values else []
        if step[0] == "r":
            step[2] = elements
            continue
        await txn.delete(keys[len(elements) % SLOTS])
        elements.append(step[2])
        await txn.put(keys[len(elements) % SLOTS], json.dumps(elements).encode() + b" " * int(os.environ["PADDING"]))
    written = await txn.commit()
    await (written.await_durable() if written else db.flush())  # reads see writes that are not yet durable


def perform(db: Db, loop: asyncio.AbstractEventLoop, request: dict[str, Any]) -> object:
    try:
        asyncio.run_coroutine_threadsafe(transact(db, request["txn"]), loop).result()
    except Error.Transaction as conflict:
        raise simrun.Refused from conflict
    return request["txn"]


async def main() -> None:
    settings = Settings.default()
    settings.set("l0_sst_size_bytes", os.environ["L0_BYTES"])
    settings.set("compactor_options.worker.max_sst_size", os.environ["SST_BYTES"])
    settings.set("compactor_options.enable_trivial_move", os.environ["TRIVIAL_MOVE"])
    for name in ("poll_interval", "worker.compactions_poll_interval", "commit_compacted_interval"):
        settings.set(f"compactor_options.{name}", '"500ms"')
    for kind in ("manifest", "wal", "compacted", "compactions"):
        for name in ("interval", "min_age"):
            settings.set(f"garbage_collector_options.{kind}_options.{name}", json.dumps(os.environ["GC"]))
    builder = DbBuilder(f"{os.getcwd()}/data", ObjectStore.resolve("file:///"))
    builder.with_settings(settings)
    await asyncio.to_thread(simrun.listen, 7001, partial(perform, await builder.build(), asyncio.get_running_loop()))


asyncio.run(main())
