#!/usr/bin/env bash
# Idle jobs make a shrink's next runs ahead, and change nothing in its result.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

# The number of runs, the explanation, and the stored run.
result() {
	sed -En '/ fails with [0-9n]/,/^(FAIL|[0-9])/{/^(FAIL|[0-9]|  idle jobs)/!p}' "$out_file"
	last_hash
	jq -c .config .simrun/seed-1.shrunk/run.json
}

same_with_jobs() { # NAME EXPLANATION 'OPTIONS OF SHRINK' ARGUMENT...
	local one jobs options
	read -ra options <<<"$3"
	rm -rf .simrun
	exits 1 "$1" simrun -q -seed 1 "${@:4}"
	answers 1 "$1: one job" "$2" simrun shrink -v -j 1 "${options[@]}" seed-1
	one=$(result)
	for jobs in 2 6; do
		answers 1 "$1: $jobs jobs work ahead" '^  idle jobs made [1-9][0-9]* of these runs ahead' \
			simrun shrink -v -j $jobs "${options[@]}" seed-1
		equal "$1: $jobs jobs have the same result" "$(result)" "$one"
	done
}

cat >disk.sh <<'END'
SIMRUN_NODE=other sleep 99 &
SIMRUN_NODE=db sh -c '[ ! -e ready ] || [ -s id ] || simrun fail "no id"; echo 1 >>id; : >ready; sync . ready; exec sleep 99' &
sleep 5
END
power=(-disk posix -fault 'pause:node=other,at=1s,for=1s' -fault 'power:node=db,at=2s,downtime=1s,policy=all-lost')
same_with_jobs 'a remedy' 'passes with -durable write:./id' '' "${power[@]}" sh disk.sh
same_with_jobs 'a small budget' 'fails with .*\([0-9] runs\)' '-runs 10' "${power[@]}" sh disk.sh

cat >workload.sh <<'END'
SIMRUN_NODE=db sh -c '[ ! -e up ] || : >broken; : >up; exec sleep 99' &
sleep 0.1
simrun workload register -clients 2 -keys 2 -for 1s -rate 10 -min-ops 1 \
	-write 'echo $VALUE >>v.$KEY' -read '[ -e broken ] || tail -n 1 v.$KEY 2>/dev/null || :'
END
same_with_jobs 'a workload' 'needs 1 fault: db ' '-runs 12' -fault crash:node=db,at=300ms,downtime=1ms sh workload.sh

cat >endless.sh <<'END'
for n in a b c; do SIMRUN_NODE=$n sh -c "echo >>$n; exec sleep 999" & done
sleep 500
[ $(wc -l <a) = 1 ] || exit 1
[ $(wc -l <c) = 1 ] || while :; do :; done
END
exits 1 'a run that is endless without its first fault' simrun -q -seed 2 -timeout 3600s \
	-fault crash:node=a,at=1s,downtime=1ms -fault crash:node=b,at=2s,downtime=1ms -fault crash:node=c,at=3s,downtime=1ms sh endless.sh
answers 1 'the shrink does not wait for that wrong guess' 'needs 1 fault: a ' simrun shrink -j 6 -timeout 3600s seed-2

hunt() { # JOBS
	rm -rf .simrun
	answers 1 "a hunt with -j $1" 'passes with -durable' simrun hunt -v -seed 1 -runs 2 -j "$1" "${power[@]}" sh disk.sh
}
the_find() { sed -n '/^shrinking and remedies/p; /^failure 1 of/,$p' "$out_file"; }
hunt 1
one=$(the_find)
hunt 4
equal 'both have the same find' "$(the_find)" "$one"
done_testing
