#!/usr/bin/env bash
# A server of Erlang with its command-line tools, each a machine of Erlang of its own that joins it.
# needs: root rabbitmq-server rabbitmqctl
# soak: a quarter of a minute a run
set -e
HOME=$(mktemp -d)
export HOME RABBITMQ_MNESIA_BASE=$HOME/db RABBITMQ_LOG_BASE=$HOME/log RABBITMQ_NODENAME=rabbit@localhost RABBITMQ_PID_FILE=$HOME/pid
SIMRUN_NODE=rabbit rabbitmq-server >"$HOME/out" 2>&1 &
for ((i = 0; i < 60; i++)); do
	if rabbitmqctl await_startup >/dev/null 2>&1; then break; fi
	sleep 1
done
rabbitmqctl -q add_vhost test
rabbitmqctl -q list_vhosts | sort
[ "$(rabbitmqctl eval '6 * 7.')" = 42 ]
rabbitmqctl -q stop
wait
rm -rf "$HOME"
