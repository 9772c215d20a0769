#!/usr/bin/env bash
# The example passes natively and, with crashes, for one seed, run twice; and three, with a shorter
# sleep, have the same hashes two at a time, while every CPU is busy, and with a longer environment outside.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../tests/lib/command.sh"
requires redis redis-server
cd "$top" || exit 1
json=$work/json out_file=$work/out

hashes() { grep -oE '"seed":[0-9]+|"determinism_hash":"[0-9a-f]+"' "$json" | paste -d' ' - - | sort; }

if out=$(NAP=0 "$private_net" timeout -k 5 120 examples/redis/cluster.sh 2>&1); then ok 'natively'; else not_ok 'natively' "$out"; fi
succeeds 'a seed with crashes, twice' simrun -check -faults crash examples/redis/cluster.sh

short=(-q -seeds 1-3 -faults crash -env NAP=60 -json "$json" examples/redis/cluster.sh)
"$simrun" "${short[@]}" >/dev/null 2>&1
first=$(hashes)
clean 'three seeds with crashes pass' "$(grep -v '"verdict":"pass"' "$json"; [ "$(wc -l <"$json")" = 3 ] || echo 'not three seeds')"
env "LONG=$(printf '%4000s' x)" tests/lib/load.sh "$simrun" -j 2 "${short[@]}" >/dev/null 2>&1
equal 'two at a time, under load, with a longer environment outside: the same hashes' "$(hashes)" "$first"
done_testing
