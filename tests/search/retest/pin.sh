#!/usr/bin/env bash
# simrun pin: the file holds the run and nothing of the machine, works in another checkout, and gives clear errors.
# shellcheck disable=SC2016 # placeholders and jq programs are literal
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
mkdir -p .git src pins
cd src || exit 1
# shellcheck source=tests/search/retest/counter.bash
. "$top/tests/search/retest/counter.bash"
pin=../pins/lost.json

buggy
export FROM_CALLER=caller-value OTHER=other-value
exits 1 'the bug' simrun "${crash[@]}" -fault pause:id=late,node=n1,at=1h -cpus 3 -inconclusive-exit 77 -hide junk \
	-env MODE=fast -env FROM_CALLER -env API_TOKEN=typed-value sh "$PWD/test.sh" "$work/cwd/pins"
exits 0 'pin' simrun pin seed-1 $pin
says 'pin: names what retest needs' '^note: retest takes FROM_CALLER from its environment'
clean 'pin: no path or value of this machine' "$(grep -F -e "$work" -e "$PATH" -e -value $pin)"
equal 'pin: arguments' "$(jq -r '.argv | join(" ")' $pin)" 'sh ${SIMRUN_DIR}/test.sh ${SIMRUN_DIR}/../pins'
equal 'pin: variables' "$(jq -r '.env | join(" ")' $pin)" 'MODE=fast FROM_CALLER API_TOKEN'
exits 125 'pin: does not replace a file' simrun pin seed-1 $pin
exits 0 'pin -env' simrun pin -f -env FROM_CALLER -env API_TOKEN seed-1 "$work/values.json"
equal 'pin -env: stores the value' "$(grep -c FROM_CALLER=caller-value "$work/values.json")" 1
mkdir "$work/tools" && touch "$work/tools/python"
capture simrun -seed 2 -env HOME=/nowhere false "$work/tools" "$work/tools/python" 'redis://[::1]'
exits 0 'pin: paths outside the checkout' simrun pin seed-2 "$work/outside.json"
equal 'pin: names the file, and not also its directory' "$(grep -o '[a-z]* is outside the checkout' "$out_file")" \
	'python is outside the checkout'
capture simrun -seed 3 -env HOME=/nowhere false
jq -n --arg path "$work/tools/python" '[{kind: "order", sentences: [$path]}]' >.simrun/seed-3/cause.json
capture simrun pin seed-3 "$work/cause.json"
says 'pin: a cause keeps its path' tools/python "$work/cause.json"
silent 'pin: which no other machine needs' 'outside the checkout'

pinned_path() { # HOME PATH
	HOME=$1 capture simrun -seed 9 -env TMPDIR=/scratch/tmp false "$2"
	capture simrun pin -f seed-9 "$work/home.json"
	jq -r '.argv[1]' "$work/home.json"
	rm -r .simrun/seed-9 "$work/home.json"
}
for row in /:/tmp/x /tmp:/tmp/x /var:/var/tmp/x /scratch:/scratch/tmp/x; do
	equal "pin: a temporary file does not move with HOME=${row%:*}" "$(pinned_path "${row%:*}" "${row#*:}")" "${row#*:}"
done
equal 'pin: a home below /tmp moves' "$(pinned_path /tmp/me /tmp/me/x)" '${SIMRUN_HOME}/x'

options='.config | del(.limits, .faults)'
recorded=$(jq -S "$options" .simrun/seed-1/run.json)
rm -r .simrun
mv "$work/cwd" "$work/other checkout"
cd "$work/other checkout" || exit 1
pin=pins/lost.json
exits 125 'a missing variable' simrun retest $pin
says 'a missing variable: is named' 'lost.json: env: API_TOKEN is not set here'
export API_TOKEN=x
exits 1 'another checkout' simrun retest -runs 1 $pin
says 'another checkout: the same failure' 'fails in the same way'
silent 'another checkout: no warning for a fault that never had an effect' '^warning'
kept=src/.simrun/lost.json.retest-0
equal 'another checkout: every option has travelled' "$(jq -S "$options" $kept/run.json)" "$recorded"
equal 'another checkout: -hide too' "$(jq -r '.hidden[0]' $kept/run.json)" "$PWD/src/junk"
exits 1 'another checkout: the run replays' simrun replay $kept
jq '.faults[1] |= sub("id=late,|,id=late"; "")' $pin >pins/no-id.json
exits 1 'a fault without an id' simrun retest -runs 1 pins/no-id.json
equal 'a fault without an id: is named by its position' \
	"$(jq -r '.faults[1].id' src/.simrun/no-id.json.retest-0/plan.json)" pinned-2
(cd src && real_fix)
exits 0 'another checkout: fixed' simrun retest -runs 4 $pin

{ printf '\xef\xbb\xbf'; sed 's/$/\r/' $pin; } >pins/windows.json
exits 0 'saved on Windows' simrun retest -runs 1 pins/windows.json
refused() { # NAME JQ_FILTER MESSAGE
	jq "$2" $pin >pins/bad.json
	exits 125 "$1" simrun retest pins/bad.json
	says "$1: the message" "^simrun: pins/bad.json: $3"
}
refused 'a misspelt member' '.fault = []' 'unknown member "fault"'
refused 'a missing member' 'del(.seed)' '"seed" is missing'
refused 'a misspelt option' '.config.cpu = 4' 'config: "cpu" is unknown'
refused 'a bad option' '.config.cpus = 0' "'cpus' is out of range"
refused 'a date in milliseconds' '.config.epoch_s *= 1000' 'config: "epoch_s" is too large'
refused 'a bad fault' '.faults[1] = "crush:at=1s"' "faults\\[1\\]: unknown fault 'crush'"
refused 'a later format' '.simrun_pin += 1' 'unsupported "simrun_pin"'
refused 'a moved file' '.directory = "nowhere"' 'cannot change to .*relative to the pin file'
refused 'another JSON file' '[]' 'not a pin file'
head -n 3 $pin >pins/bad.json
exits 125 'a truncated file' simrun retest pins/bad.json
says 'a truncated file: the line' '^simrun: pins/bad.json:4:'

cd src || exit 1
buggy
exits 1 '-env-all' simrun -env-all "${crash[@]}" sh test.sh
exits 0 '-env-all: pin' simrun pin seed-1
clean '-env-all: no value is stored' "$(grep -e -value seed-1.pin.json)"
exits 1 '-env-all: retest' simrun retest -runs 1 seed-1.pin.json

mkdir old fixed && echo 'exit 1' >old/server && echo 'exit 0' >fixed/server && chmod +x old/server fixed/server
exits 1 'a release on the PATH' simrun -seed 6 -faults none -env "PATH=$PWD/old:$PATH" sh -c server
exits 1 'a release on the PATH: retest keeps it' simrun retest -runs 2 seed-6
exits 0 'a release on the PATH: retest -env replaces it' simrun retest -runs 2 -env "PATH=$PWD/fixed:$PATH" seed-6

latin1=$'caf\xe9'
touch "$latin1"
exits 1 'a name that is not UTF-8' simrun -seed 7 -faults none -hide "$latin1" -env "NAME=$latin1" sh -c 'test -e "$NAME"'
answers 125 'a name that is not UTF-8: no pin with it in -env' 'NAME is not UTF-8' simrun pin seed-7
NAME=$latin1 exits 1 'a name that is not UTF-8: from the caller' simrun -seed 8 -faults none -hide "$latin1" -env NAME sh -c 'test -e "$NAME"'
exits 0 'a name that is not UTF-8: pin' simrun pin seed-8
NAME=$latin1 exits 1 'a name that is not UTF-8: the pin still hides it' simrun retest -runs 1 seed-8.pin.json
answers 129 'a name that is not UTF-8: a plan cannot hold it' 'not UTF-8' simrun -fault "power:at=1s,lose=create:$latin1" true

cat >race.c <<'END'
#include <pthread.h>
static volatile int total;
static void *add(void *arg)
{
	int old = total;
	total = old + 1;
	return arg;
}
int main(void)
{
	pthread_t other;
	pthread_create(&other, 0, add, 0);
	add(0);
	pthread_join(other, 0);
	return total != 2;
}
END
${CC:-gcc} -g -pthread -o race race.c || exit 1
exits 1 'a thread switch' simrun -seed 5 -switch at=race.c:6 ./race
exits 0 'a thread switch: pin' simrun pin seed-5
exits 1 'a thread switch: travels' simrun retest -runs 8 seed-5.pin.json
says 'a thread switch: the same failure' 'in the same way \(the stored plan too\)'
sed -E 's/"pass": *[0-9]+/"pass": 999999/; s/"last_pass": *[0-9]+/"last_pass": 999999/' seed-5.pin.json >stale.pin.json
exits 1 'a switch that no longer fires: new ones find the race' simrun retest -until-fail -runs 120 stale.pin.json
silent 'a switch that no longer fires: the stored plan passes' 'the stored plan too'
done_testing
