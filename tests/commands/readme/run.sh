#!/usr/bin/env bash
# Checks README.md and the page of its first hunt. Runs each command of the table in docs/README.md in an empty
# directory. The suite supplies the programs and the RUN that a command names, and cuts its budget.
# A row without a test fails.
# run.sh [REGEX]: only the commands that match; "README" selects the checks of README.md.
# WHOLE=1 adds the hunt of the README's cluster, which takes a minute of all CPUs, and the find of
# examples/systems/README.md, which builds etcd.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
lost='driver: an acknowledged write is lost'
power_loss=power:node=primary,at=7s,policy=all-lost # makes tests/commands/readme/cluster.sh lose a write

code_block() { # PAGE LANGUAGE [NUMBER]
	awk -v fence="\`\`\`$2" -v wanted="${3-1}" '
		$0 == fence && ++found == wanted { inside = 1; next }
		inside && /^```/ { exit }
		inside' "$top/$1"
}

# ---- the README's scripts ----

# The hunt must give the cause that examples/first/README.md shows, and pass with the remedy that it gives.
# shellcheck disable=SC2016 # the backquotes are Markdown's
first_hunt() {
	local page=examples/first/README.md command cause remedy
	command=$(code_block $page console | sed -n 's/^\$ //p')
	cause=$(code_block $page console | grep 'never made durable')
	remedy=$(sed -n 's/.* With `\(.*\)` before the `insert`, the hunt passes.*/\1/p' "$top/$page")
	code_block $page sh >commit.sh
	chmod +x commit.sh
	# CI makes this hunt anyway, in examples/first/demo.sh.
	[ -z "${WHOLE-}" ] || answers 1 'README: the hunt fails' '^failure 1 of 1, .*a committed row is lost' \
		bash -c "${command/hunt/hunt -runs 200}"
	# The first find differs between hosts, and one that needs several power losses has another sentence.
	answers 1 'README: it fails with one power loss after the last commit' '^  (cause|fault):  db loses power' \
		bash -c "${command/hunt/hunt -runs 2 -fault power:node=db,at=2303ms,downtime=1ms,policy=all-lost}"
	clean 'README: it names the cause that the page shows, and the demo has this script' \
		"$(grep -qxF -- "${cause:-?}" "$out_file" || show "$out_file"; cmp commit.sh "$top/examples/first/commit.sh")"
	sed -i "s/\"insert/\"$remedy insert/" commit.sh
	succeeds 'README: it passes with the remedy' bash -c "${command/hunt/hunt -runs 30}"
	says 'README: that hunt had power losses' 'power loss discarded file operations: [1-9]' .simrun/passed.html
}

# Runs the two commands that examples/systems/README.md gives for its find in etcd. Each line that the page
# shows must be in their output, apart from its numbers, which depend on the host.
readme_find() {
	local numbers='s/[0-9a-f]{16}|[0-9]+(\.[0-9]+)?/N/g' time_limit=1800 status shown
	cd "$top/examples/systems/etcd" || return
	capture ../lib/install.sh
	status=$?
	[ $status != 77 ] || { skip 'README: the find in etcd' "$(tail -n 1 "$out_file")" && return; }
	equal 'README: etcd installs' $status 0
	rm -rf .simrun/stale-db.*
	answers 1 'README: the pin of etcd fails' 'fails in the same way' bash -c "$(grep '^    simrun retest ' ../README.md)"
	capture bash -c "$(grep '^    simrun shrink ' ../README.md)"
	shown=$(code_block examples/systems/README.md console | grep -vxF '...' | sed -E "$numbers")
	empty 'README: the find has the lines that its page shows' \
		"$(grep -vxFf <(sed -E "s/^FAIL seed .* real /FAIL ... /; $numbers" "$out_file") <<<"${shown:-the page shows no find}")"
}

# Counts the rows of examples/systems/bugs-found.md that end with a pin file. A find was known before if its column
# "Report" has a text that does not begin with "no", or if its row says "Known before".
readme_counts() {
	local all posix known
	read -r all posix known < <(awk -F ' *[|] *' '
		/^## / { is_posix = /-disk posix/ }
		/^[|].* Command [|]$/ { has_reports = $(NF - 2) == "Report" }
		/^[|].*[.]pin[.]json` [|]$/ {
			all++
			posix += is_posix
			known += /Known before/ || (has_reports && $(NF - 2) !~ /^($|no |none)/)
		}
		END { print all, posix, known }' "$top/examples/systems/bugs-found.md")
	says_text 'README: the number of pinned finds' "[$all pinned finds]" "$top/README.md"
	says_text 'README: those that need -disk posix' " $posix need \`-disk posix\`" "$top/README.md"
	says_text 'README: those that were known before' " $known were known before" "$top/README.md"
}

# The README's first example is an excerpt of the guide that tests/commands/tutorial/ runs.
readme_example() {
	local shown
	shown=$(code_block README.md console | grep -vxF '...')
	empty 'README: the guide has each line of its first example' \
		"$(grep -vxFf "$top/docs/guides/production-bug.md" <<<"${shown:-the README shows no find}")"
	holds 'README: it has at most 1,200 words' "$(wc -w <"$top/README.md") <= 1200"
}

# Checks the commands of the table "Where to start". Most are also rows of the manual's table, which this suite runs.
# tests/commands/starter/ hunts the templates, and tests/network/compose/ tests Compose projects.
# shellcheck disable=SC2016 # the backquotes are Markdown's
readme_table() {
	local commands command
	mapfile -t commands < <(sed -n 's/^|[^|]*| `\(simrun [^`]*\)` |.*/\1/p' "$top/README.md")
	holds 'README: it has the table of first commands' "${#commands[@]} >= 5"
	for command in "${commands[@]}"; do
		cd "$(mktemp -d "$work/XXXXXX")" || return
		case $command in
		'simrun init '*) answers 0 "README: $command" '^wrote ' bash -c "$command" ;;
		*' -compose '*) says_text "README: the guide has $command" "$command" "$top/docs/guides/compose.md" ;;
		*) says_text "README: the manual's table has $command" "| \`$command\` |" "$top/docs/README.md" ;;
		esac
	done
}

# The hunt runs as written. Its budget is wall-clock time, so the number of finds and their faults depend on the host.
readme_cluster() {
	local command one_run hash
	command=$(grep '^    simrun hunt .*cluster\.sh' "$top/README.md")
	one_run=$(grep '^    simrun -seed .*cluster\.sh' "$top/README.md")
	code_block README.md sh >cluster.sh
	chmod +x cluster.sh
	fails_with 'README: its seed gives a stale read' '^linearizability: .*stale read' bash -c "$one_run"
	hash=$(last_hash)
	capture bash -c "$one_run"
	equal 'README: the same seed gives the same run' "$(last_hash)" "$hash"
	fails_with 'README: also on a host whose programs start more slowly' ' stale read' \
		bash -c "${one_run/.\/cluster.sh/sh -c \"sleep 0.05; ./cluster.sh\"}"
	succeeds 'README: the cluster passes without faults' simrun -faults none ./cluster.sh
	[ -n "${WHOLE-}" ] || return 0
	answers 1 'README: its hunt shows that' '^failure [0-9]+ of .*: key [0-9]+: ' bash -c "$command"
	says 'README: that hunt also has runs that pass' '^[0-9]+ runs: [1-9][0-9]* passed'
	grep -aoE '^[0-9]+ runs: .*' "$out_file" | sed 's/^/# /'
}

# ---- what the commands name ----

buggy_cluster() { cp "$top/tests/commands/readme/cluster.sh" .; }
fix_cluster() { sed -i 's/#fix //' cluster.sh; }

# RUN fails because of the first of its two faults.
failing_run() {
	buggy_cluster
	capture simrun -fault "$power_loss" -fault pause:node=primary,at=17s,for=1ms ./cluster.sh
}

# RUN is a run of the script in "Writing a test".
redis_run() {
	code_block docs/guides/writing-a-test.md bash >cluster.sh
	chmod +x cluster.sh
	succeeds "$row: the guide's script passes" simrun -keep -faults none ./cluster.sh
}

flaky_go_module() {
	printf 'module flaky\n\ngo 1.27\n' >go.mod
	cat >order_test.go <<-'END'
		package flaky

		import "testing"

		func TestOrder(t *testing.T) {
			for key := range map[int]bool{0: true, 1: true, 2: true, 3: true, 4: true, 5: true, 6: true, 7: true} {
				if key > 1 {
					t.Fatal("it depends on the order of a map")
				}
				break
			}
		}
	END
	go test -run '^$' ./... >/dev/null # fills the build cache, as a user's earlier runs have
}

stale_history() {
	cat >history.edn <<-'END'
		{:type :invoke, :f :write, :value 1, :process 0}
		{:type :ok, :f :write, :value 1, :process 0}
		{:type :invoke, :f :read, :value nil, :process 1}
		{:type :ok, :f :read, :value nil, :process 1}
	END
}

# ---- the tests ----

# Runs $row as a shell would. If TEXT is given, REPLACEMENT takes its place, to cut the budget or to supply input.
row_gives() { # STATUS REGEX [TEXT REPLACEMENT]
	local command=${row/RUN/seed-1}
	command=${command/FILE/history.edn}
	[ $# = 2 ] || command=${command/"$3"/"$4"}
	answers "$1" "$row" "$2" bash -c "$command"
}

test_search() {
	case $row in
	'simrun hunt -for 1h -corpus '*)
		buggy_cluster
		row_gives 1 "$lost" '-for 1h' "-for 1h -runs 3 -shrink 4 -fault $power_loss"
		capture bash -c "${row/-for 1h/-runs 2 -shrink 0 -fault $power_loss}"
		says "$row: the next hunt continues" '^corpus .*: [1-9][0-9]* records? read'
		;;
	'simrun hunt -until-fail ./program')
		"${CC:-cc}" -O1 -g -pthread -o program "$top/tests/threads/switches/programs/lock_order.c"
		row_gives 1 '^failure 1 .*deadlock' hunt 'hunt -runs 100'
		;;
	'simrun hunt -html report.html '*)
		buggy_cluster
		row_gives 1 "$lost" hunt "hunt -runs 2 -shrink 4 -fault $power_loss"
		says "$row: the page has the failure" 'an acknowledged write is lost' report.html
		;;
	'simrun -seeds '*' ./cluster.sh')
		buggy_cluster
		# A sweep has no power losses by default, but a crash makes the node write again.
		echo 'if uniq -d log | grep -q .; then simrun fail "a write is repeated"; fi' >>cluster.sh
		row_gives 1 '^FAIL seed .*a write is repeated' 1-5000 1-200
		;;
	'simrun flaky go test ./...')
		have "$row" go && flaky_go_module || return
		row_gives 1 ' 1 flaky' flaky 'flaky -runs 20 -shrink 4'
		says "$row: the test is the flaky one" 'it depends on the order of a map'
		;;
	'simrun -explore crashes '*)
		buggy_cluster
		row_gives 1 '^FAIL primary loses power '
		;;
	'simrun mutate '*)
		buggy_cluster && fix_cluster
		row_gives 0 'fsync of files +noticed in' 1-100 1-10
		;;
	*) not_ok "$row" 'tests/commands/readme/run.sh has no test for this command' ;;
	esac
}

test_stored_run() {
	case $row in
	'simrun replay -v RUN')
		failing_run
		row_gives 1 '^the same run as recorded'
		says "$row: has the failure" "^FAIL seed 1 .*$lost"
		;;
	'simrun shrink RUN')
		failing_run
		row_gives 1 '^seed 1 fails with 1 of its 2 faults'
		;;
	'simrun why RUN')
		failing_run
		row_gives 0 '^the failure became inevitable between 7\.0' why 'why -samples 2'
		;;
	'simrun replay -until 4s -exec '*)
		have "$row" redis-server redis-cli && redis_run && row_gives 0 '^1$'
		;;
	'simrun replay -until 4s -gdb primary RUN')
		have "$row" redis-server redis-cli gdb && redis_run &&
			GDB='gdb -nx -batch -ex reverse-stepi -ex backtrace' row_gives 0 '^#[0-9]+ .* aeMain '
		;;
	'simrun replay -trace calls RUN')
		failing_run
		row_gives 1 '^the same run as recorded'
		says "$row: the trace has syscalls" '"type":"call"' .simrun/seed-1/trace.jsonl
		;;
	'simrun pack RUN')
		failing_run
		row_gives 0 'seed-1\.tar\.zst'
		mv .simrun/seed-1.tar.zst . && rm -r .simrun cluster.sh
		answers 1 "$row: the archive replays alone" '^the same run as recorded' simrun replay seed-1.tar.zst
		;;
	'simrun retest RUN')
		failing_run
		fix_cluster
		row_gives 0 '^PASS .* 20 runs: 20 passed' retest 'retest -runs 20'
		;;
	'simrun pin RUN '*)
		failing_run
		row_gives 0 'lost-write\.pin\.json'
		rm -r .simrun
		answers 1 "$row: the pin file fails" 'fails in the same way' simrun retest -runs 1 lost-write.pin.json
		;;
	*) not_ok "$row" 'tests/commands/readme/run.sh has no test for this command' ;;
	esac
}

test_row() {
	case $row in
	'simrun check -history FILE')
		stale_history
		row_gives 1 'is not linearizable'
		;;
	'simrun init')
		row_gives 0 'simrun\.json'
		fails_with "$row: simrun starts the file's workload" 'client exited with status 127' simrun -c simrun.json
		;;
	'simrun mcp')
		printf '{"jsonrpc":"2.0",%s}\n' '"id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18"}' \
			'"method":"notifications/initialized"' '"id":2,"method":"tools/list"' >"$work/requests"
		row_gives 0 '"name": ?"simrun_hunt"' mcp "mcp <$work/requests"
		;;
	*RUN*) test_stored_run ;;
	*) test_search ;;
	esac
}

# Every row of the table must have a command, so that another way of writing one cannot hide it.
# shellcheck disable=SC2016 # the backquotes are Markdown's
mapfile -t rows < <(awk '$0 == "| To | Run |" { getline; inside = 1; next } inside && !/^\|/ { exit } inside' \
	"$top/docs/README.md" |
	sed -E 's/^\|[^|]*\| `(.*)` \|$/\1/')
holds 'the manual has the table' "${#rows[@]} >= 10"
for row in "${rows[@]}"; do
	[[ $row =~ ${1-.} ]] || continue
	cd "$(mktemp -d "$work/XXXXXX")" || exit 1
	test_row
done
if [[ README =~ ${1-.} ]]; then
	cd "$(mktemp -d "$work/XXXXXX")" || exit 1
	have 'README: the first hunt' sqlite3 && first_hunt
	have 'README: the cluster' redis-server && readme_cluster
	readme_counts
	readme_example
	readme_table
	[ -z "${WHOLE-}" ] || readme_find
fi
done_testing
