"""Extended attributes in the plain sandbox.

attributes.py DIR    natively: gives the directory a default access control list that takes rights from the owner
attributes.py        the guest; the directory "listed" has such a list
"""

import errno
import os
import struct
import sys

ACCESS, DEFAULT = "system.posix_acl_access", "system.posix_acl_default"
OWNER, GROUP, MASK, OTHERS = 1, 4, 16, 32


def set_acl(path, kind, rights):
    entries = b"".join(struct.pack("<HHi", tag, bits, -1) for tag, bits in rights.items())
    try:
        os.setxattr(path, kind, struct.pack("<I", 2) + entries)
    except OSError as error:
        return error.errno
    return 0


EXTENDED = {OWNER: 6, GROUP: 4, MASK: 6, OTHERS: 4}
if sys.argv[1:]:
    sys.exit(set_acl(sys.argv[1], DEFAULT, EXTENDED))

os.makedirs("new/sub")
os.mknod("new/file")
assert os.listxattr("new") == os.listxattr("listed") == []
assert set_acl("new", DEFAULT, {OWNER: 3, GROUP: 0, OTHERS: 0}) == errno.EOPNOTSUPP
assert set_acl("new/file", ACCESS, EXTENDED) == errno.EOPNOTSUPP
assert set_acl("new/file", ACCESS, {OWNER: 6, GROUP: 4, OTHERS: 1}) == 0
assert os.system("cp -a new listed /dev/shm") == 0
assert os.stat("/dev/shm/new/file").st_mode & 0o777 == 0o641
for key in ["b", "c", "aa"]:
    os.setxattr("new/file", "user." + key, b"1")
assert os.listxattr("new/file") == ["user.aa", "user.b", "user.c"]
try:
    os.setxattr("new/file", "user.large", bytes(60000))  # some file systems can hold it
except OSError as error:
    assert error.errno == errno.E2BIG
