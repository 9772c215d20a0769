"""Writes small images for store.sh. The program of each prints the name that the image was given.

Usage: named_images.py STATIC_ECHO_PROGRAM
"""

import os
import random
import sys

from formats import NATIVE, Layout, digest, docker_save, docker_save_all, entry, tar, write

with open(sys.argv[1], "rb") as source:
    BASE = tar(entry("echo", source.read(), mode=0o755))


def config(name):
    return {"Cmd": ["/echo", "image " + name]}


def variants(path, present):
    layout = Layout(path)
    image = layout.image([BASE], config(path))
    absent = {**image, "digest": digest(b"absent")}
    platforms = [
        {**(image if variant == present else absent), "platform": {"os": "linux", "architecture": NATIVE, **variant}}
        for variant in ({}, {"variant": "v2"})
    ]
    index = layout.document("index.v1+json", manifests=platforms)
    layout.index(latest=index)
    write(path + ".digest", index["digest"].encode())


NAMES = ["db:7", "vendor/db:7", "queue:latest", "localhost/built:latest", "host:5000/db:7"]
docker_save_all("all.tar", {name: ([BASE], config(name)) for name in NAMES})
variants("baseline", {})
variants("v2", {"variant": "v2"})
variants("neither", None)
os.mkdir("sized")
for label in "abc":
    filler = tar(entry("filler", random.Random(label).randbytes(1 << 20)))
    docker_save(f"sized/{label}.tar", [BASE, filler], config(label), label + ":latest")
