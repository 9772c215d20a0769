#!/usr/bin/env bash
# power_example.sh NAME BUDGET TEXT FAULTS PROGRAM...: what is shown of an examples/NAME/cluster.sh that is about losses of power:
# it passes natively; with SAFE=1 it passes SEEDS seeds (default 4) under FAULTS, words of simrun's command
# line; else one of BUDGET seeds fails and says TEXT, with the operations that were lost, and comes again with the same hash.
# BUDGET 0: there is nothing to find, the example is a control alone. TWICE=1: each seed of the control is run twice and compared.
set -u
# shellcheck source=tests/lib/example_begin.bash
. "$(dirname "$0")/example_begin.bash"
name=$1 budget=$2 text=$3 seeds=${SEEDS:-4}
read -ra faults <<<"$4"
shift 4
begin "$name" "$@"

native_begin env SAFE=1 NAP=0 "$cluster"
succeeds "what is made durable is there after a loss of power: $seeds seeds" \
	"$simrun" -seeds "1-$seeds" -j 2 -fault-counts ${TWICE:+-check} -env SAFE=1 "${faults[@]}" "$cluster"
losses=$(awk '$1 == "power" { print $3 }' "$out_file")
holds "${losses:-0} losses of power in them" 'losses >= 1'
native_end natively
[ "$budget" -gt 0 ] || done_testing

"$simrun" -seeds "1-$budget" -until-fail -env SAFE= "${faults[@]}" "$cluster" >log 2>&1 </dev/null
seed=$(sed -n 's/^FAIL seed \([0-9]*\) .*/\1/p' log)
if [ -z "$seed" ]; then
	not_ok "without: one of $budget seeds fails" <log
	done_testing
fi
hash=$(sed -n 's/^ *determinism hash \([0-9a-f]*\) .*/\1/p' log)
# -fault-counts selects the long form, which lists every lost operation.
"$simrun" -seed "$seed" -fault-counts -json json -env SAFE= "${faults[@]}" "$cluster" >log 2>&1 </dev/null
clean "without: seed $seed of $budget fails, and again" \
	"$(diff <(echo "$? $(grep -oE '"determinism_hash":"[0-9a-f]+"' json | cut -d'"' -f4)") <(echo "1 $hash"))"
says_text "$text" "$text" log
says 'the operations are listed' '^ +(lost|torn|reordered) ' log
done_testing
