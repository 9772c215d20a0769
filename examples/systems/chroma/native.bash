# shellcheck shell=bash
# What the native scripts share: a copy of the installed collection, whose vector index is in $index.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"
cp -a "$here/data" . && ln -s "$here/build" .
# shellcheck disable=SC2034 # the scripts use it
index=$(realpath data/db/*/)

request() { echo "{\"msg_id\":1,$1}" | SIMRUN_TARGET=7001 build/client; } # MEMBERS
get() { request "\"type\":\"read\",\"key\":$1"; }                         # KEY
refuses() { get 0 | grep -q refused; }
answers() { ! refuses; }

# Starts the server under strace, which writes to the file "calls". The server ends with strace.
start() { # [OPTION...]
	[ $# != 0 ] || set -- --seccomp-bpf -e trace=none
	strace -fqqy -o calls "$@" setpriv --pdeathsig KILL "$here/server.sh" >>log 2>&1 &
	await 60 answers
}

crash() {
	kill -KILL $! 2>/dev/null || true
	await 60 refuses
}

# The last of these writes makes Chroma save the index.
write_twenty() {
	for n in {1..20}; do request "\"type\":\"write\",\"key\":$n,\"value\":$n"; done
}
