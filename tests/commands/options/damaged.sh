# shellcheck shell=bash
# Every command that reads a run directory refuses a damaged one, in one line that names the file.

exits 1 'a failing run' simrun -timeout 5m -faults none false
mv .simrun/seed-1 whole

mcp_call() { # TOOL ARGUMENTS
	jq -nc --arg tool "$1" --argjson arguments "$2" '
		{jsonrpc: "2.0", id: 1, method: "initialize",
		 params: {protocolVersion: "2025-03-26", capabilities: {}, clientInfo: {name: "test", version: "1"}}},
		{jsonrpc: "2.0", method: "notifications/initialized"},
		{jsonrpc: "2.0", id: 2, method: "tools/call", params: {name: $tool, arguments: $arguments}}' >requests
	rm -f answers ended
	# The server ends with its input, so that stays open until the answer is there.
	# shellcheck disable=SC2094
	{
		cat requests
		for _ in $(seq 600); do if [ -e ended ] || grep -qs '"id": *2' answers; then break; else sleep 0.05; fi; done
	} | {
		simrun mcp >answers
		touch ended
	}
	jq -c 'select(.id == 2) | .result | [.isError, .content[0].text]' answers >out
}

# Prints the commands that do not refuse ./bad properly.
not_refused() { # FILE
	local command status
	for command in replay shrink why retest pin pack 'export -html' 'export -perfetto'; do
		# shellcheck disable=SC2086 # several words
		capture simrun $command ./bad
		status=$?
		[[ $status = 125 || ($status = 129 && $command = export* && ! -e bad/run.json) ]] &&
			[ "$(wc -l <out)" = 1 ] && grep -qE "$1|not a run directory" out || echo "$command: $status $(cat out)"
	done
	compgen -G 'bad.*'
}

refused() { # FILE HOW COMMAND...: the command, with the file's path added, damages it
	rm -rf bad bad.* && cp -r whole bad && "${@:3}" "bad/$1" || exit 1
	empty "$1 $2" "$(not_refused "$1")"
}

edit() { jq "$1" "$2" >edited && mv edited "$2"; }
cut_off() { truncate -s $(($(stat -c %s "$1") / 2)) "$1"; }
make_fifo() { rm "$1" && mkfifo "$1"; }

for file in run.json result.json plan.json inputs.json; do
	refused $file 'is cut off' cut_off
	refused $file 'is empty' truncate -s 0
	refused $file 'is an empty object' edit '{}'
	refused $file 'is a list of numbers' edit '[1]'
	refused $file 'is a pipe' make_fifo
	[ $file = inputs.json ] || refused $file 'is missing' rm # runs of 0.1.0 have no inputs.json
done
refused run.json 'has text for a number' edit '.config.cpus = "2"'
refused run.json 'has a number for a truth value' edit '.config.name_server = 1'
refused run.json 'lacks an unknown behaviour' edit '.config.without = ["UNKNOWN"]'
refused run.json 'has a later format' edit '.format += 1'
refused run.json 'has the behaviour of a later release' edit '.config.behaviour += 1'
says 'which needs a later simrun' "'behaviour' is [0-9]+, but .*; use a later simrun"
refused run.json 'has a number for the scenario' edit '.config.scenario = 1'
refused run.json 'has text for the binaries' edit '.binaries = "x"'
refused result.json 'has a number for the class' edit '.class = 1'
refused result.json 'has half a hash' edit '.determinism_hash |= .[:8]'
refused plan.json 'has text for the faults' edit '{faults: "crash"}'

refused result.json 'is cut off, for the MCP tools' cut_off
for tool in replay shrink why retest pin pack export read; do
	case $tool in
	retest) arguments='{"targets": ["./bad"]}' ;;
	export) arguments='{"run": "./bad", "html": true}' ;;
	*) arguments='{"run": "./bad"}' ;;
	esac
	mcp_call simrun_$tool "$arguments"
	says "the MCP tool $tool refuses it" '^\[true,.*result\.json is damaged'
done

rm -rf bad && cp -r whole bad
answers 1 'the whole directory replays' 'the same run as recorded' simrun replay ./bad
exits 0 'and is pinned' simrun pin ./bad
exits 0 'and exported' simrun export -html ./bad
rm bad/{result,plan,inputs}.json
answers 1 'a run that was killed under -keep replays' 'no recorded result to compare with' simrun replay ./bad
