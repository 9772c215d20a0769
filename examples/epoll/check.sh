#!/usr/bin/env bash
# For make soak.
exec "$(dirname "$0")/../../tests/lib/example.sh" epoll 5 cc
