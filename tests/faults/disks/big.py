"""What people do with a big file: the same must come out natively and in the view. Says a digest of all that it has seen."""
import hashlib, mmap, os, random, subprocess, sys

path = sys.argv[1]
seen = hashlib.sha256()
rng = random.Random(5)
size = os.path.getsize(path)
before = os.stat(path)
other = os.open(path, os.O_RDONLY)  # open before it is copied up
f = os.open(path, os.O_RDWR)
after = os.stat(path)
assert (after.st_size, after.st_mtime_ns, after.st_ino) == (size, before.st_mtime_ns, before.st_ino)


def look(fd=None):
    """The whole file, in pieces of odd sizes."""
    at = 0
    while True:
        b = os.pread(fd or f, 100003, at)
        if not b:
            break
        seen.update(b)
        at += len(b)
    seen.update(b"%d" % os.fstat(f).st_size)


look()
for i in range(40):
    at = rng.randrange(size)
    os.pwrite(f, bytes([i]) * rng.choice([1, 100, 4096, 65536, 200000]), at)
    seen.update(os.pread(f, 300000, max(0, at - 100000)))
look(other)
subprocess.run(["fallocate", "-p", "-o", "1000000", "-l", "3000001", path], check=True)
look()
subprocess.run(["fallocate", "-z", "-o", str(size // 2 + 5), "-l", "77777", path], check=True)
subprocess.run(["cp", path, path + ".copy"], check=True)
seen.update(open(path + ".copy", "rb").read())
os.ftruncate(f, size - 1234567)
os.ftruncate(f, size)
look()
subprocess.run(["dd", "if=/dev/zero", "of=" + path, "bs=1000", "count=3", "seek=777", "conv=notrunc", "status=none"], check=True)
m = mmap.mmap(f, size // 2, mmap.MAP_SHARED)
seen.update(m[:])
m[size // 4:size // 4 + 5] = b"hello"
look(other)
os.rename(path, path + ".moved")
os.truncate(path + ".moved", size // 3)
look(other)
open(path + ".moved", "w").close()
look()
print(seen.hexdigest())
