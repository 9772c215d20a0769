#!/usr/bin/env bash
# What a job's surroundings must not spoil: reports after a closed pipe, and the CPUs of a shared host.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out to=$work/reports
echo 'int main(int argc, char **argv) { return argc - 1; }' >app.c
gcc -g -o app app.c || exit 1

# Descriptor 4 is a pipe whose reader has gone.
mkfifo "$work/pipe"
# shellcheck disable=SC2094
exec 3<>"$work/pipe" 4>"$work/pipe" 3<&-
unread() { # NAME ARGUMENT...
	rm -rf "$to" && mkdir "$to"
	timeout 100 env --default-signal=PIPE simrun "${@:2}" >&4 2>&4
	equal "$1 ends with SIGPIPE" $? 141
}
has_junit() { says 'and writes its JUnit' '</testsuites?>' "$to/xml"; }

unread 'a run' -junit "$to/xml" ./app fail
says 'and reports its failure' '<failure' "$to/xml"
unread 'an endless sweep' -for 1h -junit "$to/xml" -json - ./app
has_junit
unread 'a hunt' hunt -j 1 -for 1h -junit "$to/xml" -finds "$to/finds" -coverage "$to/lines" ./app fail
has_junit
says 'its find' 'exited with status 1' "$to/finds"
says 'and its coverage' '^DA:1,1' "$to/lines"
unread 'a retest' retest -runs 2 -junit "$to/xml" .simrun/seed-1
has_junit
unread 'a shrink' shrink seed-1
says 'and stores its run' '"fail"' .simrun/seed-1.shrunk/result.json
unread flaky flaky -j 1 -for 1h -junit "$to/xml" ./app
has_junit
unread 'a shard' -seeds 1-2 -shard 1/1 ./app
unread 'a merge' merge -junit "$to/xml"
has_junit
unread 'a check' check -json "$to/json" "$top/tests/compat/history.jsonl"
says 'and writes its JSON' '"verdict"' "$to/json"

# Imitates a host with 64 CPUs. The kernel starts the command on CPU $FIRST, and later wakes it on $LATER.
cat >host.c <<'END'
#define _GNU_SOURCE
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
int sched_getcpu(void) { return atoi(getenv(access(".simrun/seed-5", F_OK) ? "FIRST" : "LATER")); }
int sched_getaffinity(pid_t pid, size_t size, cpu_set_t *set) {
	CPU_ZERO_S(size, set);
	for (int cpu = 0; cpu < 64; cpu++)
		CPU_SET_S(cpu, size, set);
	return 0;
}
int sched_setaffinity(pid_t pid, size_t size, const cpu_set_t *set) {
	for (int cpu = 0; cpu < 64; cpu++)
		if (CPU_COUNT_S(size, set) == 1 && CPU_ISSET_S(cpu, size, set))
			dprintf(2, "pinned to %d\n", cpu);
	return 0;
}
END
gcc -shared -fPIC -o host.so host.c || exit 1
cpus() { # FIRST LATER
	rm -rf .simrun
	FIRST=$1 LATER=$2 LD_PRELOAD=$PWD/host.so simrun -j 2 -keep -seeds 1-20 ./app 2>&1 | sed -n 's/^pinned to //p' | sort -nu | xargs
}
equal "jobs begin at the command's CPU" "$(cpus 63 63)" '0 63'
equal 'and move to one that the kernel finds idle' "$(cpus 10 40)" '10 11 40'
done_testing
