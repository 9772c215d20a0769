"""Drives simrun mcp with the official Python client. Usage: official.py TEST auto|legacy"""

import os
import sys
from pathlib import Path

import anyio
from mcp import Client, MCPError, StdioServerParameters

VERSIONS = {"auto": "2026-07-28", "legacy": "2025-11-25"}

# The node cannot start a second time, unless mkdir gets -p.
SCRIPT = """SIMRUN_NODE=db sh -c 'mkdir %s lock || echo >stuck; exec sleep 1000' &
sleep 60
[ ! -e stuck ]
"""


async def test_from_a_hunt_to_a_fix(client):
    async def call(name, **arguments):
        result = await client.call_tool(name, arguments)
        assert not result.is_error, result
        return result.structured_content

    names = {tool.name for tool in (await client.list_tools()).tools}
    assert {"simrun_run", "simrun_hunt", "simrun_why", "simrun_retest"} <= names, names
    Path("test.sh").write_text(SCRIPT % "")
    hunt = await call("simrun_hunt", command=["sh", "test.sh"], runs=100, seed=2, faults="crash", until_fail=True)
    (find,) = hunt["failures"]
    why = await call("simrun_why", run=find["run_folder"], samples=2, moments=8)
    assert why["determinism_hash"] == find["determinism_hash"] and why["inevitable"], why
    before = await call("simrun_retest", targets=[find["run_folder"]], runs=4)
    assert before["exit_status"] == 1 and before["failures"][0]["same_failure"], before
    Path("test.sh").write_text(SCRIPT % "-p")
    after = await call("simrun_retest", targets=[find["run_folder"]], runs=4)
    assert (after["exit_status"], after["passed"]) == (0, 4), after


async def test_errors_progress_and_cancellation(client):
    result = await client.call_tool("simrun_run", {"command": ["true"], "seeds": [7]})
    assert result.is_error and "seeds" in result.content[0].text, result
    try:
        await client.call_tool("simrun_fly", {})
    except MCPError as error:
        assert error.code == -32602, error
    else:
        raise AssertionError("an unknown tool was accepted")

    running, waiting = anyio.Event(), anyio.Event()

    async def on_sweep(progress, total, message):
        if progress >= 1 and total == 100000000:
            running.set()

    async def on_wait(progress, total, message):
        if "waiting" in message:
            waiting.set()

    async def run(arguments, callback):
        result = await client.call_tool("simrun_run", arguments, progress_callback=callback)
        raise AssertionError(f"a cancelled call has returned: {result}")

    async with anyio.create_task_group() as outer:
        outer.start_soon(run, {"command": ["true"], "seeds": "1-100000000"}, on_sweep)
        await running.wait()
        async with anyio.create_task_group() as inner:
            inner.start_soon(run, {"command": ["false"]}, on_wait)
            await waiting.wait()
            inner.cancel_scope.cancel()
        outer.cancel_scope.cancel()
    result = await client.call_tool("simrun_run", {"command": ["true"]})
    assert result.structured_content["verdict"] == "pass", result
    assert not Path(".simrun/seed-1").exists(), "the cancelled call has run"


async def main(test, mode):
    server = StdioServerParameters(command=os.environ["SIMRUN"], args=["mcp"], env=dict(os.environ))
    async with Client(server, mode=mode) as client:
        assert client.protocol_version == VERSIONS[mode], client.protocol_version
        assert client.server_info.name == "simrun" and "simrun_hunt" in client.instructions
        await globals()[test](client)


if __name__ == "__main__":
    anyio.run(main, *sys.argv[1:])
