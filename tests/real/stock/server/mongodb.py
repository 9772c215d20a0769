#!/usr/bin/python3
"""Three servers of MongoDB become a replica set; writes that the majority has are read back. It speaks the wire protocol itself."""
# needs: mongod python3
# soak: it is not in Debian
import os
import shutil
import socket
import struct
import subprocess
import tempfile
import time

PORTS = (27011, 27012, 27013)


def encode(doc):
    out = b""
    for name, v in doc.items():
        key = name.encode() + b"\0"
        if isinstance(v, int):
            out += b"\x10" + key + struct.pack("<i", v)
        elif isinstance(v, str):
            out += b"\x02" + key + struct.pack("<i", len(v) + 1) + v.encode() + b"\0"
        elif isinstance(v, list):
            out += b"\x04" + key + encode({str(i): x for i, x in enumerate(v)})
        else:
            out += b"\x03" + key + encode(v)
    return struct.pack("<i", len(out) + 5) + out + b"\0"


def value(kind, b, at):
    """What stands there, and where it ends; of what is not asked for only the length counts."""
    sizes = {1: 8, 7: 12, 8: 1, 9: 8, 10: 0, 16: 4, 17: 8, 18: 8, 19: 16}
    if kind in (3, 4):
        return decode(b, at), at + struct.unpack_from("<i", b, at)[0]
    if kind in (2, 5):
        n = struct.unpack_from("<i", b, at)[0]
        return b[at + 4:at + 3 + n], at + 4 + n + (kind == 5)
    form = {1: "<d", 8: "<?", 16: "<i", 18: "<q"}.get(kind)
    return form and struct.unpack_from(form, b, at)[0], at + sizes[kind]


def decode(b, at):
    doc, end = {}, at + struct.unpack_from("<i", b, at)[0] - 1
    at += 4
    while at < end:
        stop = b.index(0, at + 1)
        doc[b[at + 1:stop].decode()], at = value(b[at], b, stop + 1)
    return doc


def ask(port, db="admin", **command):
    """One command by OP_MSG, on a connection of its own."""
    body = b"\0\0\0\0\0" + encode({**command, "$db": db})
    with socket.create_connection(("127.0.0.1", port), 5) as s:
        s.sendall(struct.pack("<iiii", len(body) + 16, 1, 0, 2013) + body)
        got = b""
        while len(got) < 16 or len(got) < struct.unpack_from("<i", got)[0]:
            more = s.recv(65536)
            if not more:
                raise ConnectionError("the server closed the connection")
            got += more
    return decode(got, 21)


def until(what, **command):
    for _ in range(600):
        try:
            answer = ask(**command)
            if answer.get("ok") == 1 and what(answer):
                return answer
        except OSError:
            pass
        time.sleep(0.1)
    raise SystemExit("no answer to %s" % command)


top = tempfile.mkdtemp()
servers = []
for i, p in enumerate(PORTS):
    home = os.path.join(top, str(i))
    os.mkdir(home)
    servers.append(subprocess.Popen(
        ["mongod", "--replSet", "rs", "--port", str(p), "--dbpath", home, "--bind_ip", "127.0.0.1", "--wiredTigerCacheSizeGB", "0.25"],
        stdout=open(os.path.join(top, "log%d" % i), "wb"), stderr=subprocess.STDOUT, env={**os.environ, "SIMRUN_NODE": "mongo%d" % i}))
for p in PORTS:
    until(lambda a: True, port=p, ping=1)
members = [{"_id": i, "host": "127.0.0.1:%d" % p} for i, p in enumerate(PORTS)]
members[0]["priority"] = 2
until(lambda a: True, port=PORTS[0], replSetInitiate={"_id": "rs", "members": members})
until(lambda a: a["isWritablePrimary"], port=PORTS[0], hello=1)
for n in range(30):
    done = ask(PORTS[0], insert="numbers", documents=[{"_id": n, "square": n * n}], writeConcern={"w": "majority"}, db="test")
    assert done["ok"] == 1 and done["n"] == 1 and "writeErrors" not in done, done
assert ask(PORTS[0], count="numbers", db="test")["n"] == 30
until(lambda a: a["cursor"]["firstBatch"]["0"]["square"] == 841, port=PORTS[0], find="numbers", filter={"_id": 29}, db="test")
for s in servers:
    s.terminate()
for s in servers:
    s.wait()
shutil.rmtree(top)
print("ok")
