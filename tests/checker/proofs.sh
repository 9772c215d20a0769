#!/usr/bin/env bash
# `simrun check`: proofs of isolation levels, and text from histories in its output. Modes: none, long, soak.
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/tap.sh
. tests/lib/tap.sh
export SIMRUN=${SIMRUN:-$PWD/simrun} PYTHONDONTWRITEBYTECODE=1
tmp=$(mktemp -d) || exit 99
trap 'rm -rf "$tmp"' EXIT
case ${1:-} in
soak) puzzles=100000 txns=1000000 ;;
long) puzzles=1500 txns=100000 ;;
*) puzzles=150 txns=5000 ;;
esac

clean "a long fork is explained in text, JSON and HTML" "$(python3 tests/checker/write_order.py fork)"
clean "an exhausted budget proves nothing" "$(python3 tests/checker/write_order.py budget)"
clean "histories that need guesses agree with brute force" "$(python3 tests/checker/write_order.py puzzles "$puzzles")"
clean "text from a history stays text" "$(python3 tests/checker/hostile_text.py)"

${CC:-cc} -std=gnu11 -O2 -I. -D_GNU_SOURCE -o "$tmp/gen" bench/checker_txn_gen.c base/{buf,mem,err,rng}.c -lxxhash -lm || exit 99
for store in serial:serializable snapshot:snapshot-isolation; do
	for layout in timed untimed grouped; do
		for keys in 5 1000; do
			"$tmp/gen" "${store%:*}" $layout "$txns" $keys 1 >"$tmp/history" || exit 99
			name="$txns $layout transactions on $keys keys are ${store#*:}"
			if "$SIMRUN" check -timeline none -consistency "${store#*:}" "$tmp/history" >"$tmp/out" 2>&1; then
				ok "$name"
			else
				not_ok "$name" <"$tmp/out"
			fi
		done
	done
done
done_testing
