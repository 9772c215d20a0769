"""Usage: enter_root.py ROOT USER COMMAND...  Runs a command in another root. Needs its own mount namespace."""

import ctypes
import os
import sys

MS_BIND_RECURSIVE = 0x5000
MNT_DETACH = 2
SYS_PIVOT_ROOT = 155

libc = ctypes.CDLL(None, use_errno=True)


def check(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


root, user = os.fsencode(sys.argv[1]), int(sys.argv[2])
check(libc.mount(root, root, None, MS_BIND_RECURSIVE, None))
for name in (b"/proc", b"/dev", b"/sys"):
    check(libc.mount(name, root + name, None, MS_BIND_RECURSIVE, None))
check(libc.syscall(SYS_PIVOT_ROOT, root, root + b"/old"))
os.chdir("/work")
check(libc.umount2(b"/old", MNT_DETACH))
os.setgroups([])
os.setgid(user)
os.setuid(user)
os.execve(sys.argv[3], sys.argv[3:], {})
