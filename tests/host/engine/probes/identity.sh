#!/bin/sh
# Prints the process's user, capabilities and environment.
echo "id=$(id)"
echo "directory=$PWD"
echo "umask=$(umask)"
# shellcheck disable=SC3028 # the engine sets HOSTNAME
echo "variables=$HOME $HOSTNAME $PATH ${FROM_IMAGE-} ${FROM_FILE-}"
echo "etc-hostname=$(cat /etc/hostname)"
while read -r name value; do
	case $name in Cap*) echo "${name%:}=$value" ;; esac
done </proc/self/status
# shellcheck disable=SC3045 # dash has it
echo "open-files=$(ulimit -n)"
[ ! -e /.dockerenv ] || echo dockerenv=exists
echo end=
