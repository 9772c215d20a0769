"""Builds a Redis image from the installed Debian packages: the layout oci, saved.tar and the directory rootfs.

Usage: redis_image.py CRASH_PROGRAM
"""

import os
import subprocess
import sys
import tarfile

from formats import FOREIGN, NATIVE, Layout, directory, docker_save, entry, link, tar
from host_packages import MERGED_USR, programs, with_libraries

PROGRAMS = {
    "dash": ["sh", "dash"],
    "coreutils": ["cat", "chown", "env", "id", "ls", "readlink", "sleep", "stat"],
    "libc-bin": ["getent"],
    "util-linux": ["setpriv"],
    "redis-server": ["redis-server"],
    "redis-tools": ["redis-check-rdb", "redis-cli"],
}
# Like the entry points of Docker's official images.
ENTRYPOINT = b"""#!/bin/sh
if [ "$1" = redis-server ] && [ "$(id -u)" = 0 ]; then
	chown redis:redis . && exec setpriv --reuid redis --regid redis --clear-groups "$0" "$@"
fi
ENTERED=yes exec "$@"
"""
CONFIG = {
    "Env": ["PATH=/usr/local/bin:/usr/bin", "LANG=C", "FLAVOUR=image"],
    "Entrypoint": ["entrypoint"],
    "Cmd": ["redis-server", "--protected-mode", "no", "--appendonly", "yes", "--appendfsync", "always"],
    "WorkingDir": "/data",
    "User": "redis",
    "Volumes": {"/var/spare": {}},
}


def base_layer(packages):
    return tar(
        *MERGED_USR,
        *with_libraries(programs(packages)),
        entry("etc/passwd", b"root:x:0:0::/root:/bin/sh\nredis:x:999:999::/home/redis:/bin/sh\n"),
        entry("etc/group", b"root:x:0:\nredis:x:999:\ncerts:x:77:redis\n"),
        entry("etc/hosts", b"10.9.9.9 db\n"),
        entry("etc/shadow", b"secret\n", mode=0),
        directory("tmp", 0o1777),
    )


def main():
    with open(sys.argv[1], "rb") as crash:
        program = entry("bin/crash", crash.read(), mode=0o755)
    files = [entry("usr/local/bin/entrypoint", ENTRYPOINT, mode=0o755), directory("data", 0o750, 999), program]
    old = [entry(name, b"old\n") for name in ("opt/gone", "opt/tree/a/b", "opt/opaque/old", "opt/opaque/sub/old")]
    old += [entry("opt/becomes-dir"), entry("opt/becomes-file/x"), entry("opt/kept", b"old\n")]
    new = [
        entry("opt/opaque/sub/new"),
        entry("opt/becomes-dir", kind=tarfile.DIRTYPE, mode=0o555),
        entry("opt/becomes-dir/\u00fc"),
        entry("opt/becomes-file"),
        entry("opt/kept", b"new\n"),
        link("opt/hard", "opt/kept", tarfile.LNKTYPE),
        link("opt/absolute", "/opt/kept"),
    ]
    whiteouts = [entry("opt/" + name) for name in (".wh.gone", ".wh.tree", ".wh.kept", "opaque/.wh..wh..opq")]
    base, empty = base_layer(PROGRAMS), tar()
    layers = [base, tar(*files, *old), empty, tar(*new, *whiteouts), empty]

    layout = Layout("oci")
    native = layout.image(layers, CONFIG, ["", "+gzip", "", "+zstd"])
    # The blobs of other platforms are missing, as after `docker save`.
    platforms = [
        {**native, "digest": "sha256:" + "0" * 64, "platform": {"os": "linux", "architecture": FOREIGN}},
        {**native, "digest": "sha256:" + "1" * 64, "platform": {"os": "unknown", "architecture": "unknown"}},
        {**native, "platform": {"os": "linux", "architecture": NATIVE}},
    ]
    layout.index(latest=layout.document("index.v1+json", manifests=platforms))
    docker_save("saved.tar", layers, CONFIG, "example/redis:7")
    os.mkdir("rootfs")
    for layer in base, tar(*files, *new):
        subprocess.run(["tar", "-xp", "--numeric-owner", "-C", "rootfs"], input=layer, check=True)
    os.chmod("rootfs/etc/shadow", 0o400)
    os.chmod("rootfs/opt/becomes-dir", 0o755)


if __name__ == "__main__":
    main()
