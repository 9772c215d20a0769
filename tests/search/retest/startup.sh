#!/usr/bin/env bash
# The neighbours of a retest share a long start-up, unless the failure may begin there.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out

script() { # LAST_COMMAND
	cat >test.sh <<EOT
for i in \$(seq 500); do : >/dev/null; done
SIMRUN_NODE=n1 sleep 9 &
sleep 0.1; simrun setup-complete; sleep 0.2
$1
EOT
}
# Prints two numbers of close neighbours: the most that are reseeded at one time, and those with another first seed.
seeds() { # JSON
	jq -sc 'map(select(.chosen_as == "close" and .neighbour > 1))
		| [(map(.plan[] | select(startswith("reseed:")) | sub(".*at="; "")) | group_by(.) | map(length) | max // 0),
		   (map(select(.seed != 1)) | length)]' "$1"
}

script 'simrun fail late'
exits 1 'a fault after start-up' simrun -fault pause:node=n1,at=0.2s,for=10ms sh test.sh
mv .simrun/seed-1 .simrun/late
exits 1 'a fault in start-up' simrun -fault pause:node=n1,at=0.05s,for=10ms sh test.sh
script true
exits 0 'the first is fixed' simrun retest -j 1 -runs 64 -accept idle-pin -json "$work/late.json" .simrun/late
equal 'most new seeds begin after start-up, but not all' "$(seeds "$work/late.json" | jq '.[0] > .[1] and .[1] > 0')" true
exits 0 'the second is fixed' simrun retest -j 1 -runs 16 -accept idle-pin -json "$work/early.json" seed-1
equal 'all its new seeds change start-up' "$(seeds "$work/early.json" | jq '.[0] <= 1 and .[1] > 0')" true
done_testing
