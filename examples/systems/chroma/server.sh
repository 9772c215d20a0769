#!/bin/sh
# The command `chroma run`, without the Python imports that only its other commands need.
PYTHONPATH=build/lib exec /usr/bin/python3 -B -S -c 'import sys, chromadb_rust_bindings as c; c.cli(sys.argv)' \
	run --path data/db --host 127.0.0.1 --port 7001
