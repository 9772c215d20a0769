#!/usr/bin/env bash
# One search from end to end for each capability whose own suite is too long for make check.
# Usage: run.sh tls|uring|messages|finds|failed
# shellcheck disable=SC2016,SC2317 # the guests expand these, and the parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
hunt=(simrun hunt -j 1 -runs 60 -until-fail)

replays() {
	find=$(sed -n 's/^ *reproduce: .* replay //p' "$out_file" | tail -n 1)
	answers 1 'the find replays' '^the same run as recorded$' simrun replay "$find"
}

tls() {
	have TLS openssl redis-server redis-cli || return
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db -keyout key.pem -out cert.pem 2>/dev/null
	answers 1 'a hunt finds a retry inside TLS' 'sends "INCR.*orders" to db' \
		"${hunt[@]}" -dependency db -faults lost-message sh "$top/tests/network/tls/retry.sh"
	says 'and shows its plaintext' 'driver -> db .* INCR orders'
	replays
}

uring() {
	gcc -g -D_GNU_SOURCE -pthread -o steps "$top/tests/faults/uring/steps.c" || exit 1
	answers 1 'a hunt finds a sync of io_uring that overtakes its write' 'issued before the write completed' "${hunt[@]}" \
		sh -c 'case $(SIMRUN_NODE=db ./steps write sync wait) in *a=4096*"file: -"*) exit 1 ;; esac'
	replays
}

messages() {
	gcc -O1 -static -o shop "$top/tests/search/messages/shop.c" || exit 1
	answers 1 'a hunt finds a late message' 'sends "CLIENT.*shop\\n" to db, the (message|reply) is held back' "${hunt[@]}" \
		-dependency db sh -c 'SIMRUN_NODE=db ./shop & sleep 0.1; simrun setup-complete; ./shop handshake'
	replays
}

finds() {
	local store=(-runs 6 -fault 'power:node=n1,at=700ms,policy=all-lost,downtime=1ms' -disk ext4
		sh -c 'SIMRUN_NODE=n1 ./store write | ./store check')
	gcc -g -o store "$top/tests/search/finds/store.c" && mkdir data known && touch data/{a,b} || exit 1
	answers 1 'a find has its remedy' 'verified: the run passes when simrun adds this sync' simrun hunt "${store[@]}"
	replays
	capture simrun pin "$find" known/sync.json
	answers 0 '-known accepts it' '^known, in ' simrun hunt -known known "${store[@]}"
}

failed() {
	cp "$top/tests/search/flaky/projects/late/python/test_late.py" .
	echo '<testsuite><testcase name="test_stages"><failure>test_late.py:15: AssertionError</failure></testcase></testsuite>' >ci.xml
	answers 1 "-failed reproduces a job's failure" '^reproduced: ' \
		env PATH=/usr/bin:/bin "$simrun" flaky -j 1 -runs 60 -shrink 0 -failed ci.xml python3 -m unittest
	replays
}

"$1"
done_testing
