"""Usage: hostile.py GOOD.tar DIR VICTIM.  Writes damaged and hostile variants of an archive into DIR.

Prints each file's name and a pattern that simrun's refusal must match. VICTIM is a directory that must stay empty.
"""

import ctypes
import io
import json
import sys
import tarfile

good, out, victim = sys.argv[1:]
xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_64bits
xxh3.restype = ctypes.c_uint64
xxh3.argtypes = [ctypes.c_char_p, ctypes.c_size_t]

with tarfile.open(good) as tar:
    members = {m.name: tar.extractfile(m).read() for m in tar}
content = next(name for name in members if name.endswith("crash.sh"))


def special(name, kind, link=""):
    info = tarfile.TarInfo(name)
    info.type, info.linkname = kind, link
    return info


def write(name, pattern, files, extra=()):
    with tarfile.open(f"{out}/{name}", "w", format=tarfile.GNU_FORMAT) as tar:
        for item in [*files.items(), *extra]:
            if isinstance(item, tarfile.TarInfo):
                tar.addfile(item)
            else:
                info = tarfile.TarInfo(item[0])
                info.size = len(item[1])
                tar.addfile(info, io.BytesIO(item[1]))
    print(name, pattern)


def announced(name, data):
    """The members with run/NAME replaced or added, and a matching entry in pack.json."""
    index = json.loads(members["pack.json"])
    index["run"] = [f for f in index["run"] if f["name"] != name]
    index["run"].append({"name": name, "size": len(data), "xxh3": f"{xxh3(data, len(data)):016x}"})
    return {**members, "pack.json": json.dumps(index).encode(), f"run/{name}": data}


def with_inputs(*entries):
    inputs = json.loads(members["run/inputs.json"])
    inputs["files"] += [{"type": "file", "use": "stat", "mode": "0644", "size": 1, **e} for e in entries]
    return announced("inputs.json", json.dumps(inputs).encode())


write("absolute", "unexpected member", members, [(f"{victim}/x", b"x")])
write("dot-dot", "unexpected member", members, [(f"run/../../../../../../..{victim}/x", b"x")])
write("announced-dot-dot", "invalid entry", announced(f"../../../../../../..{victim}/x", b"x"))
write("announced-absolute", "invalid entry", announced(f"{victim}/x", b"x"))
write("symlink", "not a regular file", members, [special("run/l", tarfile.SYMTYPE, victim), ("run/l/x", b"x")])
write("hard-link", "not a regular file", members, [special("run/l", tarfile.LNKTYPE, "/etc/passwd")])
write("device", "not a regular file", members, [special("run/null", tarfile.CHRTYPE)])
write("fifo", "not a regular file", members, [special("run/fifo", tarfile.FIFOTYPE)])
write("twice", "unexpected member", members, [(content, members[content])])
write("digest", "wrong digest", {**members, content: members[content].upper()})
write("size", "wrong size", {**members, content: members[content] * 2})
write("run-digest", "wrong digest", {**members, "run/run.json": members["run/run.json"].upper()})
write("missing", "is missing", {k: v for k, v in members.items() if k != content})
write("no-index", "pack.json", {k: v for k, v in members.items() if k != "pack.json"})
write("later-format", "later simrun", {**members, "pack.json": b'{"format": 2}'})
write("bomb", "expands to more", with_inputs({"path": "/bomb", "use": "read", "xxh3": "0", "size": 1 << 40}))
write("simrun-bomb", "expands to more", with_inputs(*({"path": f"/s{i}", "simrun": True} for i in range(1000))))
run = json.loads(members["run/run.json"])
run["config"]["scenario"] = {"checker": {"model": "/proc/self/fd/5"}}
write("model", "SIMRUN_TRUST_MODEL", announced("run.json", json.dumps(run).encode()))
write("input-dot-dot", "normalised", with_inputs({"path": f"/..{victim}/x"}))
write("input-in-proc", "outside /proc", with_inputs({"path": "/proc"}))
write("input-twice", "twice", with_inputs({"path": "/usr"}))
write(
    "input-through-link",
    "not a recorded directory",
    with_inputs({"path": "/l", "type": "link", "target": victim}, {"path": "/l/x"}),
)
write("input-escape", r"\\x1b", with_inputs({"path": "\x1b[2J"}))
