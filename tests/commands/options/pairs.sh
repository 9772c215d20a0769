# shellcheck shell=bash
# shellcheck disable=SC2154 # run.sh sources tests/lib/command.sh
# Every command honours each option that it accepts, and refuses the others. The options come from the commands' help,
# so a new one fails here until effects.txt has a line for it.
#
# Each command is run once without options, where no check may hold, and once for each scene of effects.txt.
# shellcheck disable=SC2317 # effects.txt calls these functions

commands=(run explore hunt flaky mutate replay shrink why retest)
out_file=$work/out
results=$work/results # where options write; guests do not read it
log=$results/runs

# ---- the program ----

# A node syncs some files. In the mode "fragile" it cannot start twice. In the mode "careful", the driver notices if the
# only file is lost. The mode "robust" always passes.
cat >node.sh <<'END'
[ "$1" = careful ] && echo 1 >data && sync data && exec sleep 1000
[ "$1" = fragile ] && [ -e started ] && exec simrun fail 'it started twice'
: >started
sync started .
for line in 1 2; do echo $line >>data; sync data; done
echo node speaks
exec sleep 1000
END
cat >driver.sh <<'END'
SIMRUN_NODE=db sh node.sh $1 &
echo driver speaks
echo done >"$2"
sleep 1
[ "$1" != careful ] || [ -s data ]
END
# For simrun flaky. In the mode "fragile" there are two tests, so that it can stop after the first.
cat >ctest <<'END'
#!/bin/sh
jq -n --arg mode "$1" '{tests: [("first", "second") | select(. == "first" or $mode == "fragile") |
	{name: ., command: ["sh", "driver.sh", $mode, "written"]}]}'
END
chmod +x ctest
chmod 644 node.sh
echo '<testsuite><testcase name="gone"><failure/></testcase></testsuite>' >failed.xml
echo '{"cpus": 5}' >five.json
echo '{"version": 1, "faults": [{"kind": "power", "id": "planned", "node": "db", "at": "500ms"}]}' >plan.json
printf 'import simrun\nsimrun.reachable("in the catalog")\n' >declares.py
mkdir -p templates/one && printf '#!/bin/sh\nsleep 1000\n' >templates/one/singleton_driver_a && chmod +x templates/one/*
echo '{"services": {"idle": {"image": "plain"}}}' >compose.json
python3 "$top/tests/network/compose/example_images.py" idle.tar plain
export XDG_CACHE_HOME=$work/cache
touch secret
export FROM_OUTSIDE=1

crash=crash:node=db,at=300ms,downtime=10ms
# With four faults, shrinking has two new halves to try at once.
exits 1 'a failure to store' simrun -timeout 5m -fault $crash -fault pause:node=db,call=fsync,when=1,for=1ms \
	-fault pause:node=db,call=fsync,when=2,for=1ms -fault pause:node=db,call=fsync,when=3,for=1ms \
	sh driver.sh fragile written
mkdir "$work/pins" && capture simrun pin seed-1 "$work/pins/stored.pin.json"
mv .simrun/seed-1 "$work/stored"
exits 0 'a pass to store' simrun -timeout 5m -keep -fault $crash sh driver.sh careful written
sed -i 's/"300ms"/"1h"/' .simrun/seed-1/plan.json # its fault no longer fires
mv .simrun/seed-1 "$work/stored-careful"

# Runs a command with the program in one of its modes. The options come after the command's own, and override them.
attempt() { # COMMAND MODE OPTION...
	local command=$1 mode=$2 stored=$work/stored words last=(sh driver.sh "$2" written)
	shift 2
	case $command in
	run) words=(run) ;;
	explore) words=(run -explore crashes:2) ;;
	hunt) words=(hunt -runs 3 -shrink 0) ;;
	flaky) words=(flaky -runs 3 -shrink 0) last=(./ctest "$mode") ;;
	mutate) words=(mutate) ;;
	replay) words=(replay) ;;
	shrink) words=(shrink -runs 8) ;;
	why) words=(why -samples 2 -moments 2) ;;
	retest) words=(retest -runs 4) ;;
	esac
	[[ $command != mutate || ${1:-} = -plan ]] || words+=(-fault 'power:node=db,at=500ms,downtime=10s')
	case $command/$mode in
	run/fragile | mutate/fragile) words+=(-seeds 1-3 -fault "$crash") ;;
	hunt/fragile | flaky/fragile) words+=(-runs 6 -fault "$crash") ;;
	replay/* | shrink/* | why/* | retest/*) last=(seed-1) ;;
	esac
	[ "$mode" != careful ] || stored+=-careful
	rm -rf .simrun written "$results"
	mkdir .simrun "$results"
	[ "${last[0]}" != seed-1 ] || cp -r "$stored" .simrun/seed-1
	touch "$log"
	[ "${1:-}" != -inputs ] || chmod 755 node.sh # a changed input
	SIMRUN_DEBUG_RUNS=$log capture "$simrun-debug" "${words[@]}" "$@" "${last[@]}"
	[ "${1:-}" != -inputs ] || chmod 644 node.sh
}

# ---- the checks of effects.txt ----

each() { [ -s "$log" ] && ! grep -qvE -- "$1" "$log"; }
some() { grep -qE -- "$1" "$log"; }
none() { [ -s "$log" ] && ! some "$1"; }
runs() { wc -l <"${1:-$log}"; }
fewer_runs() { (($(runs) > 0 && $(runs) < $(runs "$work/plain-$mode"))); }
more_runs() { (($(runs) > $(runs "$work/plain-$mode"))); }
choices() { jq -c '[.seed, .config.faults]' "$1"; }
other_runs() { [ -s "$log" ] && [ "$(choices "$log")" != "$(choices "$work/plain-$mode")" ]; }
prints() { grep -qaE -- "$1" "$out_file"; }
exists() { compgen -G "$1" >/dev/null; }
holds() { grep -qsE -- "$2" "$results/$1"; }

# ---- the pairs ----

options_of() { # COMMAND
	simrun help "${1/explore/run}" | sed -n '/^options:/,$ s/^  -\([a-zA-Z-]*\)\( [^ ]\)\?.*/\1\2/p'
}

declare -A takes_value scene arguments check
for command in "${commands[@]}"; do
	while read -r option value; do takes_value[$command/$option]=$value && takes_value[$option]=$value; done < <(options_of "$command")
done
mapfile -t options < <(printf '%s\n' "${!takes_value[@]}" | grep -v / | sort)
exits 0 'the help of the commands names their options' test "${#options[@]}" -gt 60

# A later line for a pair replaces an earlier one.
while IFS=$'\t' read -r option for_commands in_scene words condition; do
	[[ $option && $option != '#'* ]] || continue
	[ "$for_commands" = '*' ] && for_commands=${commands[*]}
	for command in ${for_commands//,/ }; do
		scene[$command/$option]=${in_scene/alone/$option}
		arguments[$command/$option]=$words
		[ "$words" != - ] || arguments[$command/$option]=
		check[$command/$option]=$condition
	done
done <"$top/tests/commands/options/effects.txt"

# Prints the option and its arguments for this command, one word on each line.
words_of() { # OPTION
	local words=${arguments[$command/$1]-${takes_value[$1]:+1}}
	eval "printf '%s\n' -$1 $words"
}

# The help of -explore is that of run, so only a trial shows what it accepts. Without a program it starts no run.
accepts() { # OPTION
	local words
	[ -v "takes_value[$command/$1]" ] || return
	[ "$command" = explore ] || return 0
	mapfile -t words < <(words_of "$1")
	! capture simrun -explore crashes "${words[@]}" /nonexistent && ! prints "option '-$1' does not apply"
}

is_refused() { # OPTION
	local words
	mapfile -t words < <(words_of "$1")
	[ "$command" = explore ] && words+=(-explore crashes)
	simrun "${command/explore/run}" "${words[@]}" true >"$out_file" 2>&1
	[[ $? = 129 && $(<"$out_file") =~ ^"simrun: "("option '-$1' does not apply"|"unknown option '-$1'")[^$'\n']*$ ]]
}

mode_of() { # SCENE
	case $1 in fragile* | careful*) echo "${1%%-*}" ;; *) echo robust ;; esac
}

test_scene() { # SCENE OPTION...
	local name=$1 mode option words=()
	shift
	mode=$(mode_of "$name")
	for option; do mapfile -t -O ${#words[@]} words < <(words_of "$option"); done
	if [[ $name = *slow* ]]; then SIMRUN_DEBUG_SLOW=1 attempt "$command" "$mode" "${words[@]}"; else attempt "$command" "$mode" "${words[@]}"; fi
	for option; do
		if eval "${check[$command/$option]#always }"; then
			ok "$command honours -$option"
		else
			not_ok "$command honours -$option" "not true: ${check[$command/$option]}; $(runs) runs with ${words[*]}: $(show "$out_file")"
		fi
	done
}

test_command() {
	local option mode name accepted=() wrong=() vacuous=()
	local -A members=()

	for option in "${options[@]}"; do
		if ! accepts "$option"; then
			is_refused "$option" || wrong+=("-$option: $(show "$out_file")")
		elif [ -v "check[$command/$option]" ]; then
			accepted+=("$option")
			members[${scene[$command/$option]}]+=" $option"
		else
			not_ok "$command honours -$option" 'tests/commands/options/effects.txt has no line for this pair'
		fi
	done
	[ ${#accepted[@]} -gt 0 ] || wrong+=('it accepts none')
	empty "$command refuses the other $((${#options[@]} - ${#accepted[@]})) options" "${wrong[*]}"
	for mode in robust fragile careful; do
		[[ $mode = robust || " ${!members[*]}" = *" $mode"* ]] || continue
		attempt "$command" $mode
		cp "$log" "$work/plain-$mode"
		[ -s "$log" ] || vacuous+=("no run: $(show "$out_file")")
		for option in "${accepted[@]}"; do
			[[ $(mode_of "${scene[$command/$option]}") = "$mode" && ${check[$command/$option]} != 'always '* ]] &&
				eval "${check[$command/$option]}" && vacuous+=("-$option")
		done
	done
	empty "$command without options has none of their effects" "${vacuous[*]}"
	for name in $(printf '%s\n' "${!members[@]}" | sort); do
		# shellcheck disable=SC2086 # several options
		test_scene "$name" ${members[$name]}
	done
}

shift
[ $# = 0 ] || commands=("$@")
for command in "${commands[@]}"; do test_command; done
