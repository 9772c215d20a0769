#!/bin/sh
# A client of simrun workload that keeps the registers itself, and logs its requests.
while read -r request; do
	echo "request $request" >&2
	key=${request#*'"key":'} value=${request#*'"value":'}
	key=${key%%[!0-9]*} value=${value%%[!0-9]*}
	case $request in
	*'"write"'*) eval "v$key=$value" && echo '{"type":"write_ok"}' ;;
	*) eval "value=\${v$key:-null}" && echo "{\"type\":\"read_ok\",\"value\":$value}" ;;
	esac
done
