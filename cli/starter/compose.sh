#!/bin/bash
#
# The services run as nodes, each in its image. This script starts when all of them are healthy, and faults begin then.
# It uses the host's programs, and reaches a service by its name, or through a published port on localhost.

# Repeats a command until it succeeds. Any request can fail under faults, so every step uses this.
# Each attempt may take 10 seconds, or longer with a prefix such as: limit=30 await ...
await() { # MESSAGE COMMAND...
	for _ in {1..150}; do
		timeout "${limit:-10}" "${@:2}" && return
		sleep 2
	done
	simrun fail "$1"
}

# Waits until each service passes its health check, or else accepts connections.
await_services() {
	# shellcheck disable=SC2016,SC2034 # the checks of ports give this to another shell
	local connect=': <"/dev/tcp/$0/$1"'
	: CHECKS
}

# 1. Wait for the services.
await_services

# 2. Give them work. Replace the sleep by your own requests, for example:
#    await 'an order could not be placed' curl -sSf -X PUT http://web:8080/orders/1
sleep 5

# 3. Stop the faults, and check what your system promises. As it is, this only checks that every service is back.
simrun quiet 1h
await_services
