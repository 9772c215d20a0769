#!/usr/bin/env bash
# For make check.
exec "$(dirname "$0")/../../tests/lib/example.sh" zookeeper 5 java /usr/share/java/zookeeper.jar
