#!/usr/bin/env bash
# Races between calls: each program of tests/threads/races/ must fail within SEEDS seeds, the same way ten times out of ten (under load,
# in -check and in replay, too), and its correct twin must pass. TAP; run.sh [NAME...], with SEEDS (500), FIXED_SEEDS (40), LEVEL (default), POLICY (random).
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
cd "$top" || exit 1
out_file=$work/out time_limit=
seeds=${SEEDS:-500} twin=${FIXED_SEEDS:-40} options=(-preempt "${LEVEL:-default}" -sched "${POLICY:-random}")
out=build/races
# shellcheck source=tests/threads/races/build.sh
. tests/threads/races/build.sh

again() { # TIME: the seed, once more
	case $1 in
	8) tests/lib/load.sh "$simrun" -q -seed "$seed" "${options[@]}" "${race[@]}" ;;
	9) "$simrun" -q -check -seed "$seed" "${options[@]}" "${race[@]}" ;;
	10) "$simrun" replay "seed-$seed" ;;
	*) "$simrun" -q -seed "$seed" "${options[@]}" "${race[@]}" ;;
	esac 2>&1
}

# Who has no threads, and maps a file that nobody can store to, races with nobody.
if [ $# = 0 ]; then
	gcc -O2 -o "$out/alone" -x c - <<-'E'
		#include <fcntl.h>
		#include <sys/mman.h>
		#include <unistd.h>
		int main(int argc, char **argv)
		{
			const volatile char *p = mmap(NULL, 4096, PROT_READ, MAP_SHARED, open(argv[0], O_RDONLY), 0);
			int sum = 0;
			for (int i = 0; i < 200; i++)
				sum += p[i] + getppid();
			return sum == 0;
		}
	E
	succeeds 'races: a process alone passes' simrun -q -trace "events:$out/trace" -seeds 1-10 -preempt heavy "$out/alone"
	silent 'races: a process alone is not preempted' preempted "$out/trace"
	# Steps reset what is done about SIGTRAP. That is put right where they end, also before a call that only some runs see.
	${CC:-gcc} -O2 -pthread -o "$out/seen" -x c - <<-'E'
		#include <pthread.h>
		#include <signal.h>
		#include <sys/mman.h>
		#include <unistd.h>
		static void trapped(int sig) {}
		static void *work(void *page)
		{
			for (int i = 0; i < 200; i++) {
				access("/", F_OK);
				mprotect(page, 4096, PROT_READ);
			}
			return NULL;
		}
		int main(void)
		{
			void *page = mmap(NULL, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
			pthread_t other;
			sigset_t all;
			signal(SIGTRAP, trapped);
			sigfillset(&all);
			sigprocmask(SIG_BLOCK, &all, NULL);
			pthread_create(&other, NULL, work, page);
			pthread_join(other, work(page));
			sigprocmask(SIG_UNBLOCK, &all, NULL);
			return raise(SIGTRAP);
		}
	E
	succeeds 'races: steps end before a call that a fault watches' \
		simrun -q -seeds 1-20 -preempt heavy -accept idle-fault -fault errno:call=mprotect,errno=ENOMEM,when=9999 "$out/seen"
fi

for src in tests/threads/races/*.{c,cc,go,py}; do
	name=$(basename "${src%.*}")
	if [ $# -gt 0 ] && [[ " $* " != *" $name "* ]]; then continue; fi
	case $src in *.go) tool=go ;; *.py) tool=python3 ;; *.cc) tool=g++ ;; *) tool=gcc ;; esac
	command -v $tool >/dev/null || { skip "races/$name" "no $tool"; continue; }
	build_race "$src" || { not_ok "races/$name: builds" 'see above'; continue; }
	log=$("$simrun" -q -seeds "1-$seeds" -until-fail "${options[@]}" "${race[@]}" 2>&1)
	seed=$(sed -n 's/^FAIL seed \([0-9]*\) .*/\1/p' <<<"$log" | head -n 1)
	equal "races/$name: found${seed:+ by seed $seed}" "${seed:+found}" found
	if [ -n "$seed" ]; then
		same=0
		want=$(sed -n 's/^ *determinism hash \([0-9a-f]*\) .*/\1/p' <<<"$log" | tail -n 1)
		for i in 1 2 3 4 5 6 7 8 9 10; do
			again $i >"$out_file"
			grep -q "^determinism hash $want " "$out_file" && grep -q '^FAIL' "$out_file" && same=$((same + 1))
		done
		equal "races/$name: repeats ten times" $same 10
		if [ "$name" = counter ]; then
			says "races/$name: the report has the switch, with its line" \
				'^    [0-9.]+s driver: thread [0-9]+ is preempted between calls, after [0-9a-z ]+, at add\+0x[0-9a-f]+ in counter\.c:[0-9]+ \(counter\+0x[0-9a-f]+\)$'
			says "races/$name: what was drawn is in the run's header" \
				'"cut_short_one_in": [0-9]+' ".simrun/seed-$seed/run.json"
		elif [ "$name" = generated ]; then
			says "races/$name: the report says that a probe found it" "after [0-9]+ hits? of .*, no file's code"
			says "races/$name: so does the header" '"at_probes": true' ".simrun/seed-$seed/run.json"
		fi
	fi
	succeeds "races/$name: the correct twin passes $twin seeds" \
		simrun -q -seeds "1-$twin" "${options[@]}" "${correct[@]}"
done
for name; do compgen -G "tests/threads/races/$name.*" >/dev/null || not_ok "races/$name" 'no such program'; done
rm -rf .simrun
done_testing
