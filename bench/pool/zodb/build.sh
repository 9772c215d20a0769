#!/usr/bin/env bash
# shellcheck source=bench/pool/lib/build.bash
. ../lib/build.bash
# The guests have the system's Python, which cannot load the C modules of another version.
/usr/bin/python3 -m pip install -q --no-compile -t "$out/6.4" ZODB==6.4 BTrees==6.5 persistent==6.9 transaction==5.1 || exit 77
cp -r "$sdk/python/src/simrun" "$out/6.4"
cp server.py "$out"
# Runs get a copy of these files, whose times may differ.
/usr/bin/python3 -m compileall -qf --invalidation-mode unchecked-hash -x /tests/ "$out/6.4"
