#!/usr/bin/env bash
# Triggers, selectors, reseed and start-delay, and that a fault changes nothing before it fires.
# shellcheck disable=SC2016 # what guests expand is in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
mkdir run
${CC:-gcc} -O1 -D_GNU_SOURCE -pthread -o run/memory "$top/tests/faults/triggers/memory.c" || exit 1

# Runs s.sh. The output is in `out`, and the run directory is $dir.
dir=run/.simrun/seed-5
run() { # OPTIONS...
	rm -rf run/.simrun
	(cd run && timeout -k 5 60 "$simrun" -faults none -seed 5 -keep "$@" bash ./s.sh >../out 2>&1 </dev/null)
}

hash_of() { # OPTIONS...
	run "$@"
	grep -o 'determinism hash.*' out || { show out >&2 && return 1; }
}

replays() { # prints the report if the replay fails
	(cd run && "$simrun" replay .simrun/seed-5 >../out 2>&1) || show out
	said '^determinism hash'
}

differ() { [[ -n $1 && -n $2 && $1 != "$2" ]] || echo "expected two different values, got '$1' and '$2'"; }

# CONDITION is a Python expression on the plan's faults f, their start times t (in seconds, None if they did not
# fire) and the nodes n that they hit. The plan must repeat the run.
try() { # NAME CONDITION OPTIONS...
	local name=$1 condition=$2 hash config=()
	shift 2
	[ "$1" != -c ] || config=(-c "$2")
	hash=$(hash_of "$@")
	cp "$dir/plan.json" plan.json
	clean "$name" "$(
		python3 -S - "$condition" <<'END'
import json, sys
f = json.load(open("plan.json"))["faults"]
t = [x["first_ns"] / 1e9 if "first_ns" in x else None for x in f]
n = [x.get("resolved", x).get("node") for x in f]
near = lambda a, b: a is not None and b <= a < b + 0.1
if not eval(sys.argv[1]):
    print("false:", sys.argv[1], "in", json.dumps(f))
END
		[ "$(hash_of "${config[@]}" -plan ../plan.json)" = "$hash" ] || echo 'the plan gives another run'
	)"
}

# ---- a fault that is not due ----
echo 'SIMRUN_NODE=n1 ./memory & SIMRUN_NODE=n2 sleep 0.01 & wait' >run/s.sh
base=$(hash_of)
kinds=$("$simrun" faults | sed -n 's/^\([a-z][a-z-]*\)  *[A-Za-z].*/\1/p' | grep -vx syscall)
equal 'the list of kinds is complete' "${kinds:+$(wc -w <<<"$kinds")}" "$("$simrun" faults -markdown | grep -c '^| `')"
all=()
why=
[ -n "$kinds" ] || why='there are no kinds'
for kind in $kinds; do
	case $kind in
	start-delay) triggers=(node=n9) ;;
	*) triggers=(at=9999s 'at=1us,lag=9999s' 'output=done,lag=9999s' event=never syscall=99999999) ;;
	esac
	case $kind in
	errno) needs=,errno=EIO,call=mmap+brk+munmap ;;
	clock-jump) needs=,by=1s ;;
	clock-drift) needs=,by=1% ;;
	reseed) needs=,seed=1 ;;
	action) needs=,name=idle ;;
	*) needs= ;;
	esac
	faults=()
	[ "$kind" != action ] || faults=(-action idle=true)
	for trigger in "${triggers[@]}"; do faults+=(-fault "$kind:$trigger$needs"); done
	all+=("${faults[@]}")
	[ "$(hash_of "${faults[@]}")" = "${base:-none}" ] || why+="$kind: $(tail -n 2 out)"$'\n'
done
clean 'no kind changes the run before it is due' "$why"
all+=(-fault 'enomem:when=99999,for=3ms' -fault 'power:call=mprotect+madvise,when=99999' -fault 'crash:call=mremap,lag=9999s'
	-fault 'pause:call=write,lag=9999s' -fault 'power:at=9999s,back=1s')
equal 'nor do all of them, with syscall triggers' "$(hash_of "${all[@]}")" "$base"
cp "$dir/plan.json" plan.json
equal 'nor does their plan' "$(hash_of -plan ../plan.json -action idle=true)" "$base"
for seed in 1 2 3 4; do
	equal "nor with -preempt, seed $seed" "$(hash_of -seed $seed -preempt heavy "${all[@]}")" "$(hash_of -seed $seed -preempt heavy)"
done
try 'a fault at a native syscall still fires' 'f[0]["effect"] == {"calls_failed": 1}' -fault enomem:node=n1,call=mremap,when=3
echo '{"notify": ["mprotect", "mremap"], "faults": [{"kind": "power", "at": "9999s"}]}' >old.json
old=$(hash_of -plan ../old.json)
clean 'the syscalls in the member notify of an old plan count' "$(differ "$old" "$base")"
run -fault power:at=9999s
drop_behaviours "$dir" SILENT_INTERCEPTS
replays >/dev/null
equal 'they also count in a run without SILENT_INTERCEPTS' "$(grep -oF "$(cut -d' ' -f3 <<<"$old")" out | head -n 1)" "$(cut -d' ' -f3 <<<"$old")"
echo 'SIMRUN_NODE=n1 sh -c "./memory; sleep 9" & sleep 1; head -c 1 mapped | od -c' >run/s.sh
try 'the disk model sees an mprotect that is not counted' 'f[0]["effect"]["operations_lost"] == 1' \
	-fault power:node=n1,at=500ms,policy=all-lost,downtime=forever

# ---- triggers and selectors ----
# n2 leads from second 1, and n3 from second 3. Each node syncs its log once a second.
cat >run/node.sh <<'END'
for i in 1 2 3 4 5; do
	sleep 1
	case $SIMRUN_NODE$i in
	n21) echo 'leader [1], term 1' ;;
	n33) printf 'lead' && printf 'er [2], term 2\n' ;;
	n12) printf 'binary\n\0' >data ;;
	n14) simrun event compaction ;;
	esac >>"$SIMRUN_NODE.log"
	[ "$SIMRUN_NODE$i" != n32 ] || echo printed
	sync "$SIMRUN_NODE.log"
done
END
echo 'for n in n1 n2 n3; do SIMRUN_NODE=$n sh node.sh & done; sleep 2.5; simrun event half; wait' >run/s.sh
jump=clock-jump:by=1s,for=1ms
try 'output= matches output and logs, and hits the node that printed' 'near(t[0], 1) and near(t[1], 2) and n == ["n2", "n3"]' \
	-fault $jump,output=leader -fault $jump,output=^printed$
try 'when=, on= and log= select lines' 'all(near(x, 3) for x in t[:3]) and t[3] is None and n[:3] == ["n3"] * 3' \
	-fault $jump,output=leader,when=2 -fault $jump,output=leader,on=n3 -fault $jump,output=.,log=n3.log -fault "$jump,output=printed,log=*"
try 'commas and backslashes in an expression; a line of two writes' 'near(t[0], 3) and f[0]["output"] == r"^leader \[2{1,2}\], t"' \
	-fault "$jump"',output=^leader \[2{1\,2}\]\, t'
run -fault "$jump"',output=\[2\]\, t,node=last(\[1\]\,)'
clean 'such a run replays' "$(replays)"
try 'binary data has no lines' 't == [None]' -fault $jump,output=binary
try 'a trigger that recurs chooses its node again' 'f[0]["applied"] == 2 and n == ["n3"]' -fault $jump,output=leader,when=1+
try 'event= of a node and of the driver' 'near(t[0], 4) and near(t[1], 2.5) and n == ["n1", "n2"]' \
	-fault $jump,event=compaction -fault $jump,event=half,node=n2
try 'start-of=, end-of= and lag=' 'near(t[0], 1.2) and t[1] == t[0] and near(t[2], 1.7) and near(t[3], 2) and near(t[4], 1.5) and near(t[5], 3)' \
	-fault pause:id=a,output=leader,lag=200ms,for=500ms -fault $jump,start-of=a -fault $jump,end-of=a \
	-fault $jump,end-of=a,lag=300ms -fault $jump,call=fsync,on=n1,lag=500ms -fault $jump,at=1s,lag=2s
try 'a trigger opens the window of a kind that acts on syscalls' 'n[0] == "n2" and [x["effect"]["calls_delayed"] for x in f] == [2, 1]' \
	-fault disk-slow:output=leader,call=fsync,by=1ms,for=1.5s -fault 'disk-slow:event=half,node=n1,path=*.log,call=fsync,nth=2,by=1ms'
try 'a trigger with moment=' 'near(t[0], 3) and n == ["n2"]' -fault power:event=half,node=n2,moment=before-sync,downtime=1ms
try 'last(), target() and other()' 'n[:4] == ["n2", "n3", "n3", "n1"] and "last()" in f[4]["suppressed"]' \
	-fault "$jump,id=a,at=2.5s,node=last(leader)" -fault "$jump,id=b,at=3.5s,node=last(lead(er|ing)+)" \
	-fault "$jump,at=4s,node=target(b)" -fault "$jump,at=4s,node=other(target(a)+last(leader))" \
	-fault "$jump,at=1ms,node=last(leader)"
try 'selectors in sets of nodes' '[x["resolved"].get("groups") for x in f[:2]] == ["n2|n1+n3"] * 2 and f[2]["resolved"] == {"from": "n2", "to": "n1+n3"} and f[3]["resolved"] == {"node": "n3", "with": "n1"}' \
	-fault 'partition:at=2s,spec=isolate,nodes=last(leader)' -fault 'partition:at=2s,groups=last(leader)|others(last(leader))' \
	-fault 'cut:at=2s,from=last(leader),to=others(last(leader))' -fault 'power:at=4.5s,node=last(leader),with=other(n2),downtime=1ms'
try 'selectors in on= and in a fault of syscalls' 'near(t[0], 3) and n[0] == "n3" and f[1]["effect"]["calls_delayed"] == 3' \
	-fault "$jump,call=fsync,on=last(term 2)" -fault 'disk-slow:call=fsync,node=last(term 2),by=1ms'
run -fault $jump,end-of=nobody
says 'an unknown fault id is reported' "there was no fault 'nobody'"

while IFS=' ' read -r fault message; do
	run -fault "$fault"
	says_text "refused: $fault" "$message"
done <<'END'
crash:output=( invalid regular expression
crash:output=a,event=b expected one trigger
crash:output=a,at=1s expected one trigger
crash:output=a,call=write expected one trigger
crash:at=1s,log=x output=REGEX, which is missing
crash:at=1s,lag=-1s invalid delay
crash:event=a,nth=2 nth= needs
disk-slow:call=fsync,lag=1s lag= needs a trigger
crash:at=1s,node=last(a invalid nodes
crash:at=1s,node=others(n1) expected one node
crash:at=1s,node=other(other(n1)) cannot be nested
reseed:at=1s 'seed' is missing
reseed:seed=1,syscall=write use call=
start-delay:node=n1,at=1s takes no trigger
END

# ---- reseed and start-delay ----
echo '{"faults_after_setup": true}' >run/setup.json
cat >run/s.sh <<'END'
random() { echo "$1 $(od -An -N8 -tx8 /dev/urandom)"; }
random early
for n in n1 n2; do SIMRUN_NODE=$n sh -c 'echo "up $SIMRUN_NODE" >>order; sleep 3' & done
sleep 1
random late
simrun setup-complete
wait
echo order $(cat order)
END
line() { grep "^$1" out; }
run -c setup.json
early=$(line early) late=$(line late)
try 'reseed fires during setup' 'near(t[0], 0.5)' -c setup.json -fault reseed:seed=18446744073709551615,at=500ms
equal 'it keeps the prefix' "$(line early)" "$early"
clean 'and changes the rest' "$(differ "$(line late)" "$late")"
scheduled() { hash_of -c setup.json -sched random -fault "reseed:at=0,streams=schedule,$1"; }
usual=$late late=$(line late)
equal 'after sched=fifo, no seed changes the order' "$(scheduled seed=1,sched=fifo)" "$(scheduled seed=2,sched=fifo)"
clean 'after sched=pct, it does' "$(differ "$(scheduled seed=1,sched=pct)" "$(scheduled seed=2,sched=pct)")"
equal 'streams=schedule keeps the random numbers' "$(line late)" "$usual"
clean 'a change of the policy replays' "$(replays)"
run -c setup.json -fault reseed:seed=2,at=500ms -fault reseed:seed=3,at=9999s
clean 'another seed gives another rest' "$(differ "$(line late)" "$late")"
clean 'it is never without effect' "$(grep -h 'no effect\|without.effect' out "$dir/plan.json")"
clean 'it replays' "$(replays)"
try 'reseed at a syscall count, with random faults' 'f[0]["applied"] == 1 and len(f) > 2' \
	-faults pause:rate=5/s,for=1ms..5ms -faults start-delay -fault reseed:seed=9,syscall=20
clean 'it changes what follows that syscall' "$(differ "$(line early)" "$early")"
for pair in 'n1 n2' 'n2 n1'; do
	try "start-delay of ${pair#* } during setup" 'f[0]["effect"]["turns_held"] == 1' -c setup.json -fault "start-delay:node=${pair#* },for=300ms"
	equal 'the other node starts first' "$(line order)" "order up ${pair% *} up ${pair#* }"
done
try 'the end of setup is an event' 'near(t[0], 1.5)' -c setup.json -fault $jump,event=setup_complete,lag=500ms
done_testing
