#!/bin/sh
# Starts one node with the default settings. It has its data in the current directory, and logs to standard output.
here=$(cd "$(dirname "$0")" && pwd)
export HOME="$here/build" PATH="$here/build/conda/bin:$PATH" LANG=C.UTF-8
export RABBITMQ_NODENAME=rabbit@localhost RABBITMQ_MNESIA_BASE="$PWD/data" RABBITMQ_LOGS=-
export RUNNING_UNDER_SYSTEMD=true # Erlang then replaces the shell, and gets the signals
exec "$here/build/conda/lib/rabbitmq/sbin/rabbitmq-server"
