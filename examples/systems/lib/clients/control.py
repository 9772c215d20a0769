"""The commands by which a test reports to simrun."""

import os
import subprocess
from typing import NoReturn


def simrun(*args: str) -> None:
    subprocess.call(["simrun", *args])


def fail(message: str) -> NoReturn:
    simrun("fail", message)
    os._exit(1)  # also from a task or a thread
