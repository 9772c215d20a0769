"""Raises if it has an argument. Otherwise it prints an exception that it has handled, and fails at once."""

import sys
import traceback


def load():
    raise ValueError("no footer")


if len(sys.argv) > 1:
    load()
try:
    load()
except ValueError:
    traceback.print_exc()
    sys.exit(1)
