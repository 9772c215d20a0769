#!/usr/bin/env bash
# A failure with the pinned cause fails a retest, also if an edit has changed its symptom. Usage: causes.sh [soak]
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out json=$work/runs.json
retest=(simrun retest -runs 24 -json "$json")

pin_find() { # NAME COMMAND ARGUMENT...
	exits 1 "$1" simrun "$2" -j 1 -runs 60 -until-fail "${@:3}"
	capture simrun pin -f "$(sed -n 's/^ *reproduce: .* replay //p' "$out_file" | tail -n 1)" pin.json
}

# A retest fails because of a run that has the pinned cause, but another symptom.
has_same_cause() { # NAME ARGUMENT...
	exits 1 "$1" "${retest[@]}" "${@:2}"
	json_has "$1: its run counts" '.verdict == "fail" and .same_failure == false and .only_listed == false' "$json"
}

# ---- races ----

cat >shop.c <<'END'
#include <assert.h>
#include <pthread.h>
#include <unistd.h>
int stock, orders;
void *work(void *arg) {
	stock++;
	return arg;
}
int main(void) {
	pthread_t a, b;
	pthread_create(&a, NULL, work, NULL), pthread_create(&b, NULL, work, NULL);
	pthread_join(a, NULL), pthread_join(b, NULL);
	assert(stock == 2);
}
END
edit() { sed -i "$1" shop.c && gcc -g -pthread -o shop shop.c; }
edit ''
pin_find 'a lost update' hunt ./shop
# The stored switch is for an executable that is gone, so only the hunt reaches the race.
jq '.config.switches[] |= (.file = "old" | .node = "gone")' pin.json >moved.json
edit 's/^int stock.*/&\nint expected = 2;/; s/stock == 2/expected == stock/'
answers 1 'it counts in another line, with another assertion' 'fails? with the same cause' "${retest[@]}" moved.json
says 'the race is shown' 'meanwhile writes stock in work \(shop.c:7\)'
says 'its runs count as failed' " $(jq -s 'map(select(.verdict == "fail" and (.only_listed | not))) | length' "$json") failed in"
answers 1 'JSON has its run directory' 'expected == stock' simrun replay "$(jq -r '.run_folder // empty' "$json")"
has_same_cause 'also under -for, and with two jobs' -j 2 -runs 80 -for 10m moved.json
jq 'del(.causes[].details)' moved.json >old.json
has_same_cause 'also for a pin without details' old.json
edit '/unistd/d; s/stock++;/orders++; __sync_fetch_and_add(\&stock, 1);/; s/expected == stock/expected == orders/'
answers 2 'a race of another variable in the pinned line is another failure' 'in another way \(unclear\)' "${retest[@]}" moved.json

# ---- missing syncs ----

store() { # COMMANDS MESSAGE
	cat >test.sh <<END
echo old >log; echo old >index; sync
SIMRUN_NODE=db sh -c '[ -e up ] || { : >up; sync; $1; echo saved; sleep 1; }' | grep -q saved || exit 0
[ \$(cat log index | grep -c new) = 2 ] || simrun fail '$2'
END
}
store 'echo new >>index; sync; echo new >>log' 'a record is lost'
pin_find 'a missing sync' hunt -faults power sh test.sh
store 'echo new >>index; sync; echo new >>log' 'the files differ'
sed -i s/NODE=db/NODE=store/ test.sh
# The stored fault hits nothing, so the hunt needs a run for each class of crash state.
answers 1 'it counts on another node, with another message' 'with the same cause' "${retest[@]}" -runs 48 pin.json
store 'echo new >>log; sync; echo new >>index' 'the files differ'
answers 2 'so is a missing sync of another file' 'in another way \(unclear\)' "${retest[@]}" pin.json

[ "${1-}" = soak ] || done_testing
store 'echo new >>index; sync; echo new >>log' 'the files differ'
sed -i s/NODE=db/NODE=store/ test.sh
answers 1 'a search that would fill -for leaves time for causes' 'with the same cause' "${retest[@]}" -runs 100000 -for 30s pin.json
# shellcheck disable=SC2016 # the guest expands it
sed -i '1i for i in $(seq 100); do /bin/true; done' test.sh
capture "${retest[@]}" -runs 100000 -for 3s pin.json
holds 'and it does not pass if that time is too short' "$? == 1 || $? == 2"
requires 'a test that gets a parameter' go
echo 'module shop' >go.mod
cat >stock_test.go <<'END'
package shop

import "testing"

//go:noinline
func following(n int) int { return n + 1 }

func TestAdd(t *testing.T) {
	stock, done := 0, make(chan bool)
	for i := 0; i < 2; i++ {
		go func() { stock = following(stock); done <- true }()
	}
	if <-done && <-done && stock != 2 {
		t.Fatal("lost an update")
	}
}
END
rm shop.c
pin_find 'a race in Go' flaky go test -vet=off
sed -i 's/^func TestAdd.*/&\nfor _, n := range []int{2} { t.Run("two", func(t *testing.T) {/
	s/t.Fatal.*/t.Fatalf("got %d, want %d", stock, n) }})/' stock_test.go
answers 1 'it counts in a table of subtests' 'with the same cause' "${retest[@]}" -runs 40 pin.json
done_testing
