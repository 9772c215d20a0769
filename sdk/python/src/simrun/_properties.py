"""Properties, which simrun tracks over all runs of a sweep or hunt.

The message is positional-only, because catalog/ finds it in the source by its position.
"""

import math
import operator
import time
from collections.abc import Awaitable, Callable, Iterator, Mapping

from . import _wire

_COMPARE = {">": operator.gt, ">=": operator.ge, "<": operator.lt, "<=": operator.le}

# A property is sent only when it has a new result or margin. There is no lock, which fork() could leave held: a race
# between threads only repeats a message. An entry is added after its message, so a violation is never suppressed.
_results: set[tuple[str, str, bool]] = set()
_margins: dict[tuple[str, str], float] = {}


def _send(kind: str, message: str, result: bool, details: object, **members: object) -> None:
    condition = {} if kind in ("reachable", "unreachable") else {"condition": result}
    if details is not None:
        members["details"] = details
    _wire.send({"simrun": kind, "message": message, **condition, **_wire.caller(), **members})
    _results.add((kind, message, result))


def _evaluate(kind: str, condition: object, message: str, details: object) -> None:
    if _wire.call and (kind, message, result := bool(condition)) not in _results:
        _send(kind, message, result, details)


def _operand(value: float) -> float | str:
    if isinstance(value, int):
        return int(value)  # not a bool
    if math.isnan(value):
        return "NaN"
    if math.isinf(value):
        return "Infinity" if value > 0 else "-Infinity"
    return float(value)  # not a Decimal or a NumPy scalar


def _compare(kind: str, left: float, op: str, right: float, message: str, details: object) -> None:
    if not _wire.call:
        return
    result = bool(_COMPARE[op](left, right))
    margin = left - right if op[0] == ">" else right - left
    best = _margins.get((kind, message))
    record = not math.isnan(margin) and (best is None or (margin < best if kind == "always" else margin > best))
    if record or (kind, message, result) not in _results:
        _send(kind, message, result, details, left=_operand(left), op=op, right=_operand(right))
    if record:
        _margins[kind, message] = margin


def _group(kind: str, op: str, named: Mapping[str, object], message: str, details: object) -> None:
    if not _wire.call:
        return
    values = {name: bool(named[name]) for name in sorted(named)}
    result = all(values.values()) if op == "all" else any(values.values())
    if (kind, message, result) not in _results:
        _send(kind, message, result, details, op=op, named=values)


def always(condition: object, message: str, /, details: object = None) -> None:
    """Fails the run if the condition is false, and the sweep if it is never reached."""
    _evaluate("always", condition, message, details)


def always_or_unreachable(condition: object, message: str, /, details: object = None) -> None:
    """Fails the run if the condition is false."""
    _evaluate("always_or_unreachable", condition, message, details)


def unreachable(message: str, /, details: object = None) -> None:
    """Fails the run."""
    _evaluate("unreachable", False, message, details)


def sometimes(condition: object, message: str, /, details: object = None) -> None:
    """Fails the sweep if the condition is never true."""
    _evaluate("sometimes", condition, message, details)


def reachable(message: str, /, details: object = None) -> None:
    """Fails the sweep if it is never reached."""
    _evaluate("reachable", True, message, details)


def always_greater_than(left: float, right: float, message: str, /, details: object = None) -> None:
    """always(left > right), which also reports the smallest margin."""
    _compare("always", left, ">", right, message, details)


def always_greater_than_or_equal_to(left: float, right: float, message: str, /, details: object = None) -> None:
    """always(left >= right), which also reports the smallest margin."""
    _compare("always", left, ">=", right, message, details)


def always_less_than(left: float, right: float, message: str, /, details: object = None) -> None:
    """always(left < right), which also reports the smallest margin."""
    _compare("always", left, "<", right, message, details)


def always_less_than_or_equal_to(left: float, right: float, message: str, /, details: object = None) -> None:
    """always(left <= right), which also reports the smallest margin."""
    _compare("always", left, "<=", right, message, details)


def sometimes_greater_than(left: float, right: float, message: str, /, details: object = None) -> None:
    """sometimes(left > right), which also reports the largest margin."""
    _compare("sometimes", left, ">", right, message, details)


def sometimes_greater_than_or_equal_to(left: float, right: float, message: str, /, details: object = None) -> None:
    """sometimes(left >= right), which also reports the largest margin."""
    _compare("sometimes", left, ">=", right, message, details)


def sometimes_less_than(left: float, right: float, message: str, /, details: object = None) -> None:
    """sometimes(left < right), which also reports the largest margin."""
    _compare("sometimes", left, "<", right, message, details)


def sometimes_less_than_or_equal_to(left: float, right: float, message: str, /, details: object = None) -> None:
    """sometimes(left <= right), which also reports the largest margin."""
    _compare("sometimes", left, "<=", right, message, details)


def always_some(named: Mapping[str, object], message: str, /, details: object = None) -> None:
    """always(), for the condition that at least one of the values is true."""
    _group("always", "some", named, message, details)


def sometimes_all(named: Mapping[str, object], message: str, /, details: object = None) -> None:
    """sometimes(), for the condition that all of the values are true."""
    _group("sometimes", "all", named, message, details)


def _send_eventually(message: str, within: _wire.Duration, **condition: bool) -> None:
    members = {"message": message, **condition, **_wire.caller(), "within": _wire.nanoseconds(within)}
    _wire.send({"simrun": "eventually", **members})


def _pauses(within: _wire.Duration) -> Iterator[float]:
    """The seconds to sleep before each further attempt. The time counts from this call."""
    seconds = _wire.nanoseconds(within) / 1e9
    deadline = time.monotonic() + seconds
    return iter(lambda: seconds / 100 if time.monotonic() < deadline else -1.0, -1.0)


def eventually(condition: Callable[[], object], message: str, /, within: _wire.Duration) -> bool:
    """Calls the condition every within/100 until it is true. Fails the run with class `liveness` if the time is over.

    Outside a simulation it waits in the same way, and returns whether the condition became true.
    """
    _send_eventually(message, within)
    pauses = _pauses(within)
    while not (result := bool(condition())) and (pause := next(pauses, None)) is not None:
        time.sleep(pause)
    _send_eventually(message, within, condition=result)
    return result


async def eventually_async(condition: Callable[[], Awaitable[object]], message: str, /, within: _wire.Duration) -> bool:
    """eventually() for asyncio, with a coroutine function as the condition."""
    import asyncio  # slow to import, and most programs do not need it

    _send_eventually(message, within)
    pauses = _pauses(within)
    while not (result := bool(await condition())) and (pause := next(pauses, None)) is not None:
        await asyncio.sleep(pause)
    _send_eventually(message, within, condition=result)
    return result
