#!/usr/bin/env bash
# The example passes natively and with crashes, and each seed gives the same run twice. NAP=3600 tests the whole sleep.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../tests/lib/command.sh"
requires redis redis-server
cd "$top" || exit 1
out_file=$work/out

if out=$(NAP=0 "$private_net" timeout -k 5 120 examples/redis/cluster.sh 2>&1); then ok 'natively'; else not_ok 'natively' "$out"; fi
succeeds 'two seeds with crashes, each twice' simrun -seeds 1-2 -check -faults crash -env "NAP=${NAP:-60}" examples/redis/cluster.sh
done_testing
