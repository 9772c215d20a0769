#!/usr/bin/env bash
# The JSON Schemas, which `make schemas` writes beside $SIMRUN. tests/compat/ checks the files of the releases.
# shellcheck disable=SC2016 # $schema is a key, and guests expand their own variables
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/commands/schemas json=$work/json out_file=$work/out
requires schemas jq jsonschema
if [ ! -s "${simrun%/*}/config.schema.json" ]; then
	not_ok 'the schemas exist' 'run make schemas'
	done_testing
fi
mkdir "$json"

validate() { "$here/validate.py" "${simrun%/*}" "$@"; }

clean 'the schemas agree with the sources' "$("$here/sources.py" "${simrun%/*}" "$top")"

shipped() { find "$top"/{examples,bench,tests} \( -name build -o -name .simrun \) -prune -o -name "$1" -print; }
mapfile -t configs < <(shipped simrun.json)
mapfile -t pins < <(shipped '*.pin.json')
simrun init - >"$json/init"
clean 'the examples and their pin files' \
	"$(validate -config "$json/init" "${configs[@]}" "$top"/bench/deep/bugs/planted/*.json -pin "${pins[@]}")"

# ---- real outputs ----

outputs=() commands=()
# Notes the output for validation. It must have KEY, or the case tests less than it should.
writes() { # SCHEMA KEY COMMAND ARGS...
	last=$json/$3.${#outputs[@]}
	capture simrun "$3" -json "$last" "${@:4}"
	if grep -qs "\"$2\":" "$last"; then ok "$3 writes $2"; else not_ok "$3 writes $2" "$(show "$out_file")"; fi
	outputs+=("-$1" "$last") commands+=("$3")
}

cat >store.sh <<'END'
echo old >data && sync
simrun event begin
simrun prop sometimes begun true
saved=$(SIMRUN_NODE=db sh -c "echo new >>data && $1 && echo saved && sleep 3" | wc -l)
[ "$(grep -ac new data)" -ge "$saved" ] || simrun fail 'a record is lost'
END
cat >talk.pl <<'END'
use IO::Socket::INET;
my $peer = @ARGV ? IO::Socket::INET->new(LocalPort => 7000, Listen => 1)->accept : IO::Socket::INET->new('db:7000');
for (1 .. 20) { print $peer "hello\n"; <$peer>; }
END
cat >simrun.json <<'END'
{"$schema": "config.schema.json", "faults": "none", "network": {"loss": 0.2},
 "nodes": [{"name": "db", "ip": "10.0.0.1", "cmd": "perl talk.pl listen"}],
 "workload": {"name": "client", "cmd": "sleep 1; perl talk.pl"}}
END
printf 'import simrun\nsimrun.reachable("declared")\n' >declares.py
power=(-fault 'power:node=db,at=1s,lose=write:*') store=(sh store.sh true) coin=(bash -c '((SRANDOM % 2))')

writes result links run -keep -seed 2 -c simrun.json
writes result arrived_ns replay -messages all seed-2
writes result violation run -seed 18446744073709551615 -faults none -- \
	simrun workload register -targets a -for 1s -read 'echo 99999' -write true
writes result power_losses run "${power[@]}" "${store[@]}"
writes result point run -seed 3 -explore crashes:2 "${store[@]}"
writes result mutation mutate -seed 4 "${power[@]}" sh store.sh 'sync data'
writes result symptoms shrink seed-1
writes why inevitable why -samples 2 -moments 4 seed-1
writes result behaviours hunt -unreached "$json/unreached" -runs 20 -shrink 0 -faults power -shard 1/1 -shard-dir "$work/hunt" "${store[@]}"
writes result shard merge -finds "$json/finds" "$work/hunt"
says 'merge writes the faults of a find' '"faults":\["power' "$json/finds"
outputs+=(-find "$json/finds" -unreached "$json/unreached")
exits 0 'a pin file of a power loss' simrun pin seed-1.shrunk power.pin.json
jq '{"$schema": "pin.schema.json"} + .' power.pin.json >named.pin.json
writes result chosen_as retest -runs 4 named.pin.json
jq '{"$schema": "plan"} + .' .simrun/seed-1/plan.json >plan.json
answers 1 'a plan may have $schema' 'a record is lost' simrun -seed 5 -plan plan.json "${store[@]}"
echo '# edited' >>store.sh
writes result replay_outcome replay seed-1
writes flaky likelihood flaky -runs 30 -shard 1/1 -shard-dir "$work/flaky" "${coin[@]}"
exits 0 'a pin file of a flaky test' simrun pin "$(jq -r '.finds[0].run_folder' "$last")" flaky.pin.json
writes flaky finds merge "$work/flaky"
writes flaky test flaky -list "${coin[@]}"
writes catalog location catalog declares.py
writes syscalls errno syscalls
writes check witness check "$top/tests/checker/own/events.jsonl"
while IFS=$'\t' read -r file options edit status _; do
	[[ $status = [012] ]] || continue
	sed "${edit#-}" "$top/tests/checker/own/$file" >"$file"
	# shellcheck disable=SC2086 # several words
	simrun check -json - $options "$file" 2>/dev/null
done <"$top/tests/checker/own/verdicts.tsv" >"$json/histories"

clean 'these outputs, pin files and stored results' "$(validate "${outputs[@]}" -check "$json/histories" \
	-config simrun.json -pin ./*.pin.json -result .simrun/*/result.json)"

# slurm and kubernetes pass theirs to merge.
with_json() {
	simrun help all | sed -n '/^commands/,/^$/s/^  \([a-z-]*\)  .*/\1/p' | sort -u | while read -r command; do
		if simrun help "$command" 2>&1 | grep -q '^  -json FILE'; then echo "$command"; fi
	done
}
equal 'every command with -json has a case' "$(printf '%s\n' "${commands[@]}" | sort -u)" "$(with_json)"

# ---- wrong files ----

# simrun refuses those that it reads, too.
wrong=() edits=()
while read -r schema edit; do
	file=wrong${#edits[@]}
	case $schema in
	config) jq "$edit" simrun.json >"$file" && exits 129 "simrun refuses $edit" simrun -c "$file" ;;
	pin) jq "$edit" power.pin.json >"$file" && exits 125 "retest refuses $edit" simrun retest -runs 1 "$file" ;;
	result) jq "$edit" .simrun/seed-1/result.json >"$file" ;;
	*) jq -n "input | $edit" "$json/$schema".* >"$file" ;;
	esac
	wrong+=("-$schema" "$file") edits+=("$schema: $edit")
done <<'END'
config .node = []
config .["$schema"] = 1
config .duration = "soon"
config .disk = "fat"
config .network.loss = 2
config del(.nodes[0].name)
config .nodes[0].restart = "sometimes"
config .workload.comand = "true"
config .faults = {crush: true}
config .faults = {crash: {peer: "db"}}
config .faults = {partition: {spec: "thirds"}}
pin .simrun_pin = 99
pin del(.seed)
pin .config.cpus = 0
pin .config.extra = 1
pin .config.switches = [{at: "noon"}]
result .verdict = "fine"
result .extra = 1
result .power_losses[0].operations[0].extra = 1
flaky .result = "fine"
why .moments[0].extra = 1
check .parts[0].witness = "all"
catalog .[0].kind = "often"
syscalls del(.nr)
END
exits 1 'wrong files' "$here/validate.py" "${simrun%/*}" "${wrong[@]}"
for i in "${!edits[@]}"; do says_text "the schema refuses ${edits[i]}" "wrong$i: \$"; done
done_testing
