"""Writes to a log once. The argument says which exception ends the program if that fails."""

import os
import sys
import time

mode = sys.argv[1]
log = os.open("log", os.O_WRONLY | os.O_CREAT)
time.sleep(0.1)
try:
    os.write(log, b"x")
    time.sleep(3600)
except OSError as error:
    if mode == "message":
        raise
    if mode == "cause":
        raise RuntimeError("cannot append") from error
    if mode == "logged":
        with open("messages", "a") as messages:
            print("cannot append:", error, file=messages)
        raise RuntimeError("cannot append") from None
    if mode == "after-log":
        print(error, file=sys.stderr)
    if mode == "handling":
        raise RuntimeError("the index is ahead of the log")  # noqa: B904 (the error must be only the context)
if mode == "other-error":
    os.stat("index")
raise RuntimeError("the index is ahead of the log")
