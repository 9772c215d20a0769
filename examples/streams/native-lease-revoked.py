#!/usr/bin/python3
"""Without simrun: etcd's leader is stopped and continued, and a lease ends although it has just been renewed.

Each round stops the leader for longer than the lease, and renews the lease at another member. Exits with 0 if a key
then vanishes before the end that a renewal has promised.
"""

import json
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from typing import Any

TTL, STOP, ROUNDS = 3, 4, 40
MEMBERS = (1, 2, 3)
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def call(member: int, path: str, **request: object) -> Any:
    """Returns the response, or an empty one after any error."""
    url = f"http://127.0.0.1:2379{member}/v3/{path}"
    try:
        with WITHOUT_PROXY.open(url, json.dumps(request).encode(), 0.5) as response:
            return json.load(response)
    except (OSError, ValueError):
        return {}


def start(member: int, directory: str) -> "subprocess.Popen[bytes]":
    client, peer = f"http://127.0.0.1:2379{member}", f"http://127.0.0.1:2380{member}"
    cluster = ",".join(f"m{n}=http://127.0.0.1:2380{n}" for n in MEMBERS)
    options = (
        f"--name m{member} --data-dir {directory}/{member} --initial-cluster {cluster} --listen-client-urls {client} "
        f"--advertise-client-urls {client} --listen-peer-urls {peer} --initial-advertise-peer-urls {peer}"
    )
    return subprocess.Popen(["etcd", *options.split()], stderr=subprocess.DEVNULL)


def find_leader() -> int:
    for _ in range(300):
        for member in MEMBERS:
            status = call(member, "maintenance/status")
            if "leader" in status and status["leader"] == status["header"]["member_id"]:
                return member
        time.sleep(0.1)
    sys.exit("there is no leader")


def loses_lease(servers: dict[int, "subprocess.Popen[bytes]"], lease: int) -> bool:
    leader = find_leader()
    other = leader % len(MEMBERS) + 1
    if not (call(other, "lease/grant", ID=lease, TTL=TTL) and call(other, "kv/put", key="a2V5", lease=lease)):
        return False
    servers[leader].send_signal(signal.SIGSTOP)
    stopped, promised = time.monotonic(), 0.0
    while (now := time.monotonic()) < stopped + STOP + 1:
        if now > stopped + STOP:
            servers[leader].send_signal(signal.SIGCONT)
        if "TTL" in call(other, "lease/keepalive", ID=lease).get("result", {}):
            promised = now + TTL
        time.sleep(0.1)
    servers[leader].send_signal(signal.SIGCONT)
    read = call(other, "kv/range", key="a2V5")
    left = promised - time.monotonic()
    if "header" not in read or "kvs" in read or left <= 0:
        return False
    print(f"round {lease}: the key is gone {left:.1f} s before the end of its renewed lease")
    return True


with tempfile.TemporaryDirectory() as data:
    members = {member: start(member, data) for member in MEMBERS}
    try:
        sys.exit(0 if any(loses_lease(members, lease) for lease in range(1, ROUNDS + 1)) else 1)
    finally:
        for server in members.values():
            server.kill()
            server.wait()
