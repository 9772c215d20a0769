#!/bin/bash
# Runs the guest programs (tests/guest/programs/*/*.c, built by `make guests`) natively and under simrun; TAP on standard output.
#
#   tests/guest/programs/run.sh [NAME...]        environment: SIMRUN=./simrun
#   SAMPLE=K/N tests/guest/programs/run.sh       every Nth program, starting with the Kth; SAMPLE=!K/N: all the others
#   ONE_SEED=1 tests/guest/programs/run.sh       without seed 2
#
# Each program must pass natively and with seeds 1 and 2. Seed 1 runs again with everything changed at once that must not
# matter: environment outside, CPU, working directory, load on every CPU, signals for simrun (alarms.c). Output and hash must
# be the same; if they are not, it runs with nothing changed, and with each change by itself, to name the one that matters.
# tests/guest/programs/skip.tsv (name, reason) is the visible list of programs that are left out. Status 77 natively means that the
# host lacks something: the program must still pass under simrun, and counts as skipped.
#
# GUEST_LIGHT=1 is for an emulated machine, where a syscall takes milliseconds and a process a tenth of a second. Each program
# must pass with seed 1 and -check, which runs it twice and compares the hashes. It runs natively only to diagnose a failure.
set -u
cd "$(dirname "$0")/../../.." || exit 1
simrun=$(realpath "${SIMRUN:-./simrun}")
guests=$PWD/build/tests/guest
limit=${GUEST_TIMEOUT:-60} # seconds of real time for one run of one program
# In a default container these fail natively. They must still pass under simrun.
refused_by_containers=(prctl_arch proc_clone_flags proc_kcmp proc_peer thread_own_tables time_adjust unix_credentials)
light=${GUEST_LIGHT-}
# These make syscalls until 10 to 200 ms have passed. With GUEST_LIGHT a syscall takes more virtual time, so they make fewer.
wait_with_syscalls=(info_usage sig_main_thread sig_nested thread_cancel thread_exit_group thread_yield_spin
	time_cpu_sleep time_cpu_timers)
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
trap 'exit 130' INT TERM
skips=$tmp/skips
{ cat tests/guest/programs/skip.tsv; sed -n 's/^guest\t//p' "tests/skip-$(uname -m).tsv" 2> /dev/null; } > "$skips"
[ -n "$light" ] || gcc -O2 -o "$tmp/alarms" tests/lib/alarms.c || exit 1
echo 'lower content' > "$tmp/lower.txt"
touch -d @1000000000 "$tmp/lower.txt"

# Natively sockets live in a network of their own, where that is allowed: no other's ports, no way out.
private=()
if unshare -n sh -c 'ip link set lo up' 2> /dev/null; then
	private=(unshare -n sh -c 'ip link set lo up && exec "$@"' sh)
fi

# A directory with the program and the file that file_copy_up expects to be there before the run.
fresh_dir() { # DIR NAME
	[ ! -e "$1" ] || rm -rf "$1"
	mkdir -p "$1"
	cp -p "$guests/$2" "$tmp/lower.txt" "$1/"
}

diagnose() { # WHAT LABEL
	echo "# $1"
	tail -n 12 "$work/$2.out" | cut -c1-300 | sed 's/^/#   /'
}

# One run under simrun. The changes of what must not matter are words among env, cpu, cwd, load, alarms.
sim() { # LABEL SEED CHANGE...
	local label=$1 seed=$2 dir=$work/dir rc=0 prefix=() faults=() options=(-json "$work/$1.json")
	shift 2
	# How tests/guest/programs/lan.h silences its peer.
	case $name in lan_*)
		faults=(-fault 'partition:on=driver,call=access,path=/lan-partition,groups=driver|peer,for=1h'
			-fault 'clog:on=driver,call=access,path=/lan-clog,from=peer,to=driver,for=1h'
			-fault 'power:on=driver,call=access,path=/lan-power,node=peer,downtime=1h'
			-accept idle-fault) ;; # each program triggers only the faults that it needs
	esac
	if [ -n "$light" ]; then
		options=(-check)
		[[ " ${wait_with_syscalls[*]} " != *" $name "* ]] || options+=(-syscall-cost 50us)
	fi
	case " $* " in *" cwd "*) dir="$work/quite another/directory/with a longer name" ;; esac
	fresh_dir "$dir" "$name"
	case " $* " in *" env "*)
		prefix=(env EXTRA="$(printf 'x%.0s' {1..3000})" TZ=Asia/Tokyo LANG=de_DE.UTF-8 LC_ALL=C
			TERM=xterm-256color COLUMNS=40 MALLOC_PERTURB_=7) ;;
	esac
	case " $* " in *" cpu "*) prefix+=(taskset -c $(($(nproc --all) - 1))) ;; esac
	case " $* " in *" alarms "*) prefix=("$tmp/alarms" "${prefix[@]}") ;; esac
	case " $* " in *" load "*) prefix=("$PWD/tests/lib/load.sh" "${prefix[@]}") ;; esac
	(
		cd "$dir" || exit 1
		unset SIMRUN_NATIVE
		exec "${prefix[@]}" timeout -k 5 "$limit" \
			"$simrun" -faults none "${faults[@]}" -seed "$seed" -at /sim "${options[@]}" "./$name"
	) > "$work/$label.out" 2>&1 < /dev/null || rc=$?
	if [ "$rc" -ne 0 ] || ! grep -qx ok "$work/$label.out"; then
		diagnose "$label: status $rc" "$label"
		return 1
	fi
	# The host's speed decides whether simrun records a busy-wait site. The hash must not depend on that.
	if [ -e "$dir/.simrun" ]; then
		rm -f "$dir/.simrun/sites.json" "$dir/.simrun/.gitignore"
		rmdir "$dir/.simrun" 2> /dev/null
	fi
	if [ "$(< "$dir/lower.txt")" != 'lower content' ] || [ "$(find "$dir" -printf x)" != xxx ]; then
		diagnose "$label: the run changed files outside its view" "$label"
		return 1
	fi
}

hash_of() { # LABEL
	sed -n 's/.*"determinism_hash": *"\{0,1\}\([0-9a-f]*\).*/\1/p' "$work/$1.json" | head -n 1
}

# Everything printed, except for how long it took and a restart for a busy-wait site.
output_of() { # LABEL
	sed -f tests/lib/comparable.sed "$work/$1.out"
}

runs_agree() { # LABEL LABEL
	if [ -z "$(hash_of "$1")" ] || [ "$(hash_of "$1")" != "$(hash_of "$2")" ]; then
		echo "# determinism hash of $1 is '$(hash_of "$1")', of $2 '$(hash_of "$2")'"
	elif ! output_of "$1" | cmp -s - <(output_of "$2"); then
		echo "# the output of $1 and $2 differs:"
	else
		return 0
	fi
	diff <(output_of "$1") <(output_of "$2") | head -n 8 | cut -c1-300 | sed 's/^/#   /'
	return 1
}

run_natively() {
	fresh_dir "$work/native" "$name"
	local rc=0
	(
		cd "$work/native" || exit 1
		case $name in
		tcp_* | udp_* | net_* | sock_* | unix_*) SIMRUN_NATIVE=1 exec timeout -k 5 "$limit" "${private[@]}" "./$name" ;;
		*) SIMRUN_NATIVE=1 exec timeout -k 5 "$limit" "./$name" ;;
		esac
	) > "$work/natively.out" 2>&1 < /dev/null || rc=$?
	if [[ $rc != 0 && ${SIMRUN_SANDBOX-} = plain && " ${refused_by_containers[*]} " = *" $name "* ]]; then
		echo 'a container refuses one of its syscalls' > "$tmp/$name.skip"
	elif [ "$rc" -eq 77 ]; then
		tail -n 1 "$work/natively.out" > "$tmp/$name.skip"
	elif [ "$rc" -ne 0 ] || [ "$(tail -n 1 "$work/natively.out")" != ok ]; then
		diagnose "natively: status $rc" natively
		return 1
	fi
}

# Prints the diagnosis; 0 passed.
run_one() { # NAME
	name=$1
	work=$tmp/$name
	if ! [ -x "$guests/$name" ]; then
		echo "# $guests/$name is not built: make guests"
		return 1
	fi
	if [ -n "$light" ]; then
		sim twice 1 && return 0
		run_natively && echo '# it does not fail natively'
		return 1
	fi
	run_natively || return 1
	sim first 1 || return 1
	[ -n "${ONE_SEED-}" ] || sim seed2 2 || return 1
	# The second run with one seed, with all that must not matter changed at once; if it differs, one by one.
	if sim changed 1 env cpu cwd load alarms && runs_agree first changed; then
		rm -rf "$work"
		return 0
	fi
	local change
	for change in nothing env cpu cwd load alarms; do
		echo "# with only this changed: $change"
		sim "$change" 1 "$change" && runs_agree first "$change"
	done
	return 1
}

passed=0 failed=0 skipped=0 printed=0
names=("$@")
if [ ${#names[@]} -eq 0 ]; then
	if ! [[ ${SAMPLE:-1/1} =~ ^(!?)([1-9][0-9]*)/([1-9][0-9]*)$ ]]; then
		echo "run.sh: invalid SAMPLE '$SAMPLE': expected K/N or !K/N" >&2
		exit 2
	fi
	others=${#BASH_REMATCH[1]} start=${BASH_REMATCH[2]} stride=${BASH_REMATCH[3]} i=0
	for n in $(basename -s .c tests/guest/programs/*/*.c | sort); do
		(((i++ % stride == start - 1) == others)) || names+=("$n")
	done
fi
echo "1..${#names[@]}"

pids=()
emit() { # the next result, in order
	local n=${names[printed]} pid=${pids[printed]}

	printed=$((printed + 1))
	if [ "$pid" = skip ]; then
		echo "ok $printed - $n # SKIP $(awk -F '\t' -v n="$n" '$1 == n { print $2 }' "$skips")"
		skipped=$((skipped + 1))
	elif ! wait "$pid"; then
		echo "not ok $printed - $n"
		cat "$tmp/$n.tap"
		failed=$((failed + 1))
	elif [ -e "$tmp/$n.skip" ]; then
		echo "ok $printed - $n # SKIP natively: $(cat "$tmp/$n.skip")"
		skipped=$((skipped + 1))
	else
		echo "ok $printed - $n"
		passed=$((passed + 1))
	fi
}

for n in "${names[@]}"; do
	if [[ $'\n'$(< "$skips") = *$'\n'"$n"$'\t'* ]]; then
		pids+=(skip)
	else
		run_one "$n" > "$tmp/$n.tap" 2>&1 &
		pids+=($!)
	fi
	# At most two at once. An emulator pays for each context switch.
	while [ $((${#pids[@]} - printed)) -ge $((${#light} ? 1 : 2)) ]; do
		emit
	done
done
while [ "$printed" -lt ${#pids[@]} ]; do
	emit
done
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ]
