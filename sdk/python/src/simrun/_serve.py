"""Makes a function answer the requests of `simrun workload`, as its client program or on a port."""

import json
import os
import sys
import time
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, NoReturn

from . import _wire
from ._control import active

if TYPE_CHECKING:
    import socket

# Maelstrom's error codes.
NOT_SUPPORTED = 10
NOT_LEADER = 11
CRASH = 13
ABORT = 14
PRECONDITION_FAILED = 22

RENEW_STATUS = 113
ACCEPT_PAUSE = 0.01

RESULT_MEMBERS = {
    "read": "value",
    "dequeue": "value",
    "txn": "txn",
    "generate": "id",
    "send": "offset",
    "poll": "msgs",
    "list_committed_offsets": "offsets",
    "put": "revision",
    "delete": "revision",
    "watch": "events",
    "acquire": "token",
}
FIRST_MEMBERS = {"poll": "first_offsets", "watch": "first_revision"}

# A store's own checks and the language's raise these. They show a bug, and not a failed operation.
DEFECTS = (AssertionError, TypeError, AttributeError, NameError, IndexError, ZeroDivisionError, RecursionError)


class Refused(Exception):
    """Raise it from the function of serve() or listen() if the operation certainly had no effect."""


class NotLeader(Refused):
    """A refusal after which the client for tcp:// tries the next target."""


class Trimmed:
    """The result of a poll or watch in a store that drops old data, with the first position that it still has.

    For a poll, `first` maps the key to an offset. For a watch, it is a revision.
    """

    def __init__(self, result: object, first: object) -> None:
        self.result = result
        self.first = first


def _error(code: int, text: str) -> dict[str, object]:
    return {"type": "error", "code": code, "text": text}


def _answer(
    perform: Callable[[str, dict[str, Any]], object], target: str, request: dict[str, Any]
) -> dict[str, object]:
    kind = request["type"]
    try:
        result = perform(target, request)
    except Refused as refusal:
        return _error(NOT_LEADER if isinstance(refusal, NotLeader) else ABORT, str(refusal))
    except NotImplementedError:
        return _error(NOT_SUPPORTED, f"{kind} is not implemented")
    except Exception as problem:
        return _error(CRASH, f"{type(problem).__name__}: {problem}")
    if kind in ("cas", "transfer", "renew") and result is not None and not result:
        return _error(PRECONDITION_FAILED, f"the {kind} had no effect")
    if kind == "acquire" and isinstance(result, bool):
        return {"type": "acquire_ok"} if result else _error(PRECONDITION_FAILED, "the lock is not this owner's")
    if isinstance(result, Trimmed) and kind in FIRST_MEMBERS:
        return {"type": f"{kind}_ok", RESULT_MEMBERS[kind]: result.result, FIRST_MEMBERS[kind]: result.first}
    if kind in RESULT_MEMBERS:
        return {"type": f"{kind}_ok", RESULT_MEMBERS[kind]: result}
    return {"type": f"{kind}_ok"}


def _plain(value: object) -> object:
    """What database drivers return, as JSON can hold it."""
    if isinstance(value, bytes | bytearray | memoryview):
        return bytes(value).decode(errors="replace")
    return list(value) if isinstance(value, set | frozenset) else str(value)


def _can_fork() -> bool:
    """A copy would lack the other threads, and would share the connections with the copies before it."""
    try:
        with os.scandir("/proc/self/fd") as entries:
            files = [os.readlink(entry.path) for entry in entries if int(entry.name) > 2]
        threads = os.listdir("/proc/self/task")
    except OSError:
        return False
    return len(threads) == 1 and all(file.startswith("/") for file in files)


def _fork_copies() -> None:
    """Returns in a copy of this process, and again in a new one whenever a copy asks for that."""
    while copy := os.fork():
        status = os.waitpid(copy, 0)[1]
        code = os.WEXITSTATUS(status) if os.WIFEXITED(status) else 128 + os.WTERMSIG(status)
        if code != RENEW_STATUS:
            os._exit(code)


def serve(perform: Callable[[str, dict[str, Any]], object], *, fork: bool = False) -> None:
    """Answers the requests of `simrun workload` until it has no more. It works outside a simulation too.

    `perform(target, request)` makes one operation. It returns the value of a read or dequeue (None if there is none),
    the steps of a txn with their reads filled in, or in general the member of the answer that the workload's
    guide names. For a cas, transfer, acquire or renew, False says that it had no effect.

    Raising Refused says the same of any operation. After another exception the outcome is unknown, and a new process
    replaces this one, so the function need not reconnect. What the program prints from now on goes to standard error.

    With `fork`, the new process is a copy of this one as it is now, which spares it the imports. All copies then have
    the same SIMRUN_PROCESS and the same variables, so choose the id of a session in `perform`.
    """
    target = os.environ.get("SIMRUN_TARGET", "")
    if fork and not _can_fork():
        print("simrun.serve: fork has no effect, because the program has threads or connections", file=sys.stderr)
        fork = False
    with os.fdopen(os.dup(1), "w") as answers:
        os.dup2(2, 1)
        if fork:
            sys.stdout.flush()
            _fork_copies()
        for line in sys.stdin:
            answer = _answer(perform, target, json.loads(line))
            if fork and answer.get("code") == CRASH:
                answer["renewed"] = True
            sys.stdout.flush()
            print(json.dumps(answer, default=_plain), file=answers, flush=True)
            if "renewed" in answer:
                os._exit(RENEW_STATUS)


def _report_defect(defect: Exception) -> None:
    """Prints the traceback, and ends a simulated run as failed at the line that raised the exception."""
    trace = defect.__traceback__
    assert trace
    while trace.tb_next:
        trace = trace.tb_next
    code = trace.tb_frame.f_code
    sys.__excepthook__(type(defect), defect, defect.__traceback__)  # it needs no import, which a fault could fail
    if active():
        message = f"{type(defect).__name__}: {defect}".removesuffix(": ")
        location = _wire.location(code.co_filename, trace.tb_lineno)
        _wire.send({"simrun": "fail", "message": message, "location": location, "function": code.co_qualname})


def _serve_connection(connection: "socket.socket", perform: Callable[[dict[str, Any]], object]) -> None:
    def checked(_: str, request: dict[str, Any]) -> object:
        try:
            return perform(request)
        except DEFECTS as defect:
            if not isinstance(defect, Refused):
                _report_defect(defect)
            raise

    try:
        with connection, connection.makefile("rb") as requests:
            while (line := requests.readline()).endswith(b"\n"):  # a fault may have cut the last one
                answer = _answer(checked, "", json.loads(line))
                connection.sendall(json.dumps(answer, default=_plain).encode() + b"\n")
    except (OSError, ValueError):
        pass  # the client reconnects


def listen(port: int, perform: Callable[[dict[str, Any]], object]) -> NoReturn:
    """Answers `simrun workload -targets tcp://HOST:PORT`, on every IPv4 address in a simulation and else on 127.0.0.1.

    `perform(request)` returns and raises the same as for serve(). Each connection calls it in a thread of its own, and
    the process outlives an exception. But a failed assertion, or an error of the language such as a TypeError, fails
    the run with its traceback.
    """
    # Most guests never listen, and every run would pay for these imports.
    import socket
    import threading

    with socket.create_server(("" if active() else "127.0.0.1", port)) as listener:
        while True:
            try:
                threading.Thread(target=_serve_connection, args=(listener.accept()[0], perform), daemon=True).start()
            except (OSError, RuntimeError):  # no descriptor or no thread, which a fault can cause
                time.sleep(ACCEPT_PAUSE)
