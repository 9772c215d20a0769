#!/usr/bin/env bash
# A server of workflows with its database in memory takes one.
# needs: temporal
# soak: it is not in Debian
set -e
HOME=$(mktemp -d)
export HOME
SIMRUN_NODE=temporal temporal server start-dev --headless >"$HOME/log" 2>&1 &
for ((i = 0; i < 100; i++)); do temporal operator cluster health 2>/dev/null | grep -q SERVING && break; sleep 0.3; done
temporal workflow start --task-queue q --type t --workflow-id w1 >/dev/null
for ((i = 0; i < 50; i++)); do temporal workflow list | grep -q w1 && break; sleep 0.2; done
temporal workflow list | grep -o 'Running *w1'
kill %1
wait || true
rm -rf "$HOME"
