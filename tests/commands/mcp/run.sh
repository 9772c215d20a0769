#!/usr/bin/env bash
# The protocol of simrun mcp; tests/commands/cli/mcp.sh tests its tools. Usage: run.sh [long]
#
# Without an argument, the test speaks every protocol version as raw JSON. `long` uses the official Python client
# instead. It is installed on first use, at the versions of requirements.txt, into $MCP_VENV.
set -u
here=$(realpath "$(dirname "$0")")
# shellcheck source=tests/lib/tap.sh
. "$here/../../lib/tap.sh"
SIMRUN=$(realpath "${SIMRUN:-$here/../../../build/simrun}")
export SIMRUN
venv=${MCP_VENV:-$(realpath "$here/../../..")/build/cache/mcp-venv}
work=$(mktemp -d)
trap 'cd /; rm -rf "$work"' EXIT

install_client() {
	mkdir -p "$venv" || return
	{
		flock 9 || return
		cmp -s "$here/requirements.txt" "$venv/installed.txt" && return
		python3 -m venv "$venv" && "$venv/bin/pip" install -q -r "$here/requirements.txt" &&
			cp "$here/requirements.txt" "$venv/installed.txt"
	} 9>"$venv/lock"
}

# Runs each test_* function of a script in a process and a directory of its own.
run_cases() { # PYTHON SCRIPT [ARG]
	local name text
	while read -r name; do
		if text=$(cd "$(mktemp -d -p "$work")" && timeout 300 "$1" "$here/$2" "test_$name" "${@:3}" 2>&1 </dev/null); then
			ok "${3:+$3: }${name//_/ }"
		else
			not_ok "${3:+$3: }${name//_/ }" "status $?: $(tail -n 30 <<<"$text" | cut -c1-1000)"
		fi
	done < <(sed -n 's/^\(async \)\?def test_\([a-z0-9_]*\)(.*/\2/p' "$here/$2")
}

if [ "${1-}" != long ]; then
	run_cases python3 raw.py
elif ! python3 -c 'import ensurepip' 2>/dev/null; then
	skip 'the official client' 'python3-venv is not installed'
elif text=$(install_client 2>&1); then
	for mode in auto legacy; do run_cases "$venv/bin/python" official.py "$mode"; done
else
	not_ok 'the official client is installed' "$text"
fi
done_testing
