"""Detects a simulation and sends the messages of docs/reference/sdk.md with its reserved syscall."""

import json
import os
import struct
import sys
from collections.abc import Callable, Mapping
from datetime import timedelta

SYSCALL = 0x7353
VERSION = 1
MARK = b"\0__simrun_syscall\0"
AT_SYSINFO_EHDR = 33
PT_LOAD = 1

Duration = float | timedelta
"""A timedelta, or a number of seconds."""


def _connect() -> Callable[[bytes], tuple[int, int]] | None:
    """Returns the function that makes the syscall if the vDSO is simrun's, which names the marker symbol."""
    if sys.platform != "linux" or os.uname().machine not in ("x86_64", "aarch64") or sys.maxsize < 2**32:
        return None
    import ctypes

    # PyDLL keeps the GIL, so a message does not invite a switch to another Python thread.
    libc = ctypes.PyDLL(None)
    libc.getauxval.restype = ctypes.c_ulong
    base = libc.getauxval(ctypes.c_ulong(AT_SYSINFO_EHDR))
    if not base:
        return None
    table, entry_size, entries = struct.unpack("<32xQ14xHH", ctypes.string_at(base, 58))
    headers = (struct.unpack("<I4xQ16xQ", ctypes.string_at(base + table + i * entry_size, 40)) for i in range(entries))
    if not any(kind == PT_LOAD and MARK in ctypes.string_at(base + at, size) for kind, at, size in headers):
        return None
    syscall = libc.syscall
    syscall.restype = ctypes.c_long
    syscall.argtypes = [
        ctypes.c_long,
        ctypes.c_long,
        ctypes.c_char_p,
        ctypes.c_size_t,
        ctypes.c_void_p,
        ctypes.c_size_t,
    ]

    def call(message: bytes) -> tuple[int, int]:
        reply = ctypes.c_uint64()
        result = syscall(SYSCALL, VERSION, message, len(message), ctypes.byref(reply), ctypes.sizeof(reply))
        return result, reply.value

    return call


call = _connect()
"""Sends one message, and returns the result and the reply buffer. None outside a simulation."""

_encoder = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=repr)


def _encode(value: object) -> str:
    try:
        return _encoder.encode(value)
    except (TypeError, ValueError):  # a NaN, a cycle, or a key that is not a scalar
        return _encoder.encode(repr(value))


def exchange(message: Mapping[str, object]) -> tuple[int, int]:
    if call is None:
        return -1, 0
    members = ",".join(f"{_encode(name)}:{_encode(value)}" for name, value in message.items())
    # os.fsdecode() makes lone surrogates, which UTF-8 cannot hold.
    return call(f"{{{members}}}".encode(errors="replace"))


def send(message: Mapping[str, object]) -> int:
    return exchange(message)[0]


def location(path: str, line: int) -> str:
    directory, name = os.path.split(path)
    return f"{os.path.join(os.path.basename(directory), name)}:{line}"


def caller() -> dict[str, str]:
    """The source location and function of the innermost frame outside this package."""
    frame = sys._getframe(1)
    while frame.f_back and frame.f_globals.get("__package__") == __package__:
        frame = frame.f_back
    return {"location": location(frame.f_code.co_filename, frame.f_lineno), "function": frame.f_code.co_qualname}


def nanoseconds(duration: Duration) -> int:
    return round((duration.total_seconds() if isinstance(duration, timedelta) else duration) * 1e9)
