"""The commands by which a test reports to simrun."""

import subprocess
import sys


def simrun(*args):
    return subprocess.call(["simrun", *args])


def fail(message):
    simrun("fail", message)
    sys.exit(1)
