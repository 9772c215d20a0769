# shellcheck shell=bash
# What the native scripts share: a node with its output in server.log, and a client.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"

start() { # [TRACER...]
	# Erlang would start its name service as a daemon, which would outlive the script.
	[ -n "${epmd-}" ] || { "$here/build/conda/bin/epmd" & epmd=$!; }
	: >server.log
	"$@" "$here/server.sh" >server.log 2>&1 &
	server=$!
	await 180 grep -qE 'Server startup complete|BOOT FAILED' server.log
}

crash() { kill -KILL "$server" && { wait "$server" || true; }; } 2>/dev/null

request() { SIMRUN_TARGET=5672 timeout 15 "$here/build/client" <<<"$1"; } # declares the queue first
