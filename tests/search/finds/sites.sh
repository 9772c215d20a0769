#!/usr/bin/env bash
# -known tells bugs with one symptom apart by the message or file that their fault needs.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

pin() { # SCRIPT FAULT
	script=$1
	rm -rf known && mkdir known
	exits 1 "$script: the pinned run fails" simrun -seed 1 -disk posix -fault "$2" bash "$script"
	capture simrun pin seed-1 known/bug.json
}
hunt=(simrun hunt -seed 5 -disk posix -j 1 -runs 2 -shrink 6 -max-stall 0 -known known)
accepts() { answers 0 "$script: known: $1" '^known, in 1 run' "${hunt[@]}" -fault "$2" bash "$script"; }
refuses() { answers 1 "$script: new: $1" '^known, not seen' "${hunt[@]}" -fault "$2" bash "$script"; }

cat >files.sh <<'END'
for file in mails-{1,2} charges-{1,2}; do echo old >$file; done
: >notes
sync
SIMRUN_NODE=db sh -c '[ -e began ] && exit; : >began; sync
	for file in mails-? charges-?; do { echo >>notes; echo new; } >$file; done; sleep 2' &
sleep 5
for file in mails-? charges-?; do [ -s $file ] || simrun fail 'a file is empty'; done
END
error=disk-error:node=db,call=write,when=1
pin files.sh $error,path=mails-1
accepts 'an error at a file with another number' $error,path=mails-2
refuses 'an error at another file' $error,path=charges-1

crash=crash:node=db,downtime=1ms
pin files.sh $crash,call=openat,path=mails-1,after
accepts 'a crash at another file, in the same window' $crash,call=write,path=notes,after
refuses 'a crash in the window of another file' $crash,call=openat,path=charges-1,after

# The run is not shrunk, so its pin has no remedy.
power=power:node=db,at=1s,downtime=1ms
pin files.sh $power,lose=write:mails-1
accepts 'a power loss that also takes another file' $power,lose=write:mails-2+write:notes
refuses 'a power loss that takes only another file' $power,lose=write:charges-1

gcc -O1 -static -o bank "$top/tests/faults/answers/bank.c" || exit 1
cat >routes.sh <<'END'
SIMRUN_NODE=bank ./bank serve &
sleep 1
for path in charges charges/{7,8} charges/7/refunds; do
	{ printf 'POST /%s HTTP/1.1\r\n\r\n' $path >&3 && read -r -t 1 <&3; } 3<>/dev/tcp/127.0.0.1/8080 || simrun fail 'no reply'
done
END
route() { echo "late-message:on=driver,peer=bank,for=2s,data=^POST /${1}[ ?]"; }
pin routes.sh "$(route 'charges/[^ ]*')"
accepts 'the route with another id' "$(route charges/8)"
refuses 'a route that its wildcard matches' "$(route charges/7/refunds)"
words='late-message:on=driver,peer=bank,for=2s,data=POST'
pin routes.sh "$words.*charges.*HTTP"
accepts "the route of a hunt's pin" "$(route charges)"
refuses 'a route below that' "$words.*charges.*refunds.*HTTP"

requires 'messages' redis-server redis-cli
cat >counts.sh <<'END'
for node in east west; do
	n=$((n + 1))
	SIMRUN_NODE=$node redis-server --hz 1 --protected-mode no --port $((6000 + n)) >/dev/null &
	until redis-cli -p $((6000 + n)) ping &>/dev/null; do sleep 0.1; done
done
sleep 2
for port in 6001 6002; do
	for key in mails charges; do
		until { echo "INCR $key:$port" >&3 && read -r -t 0.1 reply <&3; } 3<>/dev/tcp/127.0.0.1/$port; do sleep 0.5; done
		[[ $reply = :1* ]] || simrun fail 'the totals are wrong'
	done
done
END
late='late-message:on=driver,which=reply,for=2s'
pause=pause:node=east,at=1s,for=2s
pin counts.sh "$late,peer=east,data=INCR mails:6001"
accepts 'the message to another replica' "$late,peer=west,data=INCR.*mails"
accepts 'a pause that delays the message' $pause
refuses 'another message' "$late,peer=east,data=INCR.*charges"
pin counts.sh "$late,peer=east,data=ails:"
accepts 'the message, named by another part' "$late,peer=west,data=INCR.*mails"
refuses 'a message without that part' "$late,peer=east,data=INCR.*charges"
sed -i 's/mails //' counts.sh
refuses 'a pause, when the pinned message is gone' $pause
done_testing
