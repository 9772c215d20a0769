"""table.py MODE LIBRARY calls table.c from two threads.

The mode `free` releases the global interpreter lock for each call, and `locked` keeps it. The mode `standard` calls
only the native code of standard modules.
"""

import ctypes
import sys
import threading
import time
import zlib


def compress():
    zlib.compress(bytes(10000))


# The library is loaded when the process already has threads.
threading.Thread(target=time.sleep, args=(1,), daemon=True).start()
time.sleep(0.01)
if sys.argv[1] == "standard":
    first = second = compress
else:
    table = (ctypes.CDLL if sys.argv[1] == "free" else ctypes.PyDLL)(sys.argv[2])
    first, second = table.append, table.check
thread = threading.Thread(target=first)
thread.start()
second()
thread.join()
