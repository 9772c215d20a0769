#!/usr/bin/env bash
# How the runs of a store differ: their operations, their load and their ending.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
cp "$here"/*.sh .

# ---- the load ----
workload='simrun workload register -model register -clients 1 -for 2s'
requests() { # OPTION...
	simrun -v "$@" sh -c "$workload -- ./register.sh" 2>&1 | grep -o 'request {.*'
}
requests -faults none >usual
requests -fault reseed:at=1s,seed=2 >reseeded
equal 'a reseed keeps the earlier operations' "$(head -n 10 reseeded)" "$(head -n 10 usual)"
exits 1 'and changes the later ones' cmp <(head -n 35 usual) <(head -n 35 reseeded)
holds 'other-load multiplies the rate' "$(requests -fault other-load:at=0s,times=10 | wc -l) > 6 * $(wc -l <usual)"
count=$(requests -ops 60 -fault other-load:at=0s,times=10 | wc -l)
holds 'within -ops' "$count > 0 && $count < 75"
holds 'and changes the mix' "$(requests -fault other-load:at=0s,writes=5 | grep -c write) * 2 < $(grep -c write usual)"

# ---- a slow disk ----
seconds_of_write() { # FLAG FAULT
	simrun -v -fault "$2" sh -c "SIMRUN_NODE=db sh -c 'sleep 2; dd if=/dev/zero of=log count=1 oflag=$1; echo done' & wait" 2>&1 |
		sed -n 's/^ *\([0-9]*\)\..*| done$/\1/p'
}
equal 'disk-slow delays a synchronous write' "$(seconds_of_write dsync disk-slow:at=1s,by=5s,path=log)" 7
equal 'but no buffered one' "$(seconds_of_write noatime disk-slow:at=1s,by=5s,path=log)" 2
equal 'nor one that call= leaves out' "$(seconds_of_write dsync disk-slow:at=1s,by=5s,path=log,call=fsync)" 2

# ---- a power loss inside a synchronous write ----
tear='power:node=db,downtime=1ms,lose=head:record@1'
answers 1 'before-sync tears a synchronous write' 'record is torn' simrun -disk posix -fault "$tear,at=1s,moment=before-sync" ./torn.sh
answers 1 'also the one that call= names' 'record is torn' \
	simrun -disk posix -fault "$tear,call=write,path=record,moment=before-sync" ./torn.sh
capture simrun shrink seed-1
says 'the report says when' 'while it (first )?writes to .record.'
says 'and asks for no sync' 'no sync helps'
answers 0 'after-sync comes when it is durable' 'power' simrun -disk posix -fault "$tear,at=1s,moment=after-sync" ./torn.sh
equal 'a write that outlives the trigger is made once, and is durable' "$(
	simrun -v -fault power:node=other,on=db,call=write,path=log,moment=before-sync -fault power:node=db,at=2s,policy=all-lost,downtime=9s \
		sh -c ': >log; sync; SIMRUN_NODE=other sleep 9 & sleep 1
		SIMRUN_NODE=db sh -c "dd if=/dev/zero of=log count=1 conv=notrunc oflag=dsync,append; sleep 9" & sleep 2; wc -c log' 2>&1 |
		grep -o '[0-9]* log$' | tail -n 1
)" '512 log'
answers 1 'a hunt tears one' 'record is torn' simrun hunt -runs 80 -until-fail -shrink 0 -faults power ./torn.sh

# ---- event=faults_end ----
starts() { # ENDING OPTION...: the node and second of each start
	simrun -v "${@:2}" sh -c "for n in a b; do SIMRUN_NODE=\$n sh -c 'echo up; exec sleep 99' & done; sleep 3; $1" 2>&1 |
		sed -n 's/^ *\([0-9]*\)\.[0-9s]* *\([ab]\).*| up$/\2\1/p' | sort | xargs
}
quiet='simrun quiet 5s; sleep 4'
last=(-fault 'power:event=faults_end,spec=all,downtime=2s')
equal 'a last power loss takes no time from a quiet period' "$(starts "$quiet" "${last[@]}")" 'a0 a3 b0 b3'
equal 'it precedes the final reads' "$(starts "$workload -- ./register.sh; sleep 1" "${last[@]}")" 'a0 a5 b0 b5'
equal 'but not the shutdown' "$(starts true "${last[@]}")" 'a0 b0'
equal 'it spares exempt nodes' "$(starts "$quiet" -faults none,exempt=a "${last[@]}")" 'a0 b0 b3'
equal 'and dependencies' "$(starts "$quiet" "${last[@]}" -dependency b)" 'a0 a3 b0'
equal 'max_down counts a node that is only now coming back' \
	"$(starts "$quiet" -faults none,max_down=1 -fault pause:node=a,at=1s,for=9s -fault crash:node=b,event=faults_end)" 'a0 b0'

# ---- hunts ----
echo '{"faults_after_setup": true}' >simrun.json
cat >late.sh <<'END'
for n in a b; do SIMRUN_NODE=$n sh -c 'while :; do echo 1 >>$SIMRUN_NODE; sync $SIMRUN_NODE; sleep 1; done' & done
simrun workload register -model register -clients 1 -for 1s -keys 1 "$@" -- ./register.sh
END
entries() { # JQ_CONDITION OPTION...: the entries of a hunt's plans
	rm -rf .simrun
	capture simrun hunt -fault-counts -c simrun.json -runs 24 -keep -keep-inputs off "${@:2}"
	cat .simrun/hunt-*/plan.json >plans || return
	jq -s "[.[].faults[] | select($1)] | length" plans
}
is_last='.event == "faults_end"'
holds 'hunts restart all nodes before the final reads' "$(entries "$is_last and .with" -runs 60 sh late.sh) > 0"
says 'and vary the load' 'runs with a higher rate of operations: [1-9]'
says 'their pass does not cover availability' '^  availability during faults'
equal 'they do not vary what the script has fixed' \
	"$(entries '.kind == "other-load"' -faults crash,max_down=1 sh late.sh -rate 20 -write-percent 50)" 0
equal 'without power, max_down nodes crash' \
	"$(jq -cs "map([.faults[] | select($is_last).kind]) | unique" plans)" '[[],["crash"]]'
equal 'and without both, none does' "$(entries "$is_last" -faults pause sh late.sh -rate 20)" 0
answers 0 "a pass keeps the user's list of kinds" '^next: simrun hunt -faults pause -for ' simrun hunt -runs 12 -faults pause sh -c 'SIMRUN_NODE=a sleep 1 & wait'
answers 0 'and after all, a longer hunt' '^next: .* -for 10m ' simrun hunt -j 1 -runs 12 sh -c 'SIMRUN_NODE=a sleep 1 & wait'

done_testing
