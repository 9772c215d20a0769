#!/usr/bin/env bash
# Every command gives the same verdict for the same run. Usage: table.sh [COMMAND...]
# shellcheck disable=SC2317 # the commands are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out

# Each row has what the node does after its crash, the status that follows, and the reason that the command gives.
rows=('passes:0:PASS|passed' 'fails:1:a record is lost' 'panics:1:KeyError' 'exits:1:status 3'
	'stops-silently:2:without naming it|failure is unclear' 'gives-up:2:no leader' 'checks-wrongly:2:wrong arguments')

cat >node.sh <<'END'
[ -e started ] || { : >started; sync; exec sleep 1000; }
case $(cat row) in
panics) exec python3 -IS -c '{}["key"]' ;;
exits) echo 'bad configuration' >&2; exit 3 ;;
esac
echo 1 2>&- >>log || [ "$(cat row)" != stops-silently ] || exit 3
case $(cat row) in
fails) simrun fail 'a record is lost' ;;
gives-up) simrun inconclusive 'no leader' ;;
checks-wrongly) simrun prop always 'no row is lost' '>=' 3 ;;
esac
exec sleep 1000
END
printf '%s\n' 'SIMRUN_NODE=db sh node.sh &' 'sleep 20' >test.sh
faults=(-faults none -fault 'crash:node=db,at=1s,downtime=10ms' -fault 'disk-error:node=db,call=write,path=log,when=1')
hunt=(-j 1 -runs 3 -shrink 0 "${faults[@]}")

echo fails >row
exits 1 'a failure to pin' simrun "${faults[@]}" sh test.sh
capture simrun pin seed-1 "$work/pin.json"

by_run() { capture simrun "${faults[@]}" sh test.sh; }
by_sweep() { capture simrun -seeds 1-2 "${faults[@]}" sh test.sh; }
by_hunt() { capture simrun hunt "${hunt[@]}" sh test.sh; }
by_retest() { capture simrun retest -runs 2 "$work/pin.json"; }
by_flaky() { capture simrun flaky "${hunt[@]}" sh test.sh; }
by_explore() { capture simrun -explore crashes:1 "${faults[@]:2}" sh test.sh; }

# A replay only repeats a run, so it has no gaps.
by_replay() {
	capture simrun -keep "${faults[@]}" sh test.sh
	capture simrun replay seed-1 || return
	! jq -e .gaps .simrun/seed-1/result.json >/dev/null || return 2
}

merged() { # ARGUMENT...
	for k in 1 2; do capture simrun "$1" -shard "$k/2" "${@:2}" sh test.sh; done
	capture simrun merge
}
by_merged_sweep() { merged run -seeds 1-2 "${faults[@]}"; }
by_merged_hunt() { merged hunt "${hunt[@]}" -runs 4; }
by_merged_flaky() {
	capture simrun flaky -shard 1/1 "${hunt[@]}" sh test.sh
	capture simrun merge
}

by_action() {
	RUNNER_TEMP=$work/runner GITHUB_OUTPUT=$work/outputs GITHUB_STEP_SUMMARY=$work/summary HUNT_NAME=$row \
		HUNT_OPTIONS="${hunt[*]}" HUNT_COMMAND='sh test.sh' capture "$top/sdk/action/hunt.sh"
}

by_mcp() {
	local request reply

	request=$(printf '%s\n' "${hunt[@]}" | jq -cRn '{jsonrpc: "2.0", id: 1, method: "tools/call",
		params: {name: "simrun_hunt", arguments: {options: [inputs], command: ["sh", "test.sh"]}}}')
	coproc server { exec timeout 120 simrun mcp; }
	# shellcheck disable=SC2154 # coproc sets it
	local to=${server[1]} pid=$server_PID
	echo "$request" >&"$to"
	read -r reply <&"${server[0]}"
	exec {to}>&-
	wait "$pid"
	jq -r .result.structuredContent.report <<<"$reply" >"$out_file"
	return "$(jq .result.structuredContent.exit_status <<<"$reply")"
}

# pytest has only one status for a test that does not pass, but the plug-in's message tells the two apart.
by_pytest() {
	cat >test_table.py <<-'END'
		import subprocess
		def test_row():
		    subprocess.run(["sh", "test.sh"], check=True)
	END
	PYTHONDONTWRITEBYTECODE=1 PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 PYTHONPATH=$top/sdk/python/src SIMRUN=simrun COLUMNS=200 \
		capture python3 -m pytest -p simrun.pytest_plugin -p no:cacheprovider --simrun --simrun-options="${hunt[*]} -runs 2" && return
	! grep -q '^FAILED .* - Failed: INCONCLUSIVE ' "$out_file" || return 2
	return 1
}

# Prints the line with the command's verdict, if that contradicts its status or its own count of failures.
contradiction() { # STATUS
	local start=('PASS  0 ' 'FAIL  [1-9]' 'INCONCLUSIVE  0 ')

	grep -aE '^(PASS|FAIL|INCONCLUSIVE)  [0-9]' "$out_file" | grep -vE "^${start[$1]}"
}

[ $# != 0 ] || set -- run sweep hunt retest flaky explore replay merged_sweep merged_hunt merged_flaky action mcp
for command; do
	[ "$command" != pytest ] || have 'the plug-in' pytest || continue
	for entry in "${rows[@]}"; do
		IFS=: read -r row expected reason <<<"$entry"
		rm -rf .simrun
		echo "$row" >row
		"by_$command"
		status=$?
		equal "$command: the node $row" "$status$(contradiction "$expected")$(said "$reason")" "$expected"
	done
done
done_testing
