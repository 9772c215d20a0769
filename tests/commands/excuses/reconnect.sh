#!/usr/bin/env bash
# An app that tries $1 times to reach its database again, and a driver that retries its requests for a minute.
# The app is healthy while ./connected exists. Each of the driver's attempts is a TCP connection.
# The app's sleep of 30 s is the timeout that a hunt's long outage outlasts.
# shellcheck disable=SC2016 # the nodes expand what is in single quotes
SIMRUN_NODE=db ./till &
sleep 0.1
SIMRUN_NODE=app bash -c 'sleep 30 & for ((failures = 0; failures < $0; failures++)); do
		if (: <>/dev/tcp/127.0.0.1/7100) 2>/dev/null; then : >connected; failures=0; else rm -f connected; fi
		sleep 1
	done
	sleep 999' "$1" &
simrun setup-complete
for _ in 1 2 3 4; do
	for _ in {1..30}; do
		sleep 2
		(: <>/dev/tcp/127.0.0.1/7100) 2>/dev/null && [ -e connected ] && continue 2
	done
	echo 'request failed: HTTP Error 503: Service Unavailable' >&2
	exit 1
done
