#!/usr/bin/python3 -S
"""A client of the workload log for JetStream. `jetstream_client.py create HOST:PORT` creates its stream.

One stream holds the messages of key K under the subject log.K, and its commits under commit.K. An offset is a sequence
number of that stream, so the offsets of a key have gaps.
"""

import base64
import functools
import json
import os
import socket
import sys
from typing import Any, BinaryIO, cast

import simrun

NO_MESSAGE = 10037
POLL_MAX = 10
TIMEOUT_SECONDS = 10  # simrun does not end a poll that waits on a dead connection


@functools.cache
def connect(target: str) -> tuple[BinaryIO, str]:
    """Returns the connection to the server, and the subject on which it gets its answers."""
    host, port = target.split(":")
    server = cast(BinaryIO, socket.create_connection((host, int(port)), TIMEOUT_SECONDS).makefile("rwb"))
    inbox = f"_INBOX.{os.urandom(8).hex()}"
    server.write(f'CONNECT {{"verbose":false,"headers":true,"no_responders":true}}\r\nSUB {inbox} 1\r\n'.encode())
    return server, inbox


def ask(target: str, subject: str, body: object) -> Any:
    """Publishes the body, and returns the answer. Any error but a missing message leaves the outcome unknown."""
    server, inbox = connect(target)
    text = json.dumps(body)
    server.write(f"PUB {subject} {inbox} {len(text)}\r\n{text}\r\n".encode())
    server.flush()
    while not (line := server.readline()).startswith(b"MSG"):
        if not line or line.startswith((b"HMSG", b"-ERR")):
            raise ConnectionError(line or "the server closed the connection")
        if line.startswith(b"PING"):
            server.write(b"PONG\r\n")
            server.flush()
    answer = json.loads(server.read(int(line.split()[-1]) + 2))
    if "error" in answer and answer["error"].get("err_code") != NO_MESSAGE:
        raise RuntimeError(answer["error"])
    return answer


def get(target: str, **selection: object) -> tuple[int, Any] | None:
    """Returns the sequence number and the content of the selected message, if there is one."""
    message = ask(target, "$JS.API.STREAM.MSG.GET.log", selection).get("message")
    return (message["seq"], json.loads(base64.b64decode(message["data"]))) if message else None


def perform(target: str, request: dict[str, Any]) -> object:
    if request["type"] == "send":
        return ask(target, f"log.{request['key']}", request.get("payload", request["msg"]))["seq"]
    if request["type"] == "list_committed_offsets":
        (key,) = request["keys"]
        commit = get(target, last_by_subj=f"commit.{key}")
        return {key: commit[1]} if commit else {}
    ((key, offset),) = request["offsets"].items()
    if request["type"] == "commit_offsets":
        return ask(target, f"commit.{key}", offset)
    messages: list[tuple[int, Any]] = []
    while len(messages) < POLL_MAX and (message := get(target, seq=max(offset, 1), next_by_subj=f"log.{key}")):
        messages.append(message)
        offset = message[0] + 1
    return {key: messages}


if sys.argv[1:2] == ["create"]:
    ask(sys.argv[2], "$JS.API.STREAM.CREATE.log", {"name": "log", "subjects": ["log.*", "commit.*"], "storage": "file"})
else:
    simrun.serve(perform, fork=True)
