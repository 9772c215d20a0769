"""Properties, histories and test phases for programs that run under simrun(1).

Outside a simulation nothing is sent and no property is checked. Only fail() and inconclusive(), which never return,
raise an exception there.

A property is identified by its kind and message. Write the message as a string literal, so that `simrun catalog` finds
it, and put varying data in the details. Details and values are encoded as JSON, or else with repr().

PYTEST_DONT_REWRITE
"""

from ._control import (
    Inconclusive,
    active,
    assert_,
    budget,
    buggify,
    event,
    fail,
    inconclusive,
    quiet_for,
    random,
    send,
    setup_complete,
)
from ._history import Mop, Op, append, get, invoke, put, read, txn
from ._properties import (
    always,
    always_greater_than,
    always_greater_than_or_equal_to,
    always_less_than,
    always_less_than_or_equal_to,
    always_or_unreachable,
    always_some,
    eventually,
    eventually_async,
    reachable,
    sometimes,
    sometimes_all,
    sometimes_greater_than,
    sometimes_greater_than_or_equal_to,
    sometimes_less_than,
    sometimes_less_than_or_equal_to,
    unreachable,
)
from ._serve import NotLeader, Refused, Trimmed, listen, serve

__all__ = [
    "Inconclusive",
    "Mop",
    "NotLeader",
    "Op",
    "Refused",
    "Trimmed",
    "active",
    "always",
    "always_greater_than",
    "always_greater_than_or_equal_to",
    "always_less_than",
    "always_less_than_or_equal_to",
    "always_or_unreachable",
    "always_some",
    "append",
    "assert_",
    "budget",
    "buggify",
    "event",
    "eventually",
    "eventually_async",
    "fail",
    "get",
    "inconclusive",
    "invoke",
    "listen",
    "put",
    "quiet_for",
    "random",
    "reachable",
    "read",
    "send",
    "serve",
    "setup_complete",
    "sometimes",
    "sometimes_all",
    "sometimes_greater_than",
    "sometimes_greater_than_or_equal_to",
    "sometimes_less_than",
    "sometimes_less_than_or_equal_to",
    "txn",
    "unreachable",
]
