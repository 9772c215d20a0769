#!/usr/bin/env bash
# A node dies at 2 s, and the driver notices at 70 s. Every report must name the same time.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

cat >dies.sh <<'END'
SIMRUN_NODE=n1 sh -c 'sleep 2; echo broken >&2; exit 1' &
SIMRUN_NODE=n2 sh -c 'sleep 1.2; sleep 66.2; sleep 9' &
(: </dev/tcp/n2/80) 2>/dev/null
sleep 70
exit 1
END
exits 1 'the run fails' simrun -seed 1 -fault pause:id=early,node=n2,at=1s,for=2s -fault pause:id=late,node=n2,at=69s,for=0.9s bash dies.sh
capture jq .recent_faults .simrun/seed-1/result.json
says 'the recent faults are those at the death' early
equal '... and not those at the end' "$(grep -owE 'early|late' "$out_file" | sort -u)" early
says 'the page' '"failure":2[0-9]{9},' .simrun/seed-1/report.html
answers 1 'the conversation' ' 2\.0[0-9]*s .*the run fails' simrun replay -messages all seed-1
capture simrun why -samples 2 seed-1
says 'why' '^seed 1 fails at 2\.0'
if have 'gdb' gdb; then
	capture simrun replay -gdb driver seed-1 </dev/null
	says 'gdb' 'stopped at 2\.0'
	cat >quits.c <<-'END'
		#include <pthread.h>
		#include <unistd.h>
		void *give_up(void *arg) { sleep(2); _exit(1); }
		int main(void) { pthread_t t; pthread_create(&t, 0, give_up, 0); pause(); }
	END
	gcc -static -pthread -o quits quits.c
	exits 1 'a thread ends its node' simrun -seed 2 -faults none sh -c 'SIMRUN_NODE=n1 ./quits & sleep 70; exit 1'
	answers 1 'gdb gets that thread' ' in _exit ' simrun replay -gdb n1 seed-2
fi
done_testing
