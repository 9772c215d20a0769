"""Puts control characters, CI commands and markup into each place of a history. Prints where they come out raw."""

import json
import os
import re
import subprocess
import tempfile

TEXTS = [
    "q\x1b[2J\x07\r\x7f\x9b\u202e\u2028",
    "q\n::error::x",
    "q\nok     forged",
    "q##[error]x",
    "q</script><img src=x><!--",
]
RAW = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\u202e\u2028]|^ *::|^ok +forged|##\\[", re.MULTILINE)


def histories(x):
    """Yields the model, the exit status and the operations as (f, key, value, output)."""
    yield "kv", 0, [("put", x, x, None), ("get", x, None, x)]
    yield "kv", 1, [("put", x, x, None), ("get", x, None, x + "?")]
    yield "kv", 125, [(x, x, x, None)]
    yield "kv", 125, [("put", x, {x: [x]}, None)]
    yield "queue", 1, [("enqueue", x, x, None), ("dequeue", x, None, x), ("dequeue", x, None, x)]
    yield "set", 1, [("add", x, x, None), ("read", x, None, [])]
    yield "owner-mutex", 1, [("acquire", x, x, None), ("acquire", x, x + "?", None)]
    yield "ids", 1, [("generate", x, None, x), ("generate", x, None, x)]
    yield "log", 1, [("send", x, x, 0), ("poll", x, None, [[0, x + "?"]])]
    yield "bank", 1, [("read", None, None, {x: 1}), ("read", None, None, {x: 2})]
    yield "multi-register", 1, [("txn", None, [["read", x, None]], [["read", x, x]])]
    yield "list-append", 1, [("txn", None, None, [["r", x, [x]]])]
    yield "list-append", 125, [("txn", None, None, [[x, x, x]])]
    fork = [[["w", x, 0], ["w", "b", x]], [["w", x, 1]], [["w", "b", 1]]]
    fork += [[["r", x, 1], ["r", "b", x]], [["r", x, 0], ["r", "b", 1]]]
    yield "rw-register", 1, [("txn", None, None, t) for t in fork]


def check(what, status, arguments):
    for output in [], ["-q"], ["-json", "-"], ["-timeline", "-"]:
        command = [os.environ["SIMRUN"], "check", *output, *arguments]
        done = subprocess.run(command, capture_output=True, check=False)
        out, err = done.stdout.decode(), done.stderr.decode()
        if done.returncode != status:
            print(f"{what} {output}: exit {done.returncode}, expected {status}: {err!r}")
        raw = RAW.search(out) or RAW.search(err)
        if raw or ("-timeline" in output and "<img" in out):
            print(f"{what} {output}: raw {raw.group() if raw else 'markup'!r}")
        if "-json" in output and out:
            json.loads(out)


def main(directory):
    for x in TEXTS:
        path = os.path.join(directory, x.replace("/", ""))
        for model, status, ops in histories(x):
            with open(path, "w", encoding="utf-8") as file:
                for i, (f, key, value, output) in enumerate(ops):
                    op = {"process": x + str(i), "f": f, "key": key, "value": value, "output": output}
                    print(json.dumps({**op, "start": 2 * i, "end": 2 * i + 1}), file=file)
            check(f"{model} {x!r}", status, ["-model", model, path])
        with open(path, "w", encoding="utf-8") as file:
            file.write(x)
        check(f"malformed {x!r}", 125, [path])
        with open(path, "w", encoding="utf-8") as file:
            file.write("")
        check(f"empty {x!r}", 2, [path])
    with open(path, "w", encoding="utf-8") as file:
        for kind in "invoke", "ok":
            print(f"{{:type :{kind} :process :p\x1b\x9b :f :txn :value [[:r :k\x1b\x9b :v\x1b\x9b]]}}", file=file)
    check("EDN keywords", 1, ["-model", "rw-register", path])


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as tmp:
        main(tmp)
