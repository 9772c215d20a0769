#!/usr/bin/python3
"""Prints what a program could learn of the machine that it runs on, beside doing what depends on order and time."""
import ctypes
import glob
import hashlib
import os
import platform
import random
import resource
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
import uuid


def show(what, value):
    print("%-28s %s" % (what, value))


def digest(data):
    return hashlib.sha256(data).hexdigest()[:16]


def read(path):
    try:
        with open(path, "rb") as f:
            return f.read()
    except OSError as e:
        return str(e).encode()


show("uname", os.uname())
show("standard input", (sys.stdin.read(), os.fstat(0)))
show("host name", socket.gethostname())
show("environment", digest(repr(sorted((k, v) for k, v in os.environ.items() if k != "OLDPWD")).encode()))
show("pids", (os.getpid(), os.getppid(), os.getpgrp(), os.getsid(0), threading.get_native_id()))
show("cpus", (os.cpu_count(), os.sched_getaffinity(0), os.getloadavg()))
show("limits", [resource.getrlimit(n) for n in range(16)])
show("locked memory", ctypes.CDLL(None).mlock(ctypes.create_string_buffer(1 << 20), ctypes.c_size_t(1 << 20)))
show("usage", resource.getrusage(resource.RUSAGE_SELF))
show("clocks", [time.clock_gettime_ns(n) for n in (0, 1, 2, 3, 4, 5, 6, 7, 11)])
show("resolutions", [time.clock_getres(n) for n in (0, 1, 4, 5, 6, 7)])
show("times", os.times())
show("addresses", (hex(id(show)), hex(ctypes.addressof(ctypes.c_int.in_dll(ctypes.CDLL(None), "opterr")))))
show("hash", hash("word"))
show("random", (os.getrandom(8).hex(), read("/proc/sys/kernel/random/uuid"), uuid.uuid1(), random.random()))
show("statvfs", [tuple(os.statvfs(d)) for d in ("/", "/tmp", "/dev", "/proc")])
show("disk", shutil.disk_usage("/"))
show("memory", (os.sysconf("SC_PHYS_PAGES"), os.sysconf("SC_AVPHYS_PAGES")))
show("platform", platform.platform())
for path in sorted(glob.glob("/proc/*") + glob.glob("/proc/self/*") + glob.glob("/proc/sys/kernel/*") + glob.glob("/proc/net/*")):
    if os.path.isfile(path):
        show(path, digest(read(path)))
    elif os.path.islink(path):
        show(path, os.readlink(path))
for d in ("/", "/dev", "/sys", "/proc/self/fd", "/proc/self/task", "/usr/share/common-licenses", "/etc"):
    show(d, digest(repr([(e.name, e.inode(), e.stat(follow_symlinks=False)) for e in os.scandir(d)
                         if d != "/" or e.name not in ("tmp", "root", "work", "run")]).encode()))
show("mounts", digest(read("/proc/self/mountinfo")))
show("interfaces", socket.if_nameindex())
fds = [os.memfd_create("m"), *os.pipe(), socket.socketpair()[0].detach()]
show("objects", [(os.fstat(fd), os.readlink("/proc/self/fd/%d" % fd)) for fd in fds])
with tempfile.TemporaryDirectory() as d:
    for n in range(20):
        with open(os.path.join(d, str(n)), "w") as f:
            f.write("x" * n)
    show("files made", [(e.name, e.stat()) for e in os.scandir(d)])
order = []


def work(n):
    for _ in range(5):
        time.sleep(random.random() / 1000)
        order.append(n)


threads = [threading.Thread(target=work, args=(n,)) for n in range(4)]
for t in threads:
    t.start()
for t in threads:
    t.join()
show("order", order)
show("shared directories", [os.listdir("/tmp"), os.listdir("/var/tmp")])
show("child", subprocess.run(["sh", "-c", "echo $$ $PPID; ulimit -a | md5sum; ps -ef 2>/dev/null | md5sum; free | md5sum; uptime"],
                             capture_output=True).stdout)
end = time.monotonic() + 0.01
n = 0
while time.monotonic() < end:
    n += 1
show("reads of the clock", n)
sum(i * i for i in range(1000000))
show("after computing", time.monotonic_ns())
sys.stdout.flush()
