"""Imports the module that the argument names, and learns only then which of its tests unittest is to run.

So the runs of all those tests can continue from one snapshot.
"""

import os
import re
import sys

if sys.path[0] == "":  # not with -I or -P
    sys.path[0] = os.getcwd()

import unittest  # noqa: E402

sys.argv[0] = "python -m unittest"
__import__(sys.argv[1])
with open("/dev/simrun/output", "r+b", buffering=0) as simrun:
    simrun.write(b'{"simrun":"loaded"}\n')
    sys.argv[1] = re.sub(r" #\d+$", "", os.fsdecode(simrun.read()))  # the listing numbers repeated names
unittest.main(module=None)
