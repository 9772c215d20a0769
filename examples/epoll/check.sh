#!/usr/bin/env bash
# For make check-long.
exec "$(dirname "$0")/../../tests/lib/example.sh" epoll 5 cc
