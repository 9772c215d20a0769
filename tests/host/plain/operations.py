"""Random file operations on the current directory, whose results must be the same natively and under simrun.

operations.py make              fills it
operations.py describe          prints all that a run must leave as it is
operations.py run SEED COUNT    prints each operation and its result; as root it also changes its user
"""

import ctypes
import errno
import itertools
import mmap
import os
import random
import stat
import sys

NAMES = "abcd"
MODES = [0o777, 0o777, 0o755, 0o644, 0o700, 0o1777, 0o555, 0o200]
USERS = [0, 0, 7, 8] if os.getuid() == 0 else [os.getuid()]
LIBC = ctypes.CDLL(None, use_errno=True)
rng = random.Random(0)
held = [7]  # inherited through exec


def make():
    os.mkdir("links")
    paths = ["/".join(p) for depth in (1, 2, 3) for p in itertools.product(NAMES, repeat=depth)]
    for number, name in enumerate(paths):
        parent = os.path.dirname(name) or "."
        if os.path.islink(parent) or not os.path.isdir(parent):
            continue
        kind = "dir" if len(name) == 1 else rng.choice(["dir", "dir", "file", "file", "linked", "symlink"])
        if kind == "symlink":
            os.symlink(target(), name)
            continue
        if kind == "dir":
            os.mkdir(name)
        else:
            with open(name, "w") as f:
                f.write(name * 100)
        if kind == "linked":
            os.link(name, f"links/{number}")
        os.setxattr(name, "user.a", b"old")
        os.chmod(name, rng.choice(MODES[:3]))
        os.chown(name, rng.choice(USERS), -1)


def describe(name):
    s = os.lstat(name)
    print(name, s.st_ino, s.st_mode, s.st_uid, s.st_gid, s.st_nlink, s.st_mtime_ns, s.st_ctime_ns)
    if stat.S_ISLNK(s.st_mode):
        print(os.readlink(name))
        return
    fd = os.open(name, os.O_NOATIME)
    print(s.st_atime_ns, [(key, os.getxattr(fd, key)) for key in sorted(os.listxattr(fd))])
    if stat.S_ISDIR(s.st_mode):
        for entry in sorted(os.listdir(fd)):
            describe(f"{name}/{entry}")
    else:
        print(os.read(fd, 1 << 20))
    os.close(fd)


def plain_path():
    return "/".join(rng.choices(NAMES, k=rng.choice([1, 2, 2, 2, 3, 3])))


def target():
    return rng.choice([rng.choice(NAMES), os.path.abspath(plain_path())])


def entry_path():
    return plain_path() + rng.choice([""] * 20 + ["/", "/.", "/../a"])


def path():
    return f"/proc/self/fd/{rng.choice(held)}" if held and rng.random() < 0.2 else entry_path()


def descriptor():
    return rng.choice(held) if held else 999


def subject():
    return rng.choice([path, path, descriptor])()


def attributes(s):
    """Without the number of links: no sandbox counts the other names of a host's file."""
    return oct(s.st_mode), s.st_uid, s.st_gid, stat.S_ISREG(s.st_mode) and s.st_size


def search_parent(name):
    """If a call is wrong in a second way, simrun's handlers can report that before EACCES, in either sandbox."""
    os.stat(os.path.dirname("./" + name.rstrip("/")) + "/.")


def hold(name, flags, slot):
    if name.endswith("/"):
        search_parent(name)
    if name.startswith("/proc"):
        flags &= ~os.O_CREAT  # likewise EACCES before EISDIR
    fd = os.open(name, flags, 0o666)
    os.dup2(fd, slot)
    os.close(fd)
    if slot not in held:
        held.append(slot)


def open_flags():
    extra = [0, 0, os.O_CREAT, os.O_CREAT | os.O_EXCL, os.O_TRUNC, os.O_NOFOLLOW, os.O_DIRECTORY]
    return rng.choice([os.O_RDONLY, os.O_RDWR]) | rng.choice(extra)


def rename(old, new, flags):
    """An ordinary user cannot rename a directory of the host in either sandbox."""
    if os.getuid() and (os.path.isdir(old) or os.path.isdir(new)):
        return None
    old, new = old.rstrip("/"), new.rstrip("/")  # kernels differ in when they check for a slash
    search_parent(old)
    search_parent(new)
    return LIBC.renameat2(-100, old.encode(), -100, new.encode(), flags) and errno.errorcode[ctypes.get_errno()]


def store(fd, byte):
    """A reader's mapping must show what is stored through a later one."""
    if not stat.S_ISREG(os.fstat(fd).st_mode) or not os.fstat(fd).st_size:
        return None
    with mmap.mmap(fd, 1, prot=mmap.PROT_READ) as reader, open(f"/proc/self/fd/{fd}", "r+b") as f:
        with mmap.mmap(f.fileno(), 1) as writer:
            writer[0] = byte
        return reader[0]


def in_child(fd, mode):
    if not (pid := os.fork()):
        os._exit(LIBC.fchmod(fd, mode) & 1 | LIBC.pwrite(fd, b"child", 5, 0) & 2)
    return os.waitpid(pid, 0)[1]


def set_time(name, time):
    os.utime(name, (time, time))
    return os.stat(name).st_mtime


def become(user):
    if not os.getuid():
        os.seteuid(0)
        os.setegid(user)
        os.seteuid(user)
        LIBC.prctl(4, 1)  # PR_SET_DUMPABLE, or /proc/self/fd would belong to root


def one_of(values):
    return lambda: rng.choice(values)


SMALL = one_of(range(200))
KEY = one_of(["user.a", "user.b"])
OPERATIONS = {
    "open": (hold, path, open_flags, one_of(range(20, 26))),
    "open to read": (hold, path, lambda: os.O_RDONLY, one_of(range(26, 30))),
    "open a path": (hold, path, lambda: os.O_PATH, one_of([30, 31])),
    "read": (lambda fd: os.pread(fd, 20, 0), descriptor),
    "write": (lambda fd, at: os.pwrite(fd, b"new", at), descriptor, SMALL),
    "truncate": (os.truncate, subject, SMALL),
    "map": (store, descriptor, SMALL),
    "fork": (in_child, descriptor, one_of(MODES)),
    "stat": (lambda name: attributes(os.stat(name)), subject),
    "lstat": (lambda name: attributes(os.lstat(name)), entry_path),
    "access": (lambda name, mode: os.access(name, mode, effective_ids=True), path, one_of(range(8))),
    "list": (lambda name: sorted(os.listdir(name)), subject),
    "readlink": (os.readlink, path),
    "mkdir": (os.mkdir, entry_path),
    "mkdirat": (lambda fd, name: os.mkdir(name, dir_fd=fd), descriptor, one_of(NAMES)),
    "rmdir": (os.rmdir, entry_path),
    "unlink": (os.unlink, entry_path),
    "symlink": (os.symlink, target, entry_path),
    # For other users the result depends on the host's fs.protected_hardlinks.
    "link": (lambda old, new: os.geteuid() == os.getuid() and os.link(old, new), entry_path, entry_path),
    "rename": (rename, entry_path, entry_path, one_of([0, 0, 1, 2])),
    "chmod": (os.chmod, subject, one_of(MODES)),
    "chown": (os.chown, subject, one_of([*USERS, -1]), one_of([*USERS, -1])),
    "utime": (set_time, subject, SMALL),
    "setxattr": (os.setxattr, subject, KEY, one_of([b"1", b"2"])),
    "getxattr": (os.getxattr, subject, KEY),
    "removexattr": (os.removexattr, subject, KEY),
    "become": (become, one_of(USERS)),
}


def run(seed, count):
    rng.seed(seed)
    os.umask(0)
    if not os.getuid():
        os.setgroups([])
    lines = []
    for name in rng.choices(list(OPERATIONS), k=count):
        function, *makers = OPERATIONS[name]
        arguments = [maker() for maker in makers]
        try:
            result = function(*arguments)
        except OSError as error:
            result = errno.errorcode[error.errno]
        lines.append(f"op {name} {arguments}: {result}")
    print("\n".join(lines))


if sys.argv[1] == "make":
    make()
elif sys.argv[1] == "describe":
    describe(".")
else:
    run(int(sys.argv[2]), int(sys.argv[3]))
