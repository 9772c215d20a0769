"""Speaks the Model Context Protocol to simrun mcp as raw JSON. Usage: raw.py TEST"""

import json
import os
import signal
import subprocess
import sys
from pathlib import Path

SIMRUN = os.environ["SIMRUN"]
HANDSHAKE_VERSIONS = ["2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"]
CURRENT = "2026-07-28"
VERSION_KEY = "io.modelcontextprotocol/protocolVersion"
CAPABILITIES_KEY = "io.modelcontextprotocol/clientCapabilities"
ENDLESS = {"command": ["true"], "seeds": "1-100000000"}
BAD_ARGUMENTS = [
    ("simrun_run", {"seeds": [7]}, '"seeds": expected a string'),
    ("simrun_run", {"comand": ["true"]}, "comand"),
    ("simrun_run", {"command": ["true", 1]}, "array of strings"),
    ("simrun_run", {"command": ["true"], "directory": 1}, "directory"),
    ("simrun_run", {"command": ["true\0x"]}, "NUL"),
    ("simrun_run", {"jobs": 1.5}, "jobs"),
    ("simrun_run", {"check": "yes"}, "true or false"),
    ("simrun_run", {"\u20ac" * 1000: 1}, "no argument"),
    ("simrun_run", {"x" + "\u20ac" * 1000: 1}, "no argument"),
    ("simrun_why", {}, '"run"'),
]


class Server:
    def __init__(self, version=CURRENT, **popen):
        self.process = subprocess.Popen([SIMRUN, "mcp"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, **popen)
        self.last_id = 0
        self.meta = {VERSION_KEY: version, CAPABILITIES_KEY: {}} if version == CURRENT else {}
        if version != CURRENT:
            result = self.ask("initialize", protocolVersion=version, capabilities={})["result"]
            assert result["protocolVersion"] == version, result
            self.write({"jsonrpc": "2.0", "method": "notifications/initialized"})

    def __enter__(self):
        return self

    def __exit__(self, error, *_):
        rest = self.process.communicate()[0]
        assert error or (self.process.returncode == 0 and b'"id"' not in rest), (self.process.returncode, rest)

    def write(self, message):
        self.process.stdin.write(json.dumps(message).encode() + b"\n")
        self.process.stdin.flush()
        return message

    def read(self):
        return json.loads(self.process.stdout.readline())

    def request(self, method, meta=None, **params):
        self.last_id += 1
        if self.meta or meta:
            params["_meta"] = {**self.meta, **(meta or {})}
        return {"jsonrpc": "2.0", "id": self.last_id, "method": method, "params": params}

    def ask(self, method, meta=None, **params):
        request = self.write(self.request(method, meta, **params))
        response = self.read()
        assert response["id"] == request["id"], response
        return response

    def call(self, name, **arguments):
        return self.ask("tools/call", name=name, arguments=arguments)["result"]

    def start(self, arguments, token=None):
        meta = None if token is None else {"progressToken": token}
        return self.write(self.request("tools/call", meta, name="simrun_run", arguments=arguments))["id"]

    def cancel(self, request_id):
        self.write({"jsonrpc": "2.0", "method": "notifications/cancelled", "params": {"requestId": request_id}})


def test_discovery():
    with Server() as s:
        result = s.ask("server/discover")["result"]
        assert result["supportedVersions"] == [CURRENT, *HANDSHAKE_VERSIONS], result
        assert result["capabilities"] == {"tools": {}} and result["instructions"], result
        for r in result, s.ask("tools/list")["result"]:
            assert r["resultType"] == "complete" and r["ttlMs"] > 0 and r["cacheScope"] == "public", r
            assert r["_meta"]["io.modelcontextprotocol/serverInfo"]["name"] == "simrun", r
        assert s.call("simrun_run", command=["true"])["resultType"] == "complete"
        assert s.ask("ping")["error"]["code"] == -32601


def test_bad_versions():
    with Server() as s:
        error = s.ask("tools/list", {VERSION_KEY: "2099-01-01"})["error"]
        assert error["code"] == -32022, error
        assert error["data"] == {"supported": [CURRENT, *HANDSHAKE_VERSIONS], "requested": "2099-01-01"}, error
        assert s.ask("tools/list", {VERSION_KEY: 7})["error"]["code"] == -32602
        assert s.ask("tools/call", {CAPABILITIES_KEY: None}, name="simrun_run")["error"]["code"] == -32602
        s.meta = {}
        assert s.ask("server/discover")["error"]["code"] == -32602
        assert s.ask("initialize", protocolVersion=CURRENT)["result"]["protocolVersion"] == "2025-11-25"


def test_handshake_versions():
    for version in HANDSHAKE_VERSIONS:
        with Server(version) as s:
            assert s.ask("ping")["result"] == {}
            assert set(s.ask("tools/list")["result"]) == {"tools"}
            result = s.call("simrun_run", command=["true"])
            assert set(result) == {"content", "structuredContent", "isError"}, result
            assert result["structuredContent"]["verdict"] == "pass", result


def test_bad_arguments_in_each_version():
    for version in CURRENT, *HANDSHAKE_VERSIONS:
        with Server(version) as s:
            for name, arguments, text in BAD_ARGUMENTS:
                r = s.ask("tools/call", name=name, arguments=arguments)
                if version >= "2025-11-25":
                    assert r["result"]["isError"] and text in r["result"]["content"][0]["text"], r
                else:
                    assert r["error"]["code"] == -32602 and text in r["error"]["message"], r
            assert s.ask("tools/call", name="simrun_fly")["error"]["code"] == -32602
            assert s.ask("tools/call", name="simrun_run", arguments=[])["error"]["code"] == -32602


def test_batches():
    with Server("2025-03-26") as s:
        endless = s.request("tools/call", name="simrun_run", arguments=ENDLESS)
        call, ping = s.request("tools/call", name="simrun_run", arguments={"command": ["true"]}), s.request("ping")
        notification = {"jsonrpc": "2.0", "method": "notifications/initialized"}
        s.write([notification])
        s.write([endless, call, notification, ping, 7])
        s.cancel(endless["id"])
        responses = {r["id"]: r for r in s.read()}
        assert set(responses) == {call["id"], ping["id"], None}, responses
        assert responses[call["id"]]["result"]["structuredContent"]["verdict"] == "pass", responses
    with Server("2025-06-18") as s:
        s.write([s.request("ping")])
        assert s.read()["error"]["code"] == -32600


def test_progress():
    with Server() as s:
        ids = [s.start(ENDLESS, "sweep"), s.start(ENDLESS, 0)]
        seen = {"sweep": [], 0: []}
        while len(seen[0]) < 2 or not seen["sweep"] or seen["sweep"][-1]["progress"] < 2:
            message = s.read()
            assert message["method"] == "notifications/progress" and "id" not in message, message
            seen[message["params"]["progressToken"]].append(message["params"])
        for notes in seen.values():
            values = [n["progress"] for n in notes]
            assert values == sorted(set(values)) and all(n["total"] == 100000000 for n in notes), notes
        assert all(n["progress"] < 1 and "waiting" in n["message"] for n in seen[0]), seen
        last = seen["sweep"][-1]
        assert f"{int(last['progress'])} runs, 0 failed" in last["message"], last
        for request_id in reversed(ids):
            s.cancel(request_id)


def test_cancellation():
    with Server(preexec_fn=lambda: signal.signal(signal.SIGTERM, signal.SIG_IGN)) as s:
        running = s.start(ENDLESS)
        waiting = s.start({"command": ["false"]})
        kept = s.start({"command": ["true"]})
        assert s.ask("tools/list")["result"]["tools"]
        for request_id in str(kept), 999, None, waiting, running, running:
            s.cancel(request_id)
        response = s.read()
        assert response["id"] == kept and response["result"]["structuredContent"]["verdict"] == "pass", response
        assert not Path(".simrun/seed-1").exists(), "the cancelled call has run"
        pid = s.process.pid
        assert not Path(f"/proc/{pid}/task/{pid}/children").read_text()


def test_large_results_are_bounded():
    script = f'for i in $(seq 40); do {SIMRUN} event e$i "{{\\"pad\\":\\"$0\\"}}"; done; exit 1'
    with Server() as s:
        result = s.call("simrun_run", command=["sh", "-c", script, "\u20ac" * 500], seeds="1-2", faults="none")
        r = result["structuredContent"]
        assert len(json.dumps(r, ensure_ascii=False, separators=(",", ":")).encode()) <= 32768
        assert (r["seeds"], r["passed"], r["exit_status"], len(r["first_failures"])) == (2, 0, 1, 2), r
        for i, failure in enumerate(r["first_failures"]):
            assert failure["events"][0]["name"] == "e1" and Path(failure["run_folder"]).is_dir(), failure
            assert {"path": f"first_failures.{i}.events", "omitted": 40 - len(failure["events"])} in r["truncated"], r
        assert "truncated" not in s.call("simrun_run", command=["true"])["structuredContent"]
        for prefix in "", "x", "xx":
            text = prefix + "\u20ac" * 10000 + prefix
            output = s.call("simrun_exec", run="seed-1", exec=f"printf {text}")["structuredContent"]["output"]
            head, gap, tail = output.split("\n")
            assert text.startswith(head) and text.endswith(tail) and len((head + tail).encode()) <= 24000, gap
            assert int(gap.split()[1]) + len((head + tail).encode()) == len(text.encode()), gap


def test_replay_names_files_in_its_directory():
    Path("sub").mkdir()
    with Server() as s:
        s.call("simrun_run", command=["sh", "-c", f"{SIMRUN} op invoke 1 put k v; exit 1"], directory="sub")
        r = s.call("simrun_replay", run="seed-1", directory="sub")["structuredContent"]
        assert Path("sub", r["history_file"]).is_file() and Path("sub", r["run_folder"], "run.json").is_file(), r
        assert s.call("simrun_replay", run="seed-1")["isError"], "the server has changed its directory"


if __name__ == "__main__":
    globals()[sys.argv[1]]()
