"""Writes damaged, hostile and unusual images to the directory odd. Prints each refused one and its expected message.

Usage: odd_images.py OUTSIDE_DIRECTORY STATIC_PROGRAM
"""

import os
import sys
import tarfile

from formats import COMPRESS, FOREIGN, NATIVE, Layout, digest, docker_save, entry, link, tar, write

OUTSIDE = sys.argv[1]
with open(sys.argv[2], "rb") as source:
    BASE = tar(entry("ok", source.read(), mode=0o755))
RUN = {"Cmd": ["/ok"]}
SMALL = tar(entry("file", b"content"))


def layout(name, layers=(SMALL,), config=RUN, **options):
    out = Layout("odd/" + name)
    out.index(latest=out.image(layers, config, **options))
    return out


def refused(name, message, *layers, **options):
    print("odd/" + name, message)
    return layout(name, layers or (SMALL,), **options)


def hostile():
    refused("dot-dot", "uses '..'", tar(entry("../" * 20 + OUTSIDE + "/new")))
    refused("hard-dot-dot", "uses '..'", tar(link("x", "../" * 20 + OUTSIDE + "/victim", tarfile.LNKTYPE)))
    refused("hard-outside", "cannot unpack 'x'", tar(link("l", OUTSIDE), link("x", "l/victim", tarfile.LNKTYPE)))
    refused("whiteout-parent", "cannot unpack", tar(entry(".wh...")))
    refused("root-link", "cannot unpack", tar(link(".", OUTSIDE), entry("new")))
    refused("loop", "Too many levels", tar(link("a", "b"), link("b", "a"), entry("a/x")))
    refused("deep", "too long", tar(entry("d/" * 300 + "x")))
    refused("escape-sequence", "'\\x1b[2J/../x'", tar(entry("\x1b[2J/../x")))
    # Each of these names stays inside the image.
    links = [link("a", OUTSIDE), link("r", "../" * 20 + OUTSIDE), link("f", OUTSIDE + "/victim"), link("d", OUTSIDE)]
    through = [entry(name, b"x") for name in ("a/new", "r/new2", "f", OUTSIDE + "/new3", "a/.wh.victim")]
    through += [
        entry("r/.wh..wh..opq"),
        entry("d", kind=tarfile.DIRTYPE, mode=0o700),
        link("etc/hosts", links[2][0].linkname),
    ]
    layout("links", [BASE, tar(*links), tar(*through)], {**RUN, "WorkingDir": "/a/cwd"}, compressions=["", "+xz"])


def damaged():
    changed = SMALL.replace(b"content", b"CONTENT")
    write(refused("layer", "layer 1 (blobs/sha256/").blob_path(digest(SMALL)), changed)
    packed = COMPRESS["+gzip"](SMALL)
    write(refused("gzip", "its digest is", compressions=["+gzip"]).blob_path(digest(packed)), packed[:-1] + b"!")
    os.remove(refused("missing", "cannot open it: No such file").blob_path(digest(SMALL)))
    out = Layout("odd/manifest")
    image = out.image([SMALL], RUN)
    out.index(latest=image)
    write(out.blob_path(image["digest"]), b"{}")
    print("odd/manifest", "its digest is")
    Layout("odd/digest").index(latest={"digest": "sha256:../../../etc/passwd"})
    print("odd/digest", "invalid digest")
    docker_save("odd/changed.tar", [SMALL], RUN, "x:1", stored=[changed])
    print("odd/changed.tar", "its digest is")
    write("odd/cut.tar", BASE[:1000])
    print("odd/cut.tar", "runcated")
    write("odd/text", b"no archive\n" * 100)
    print("odd/text", "not a tar archive")
    write("odd/empty", b"")
    print("odd/empty", "it is an empty file")


def unusable():
    refused("arm", f"no image for linux/{NATIVE}, only for linux/{FOREIGN}", architecture=FOREIGN)
    refused("type", "'Cmd' of its configuration", config={"Cmd": "/ok"})
    refused("no-command", "it has no command", config={})
    refused("no-program", "it has no program '/ok'")
    refused("no-user", "has no user 'nemo'", config={**RUN, "User": "nemo"})
    out = Layout("odd/two")
    out.index(good=out.image([BASE], RUN), bad=out.image([SMALL], RUN))
    print("odd/two", "several images; choose one with PATH:TAG; its tags: good, bad")
    print("odd/two:ugly", "no image has the tag 'ugly'")
    print("odd/nothing", "cannot find it")
    write("odd/export.tgz", COMPRESS["+gzip"](BASE))


hostile()
damaged()
unusable()
