#!/usr/bin/env bash
# Edits that leave the bug to another kind of fault, or move its assertion into another test. Usage: edited.sh [soak]
# shellcheck disable=SC2016 # the scripts are the guests'
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
json=$work/runs.json
${CC:-gcc} -O1 -static -o bank "$top/tests/faults/answers/bank.c" || exit 1

pin_find() { # NAME FILE HUNT_ARGUMENT...
	exits 1 "$1" simrun hunt -j 1 -seed 1 -runs 60 -until-fail "${@:3}"
	capture simrun pin -f "$(sed -n 's/^reproduce: .* replay //p' "$out_file" | tail -n 1)" "$2"
}

# ---- messages ----

# The bank books a key other than 0 only once. A lost reply to PUT is another bug with the same symptom.
# bash writes a request line by line, so it is two messages.
cat >test.sh <<'END'
. ./settings
SIMRUN_NODE=bank ./bank serve &
send() (exec 3<>/dev/tcp/127.0.0.1/8080 && printf '%s HTTP/1.1\r\n\r\n' "$1" >&3 && read -r -t $timeout -N 42 reply <&3 &&
	[[ $reply = *200* ]] && echo "${reply##*=}")
call() { until send "$1" 2>/dev/null; do sleep 1; done; }
sleep 0.1; simrun setup-complete
call "POST /$key" >/dev/null
$other
sleep 1
[ "$(call 'GET /')" -le $expected ] || { eval "$fail"; exit 1; }
END
settings() { echo "timeout=1 key=0 other= expected=1 fail='simrun fail \"charged twice\"' $*" >settings; }
settings
# Pins the failure after a late message, with the bounds of a default hunt. Such a hunt could just as well begin with a lost reply.
pin_late_message() { # NAME FILE
	pin_find "$1" given.json -runs 2 -fault 'late-message:for=1.1s,data=POST.*HTTP,peer=bank,on=driver,when=1' \
		-dependency bank bash test.sh
	jq '.bounds += {faults: {preset: "default"}, all_kinds: true}' given.json >"$2"
}
pin_late_message 'a double charge' late.json
equal 'needs a late message' "$(jq -r '.faults[] | split(":")[0]' late.json)" late-message
settings timeout=300
answers 1 'a longer timeout leaves it to a lost reply' '1 had an effect: .*the reply is lost' \
	simrun retest -runs 20 -until-fail late.json
jq 'del(.bounds)' late.json >unbounded.json
answers 1 'also for a pin without bounds' 'the reply is lost' simrun retest -runs 20 -until-fail unbounded.json
jq '.faults = ["clog:nodes=bank,at=0s,for=2s"]' late.json >link.json
answers 1 'and for a fault of the whole link' 'in the same way' simrun retest -runs 40 -until-fail link.json
jq '.bounds = {faults: {"late-message": true}}' late.json >narrow.json
succeeds 'other faults stay within the bounds' simrun retest -runs 20 narrow.json

if [ "${1-}" = soak ]; then
	settings timeout=300 key=7 expected=2 "other='call PUT'; export RESTARTS=1"
	answers 0 'the fix passes beside a bug at another message' 'other faults at the pinned message: ([0-9]{1,2}) of \1$' \
		simrun retest -runs 64 -j 1 -json "$json" late.json
	equal 'after these kinds' "$(jq -r '.plan[]' "$json" | cut -d : -f 1 | sort -u | grep -v reseed | xargs)" \
		'crash error-reply late-message lost-message partial-message silence'
	plans=$(jq -c .plan "$json")
	capture simrun retest -runs 64 -j 3 -json "$json" late.json
	equal 'the runs do not depend on -j' "$(jq -c .plan "$json")" "$plans"
	done_testing
fi

# ---- tests ----

go_failure() { echo "fail='echo \"--- FAIL: $1 (0.00s)\"; echo \"    pay_test.go:$2\"; echo FAIL'"; }
settings "$(go_failure TestCharge '12: charged 2 times')"
pin_late_message 'a failing test' test.json
settings timeout=300 "$(go_failure TestCharge/by_card '15: charged 3 times')"
answers 1 'its assertion counts in a subtest' 'in the same way' simrun retest -runs 20 -until-fail test.json
settings timeout=300 "$(go_failure TestRefund '30: nothing is refunded')"
answers 2 'another test is unclear' 'in another way \(unclear\)' simrun retest -runs 20 test.json

# ---- files ----

cat >test.sh <<'END'
echo old >settings; echo old >cache; sync
SIMRUN_NODE=app sh -c '[ -e started ] || { : >started; sync; . ./save.sh; sleep 2; }'
grep -qxE 'old|new' settings && grep -qxE 'old|new' cache || simrun fail 'a file is empty'
END
echo 'echo new >settings' >save.sh
pin_find 'a file is rewritten in place' hunted.json sh test.sh
equal 'the bounds of a default hunt' "$(jq .bounds.all_kinds hunted.json)" true
jq '.faults = ["crash:node=app,call=write,path=settings,before"] | del(.causes)' hunted.json >crash.json
answers 1 'a crash shows it' 'the stored plan' simrun retest -runs 1 crash.json
echo 'echo new >settings.tmp; mv settings.tmp settings' >save.sh
answers 1 'a rename leaves it to a power loss' '1 had an effect: .*loses power' simrun retest -runs 40 -until-fail crash.json
jq '.bounds.all_kinds = false' crash.json >narrow.json
# The fix no longer writes the file of the pin's trigger.
succeeds 'unless the bounds have none' simrun retest -accept idle-pin -runs 24 narrow.json
echo 'echo new >settings.tmp; sync; mv settings.tmp settings; sync; echo new >cache.tmp; mv cache.tmp cache' >save.sh
answers 0 'the fix passes beside a bug at another file' 'at the pinned file, pairs of a crash point and a fault: [1-9]' simrun retest -accept idle-pin -runs 48 crash.json

# The stored times are those of an older app, which wrote its entry after one second.
cat >app.sh <<'END'
[ ! -e repairing ] || simrun fail 'a recovery was interrupted'
if [ ! -e started ]; then
	: >started; : >log; sync; sleep 1.5; echo entry >>log; sync; sleep 1
elif [ ! -s log ]; then
	for step in $(seq 20); do echo $step >>repairing; done; rm repairing
fi
END
loss=power:id=loss,node=app,downtime=10ms,lose=write:log
repair=crash:node=app,downtime=10ms,call=write,path=repairing,when=2
exits 1 'a crash in the recovery from a power loss' \
	simrun -fault $loss,at=1s,moment=before-sync -fault $repair sh -c 'SIMRUN_NODE=app sh app.sh'
capture simrun pin seed-1 recovery.json
jq --arg loss $loss,at=1s '.faults = [$loss, "crash:node=app,downtime=10ms,at=1.0101s,moment=at-write"]' recovery.json >timed.json
capture simrun retest -runs 24 -json "$json" timed.json
holds 'the crash follows a loss that waits for its sync' \
	"$(jq -s 'map(select(.same_failure and (.plan | join(" ") | test("before-sync.*end-of=loss,")))) | length' "$json") > 0"
jq --arg loss $loss,at=1s --arg crash $repair,since=1.0101s '.faults = [$loss, $crash]' recovery.json >timed.json
capture simrun retest -runs 64 -json "$json" timed.json
holds 'also if it names a syscall' \
	"$(jq -s 'map(select(.same_failure and (.plan | join(" ") | test("at-write,end-of=loss,")))) | length' "$json") > 0"
holds 'some of those runs keep the syscall' \
	"$(jq -s 'map(select(.plan | join(" ") | test("before-sync.*call=write"))) | length' "$json") > 0"

echo 'SIMRUN_NODE=app sh -c "sleep 1; . ./save.sh; sleep 1" || simrun fail "nothing is saved"' >test.sh
echo 'sleep 1; echo new >>settings || exit' >save.sh
exits 1 'an error at a file' simrun -faults disk-error,disk-full -fault disk-error:node=app,call=write,path=settings sh test.sh
capture simrun pin seed-1 error.json
jq '.faults = ["disk-error:node=app,call=write,path=settings"]' error.json >named.json
capture simrun retest -runs 20 -json "$json" named.json
equal 'another named kind gets that file' \
	"$(jq -r '.plan[]' "$json" | grep ^disk-full | grep -o 'path=[^,]*' | sort -u)" path=settings
done_testing
