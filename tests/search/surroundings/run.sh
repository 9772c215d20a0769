#!/usr/bin/env bash
# What surrounds an application: its set-up, its servers' addresses, the calendar, and a script without retries.
# shellcheck disable=SC2016 # guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
# shellcheck source=tests/lib/ordered_hunt.bash
. "$top/tests/lib/ordered_hunt.bash"
${CC:-gcc} -O1 -o server "$top/tests/search/surroundings/server.c" || exit 1
hunt=(simrun hunt -j 1 -json runs.json)
cat >lib.sh <<'END'
ask() { read -r -t 2 reply <"/dev/tcp/$1/8000" && [[ $reply = *200* ]]; } 2>/dev/null
await() { for _ in {1..60}; do ask "$1" && return; sleep 5; done; simrun fail 'no answer'; }
END

part_setup() {
	cat >restart.sh <<'END'
SIMRUN_NODE=app sh -c 'echo >>starts; exec sleep 100' &
sleep 1; simrun setup-complete; sleep 10
echo "$(wc -l <starts) starts"
END
	answers 0 'the end of set-up is always an event' '^2 starts' \
		simrun -keep -fault crash:node=app,event=setup_complete sh restart.sh
	exits 0 'a hunt' "${hunt[@]}" -runs 45 -keep -faults pause sh restart.sh
	cat .simrun/hunt-*/plan.json >plans.json
	says 'counts from it under new seeds' setup_complete plans.json

	cat >dead.sh <<'END'
[ "$1" = late ] && simrun setup-complete
SIMRUN_NODE=web sh -c 'printf "no \033settings\n" >&2; exit 3' &
sleep 1; echo 'still waiting' >&2
END
	reports_json 1 'a node dies during set-up' '.stayed_down == "web" and (.group | endswith(" 3"))' simrun -faults none sh dead.sh
	equal 'its escaped line comes at once' "$(grep -B1 'still waiting' "$out_file" | head -n 1)" '  > no \x1bsettings'
	capture "${hunt[@]}" -runs 4 sh dead.sh
	equal 'a hunt shows it once' "$(grep -c '^simrun: node web' "$out_file")" 1
	capture simrun -faults none sh dead.sh late
	silent 'a later death is left to the report' '^simrun: node web'
}

part_address() {
	cat >client.sh <<'END'
. ./lib.sh
await db
case $1 in
caches) read -r host _ < <(getent hosts db) ;;
file) read -r host <address.txt ;;
*) host=$1 ;;
esac
simrun setup-complete
for _ in 1 2 3; do ask "$host"; sleep 1; done
simrun quiet 1h
await "$host"
END
	echo 10.0.0.2 >address.txt
	echo 'simrun start db -ip 10.0.0.2 -dependency ./server 8000 & sleep 1; bash client.sh "$1"' >address.sh
	answers 1 'a client that keeps an address' '(cause|fault):  db crashes.* comes back at another address' \
		"${hunt[@]}" -runs 100 -until-fail sh address.sh caches
	exits 0 'is pinned' simrun pin "$(sed -n 's/^reproduce: .* //p' "$out_file" | tail -n 1)" moved.json
	answers 1 'and fails its retest' 'no answer' simrun retest -j 1 -runs 4 moved.json
	answers 0 'a client that resolves again' 'new-address [1-9]' "${hunt[@]}" -fault-counts -runs 40 sh address.sh db
	for way in 10.0.0.2 file; do
		answers 0 "no move if a client has the number: $way" 'new-address \(no target' \
			"${hunt[@]}" -v -runs 2 sh address.sh "$way"
	done
	capture "${hunt[@]}" -fault-counts -runs 2 -faults -crash sh address.sh caches
	says 'nor without crashes' '^  crash, .*new-address \(left out by the options'
	silent 'so none is injected' 'new-address [0-9]'
	says 'no run had a fault during start-up' 'faults during start-up; it ends'
	answers 0 'names and SIMRUN_IP follow' '^10.0.0.253,fd00::fd 10.0.0.253 ' simrun -check -fault new-address:node=db,at=1s sh -c \
		'simrun start db -ip 10.0.0.2,fd00::2 -alias store sh -c "echo \$SIMRUN_IP >own; sleep 9" & sleep 5
		echo $(cat own; getent ahostsv4 store)'
	capture simrun -fault new-address:node=db,at=1s sh -c 'SIMRUN_NODE=db sleep 2; exit'
	says 'a node without an address' 'has no address of its own'
}

part_calendar() {
	# The times of a log must increase. The argument is their format.
	cat >log.sh <<'END'
for _ in 1 2 3; do
	now=$(date "+$1")
	[[ $now > $last ]] || simrun fail 'the log is out of order'
	last=$now
	sleep "${PAUSE:-60}"
done
END
	local berlin=(-env 'TZ=CET-1CEST,M3.5.0,M10.5.0/3') until=("${hunt[@]}" -runs 60 -until-fail)
	answers 1 'a time without its day' 'its date reaches (midnight|the end of a .*) in UTC' "${until[@]}" bash log.sh %T
	answers 1 'a day without its month' 'its date reaches the end of a (month|year)' "${until[@]}" bash log.sh %d%T
	answers 1 'local time' 'its date reaches the end of summer time in CET' "${until[@]}" "${berlin[@]}" bash log.sh %F%T
	exits 0 'is pinned' simrun pin "$(sed -n 's/^reproduce: .* //p' "$out_file" | tail -n 1)" date.json
	answers 1 'and fails its retest' 'out of order' simrun retest -j 1 -runs 4 date.json
	answers 0 'seconds since 1970' 'the calendar: .*the end of summer time' "${until[@]}" -fault-counts \
		"${berlin[@]}" bash log.sh %s
	equal 'have crossed every boundary' "$(grep -c 'the calendar:' "$out_file")" 1
	answers 0 'a zone whose file is read' 'summer time in America/New_York' \
		"${hunt[@]}" -fault-counts -runs 2 sh -c 'date -d "TZ=\"America/New_York\" 12:00"; sleep 200'
	succeeds '-epoch turns it off' "${hunt[@]}" -runs 12 -epoch 2027-05-05 bash log.sh %T
	succeeds 'so does a short test' "${hunt[@]}" -runs 12 -env PAUSE=2 bash log.sh %T

	# The corpus makes the expiry the first find of the second hunt.
	local limit=$(($(simrun date +%s 2>&1 | grep -m 1 -xE '[0-9]+') + 4 * 86400))
	local both=("${berlin[@]}" -corpus dates bash -c \
		'[ "$(date +%s)" -lt "$0" ] || simrun fail "the log is out of order"; . ./log.sh "$(<format)"' "$limit")
	echo %s >format
	exits 1 'an expiry fails a hunt that does not shrink' "${until[@]}" -shrink 0 "${both[@]}"
	echo %T >format
	answers 1 'it hides no bug of an earlier date' 'its date reaches' "${until[@]}" "${both[@]}"
	says 'and is listed' '^only at a later date'
}

part_expiry() {
	local now
	echo 'sleep 200; [ "$(date +%s | tee /dev/stderr)" -lt "$1" ] || simrun fail "the licence has expired"' >licence.sh
	now=$(simrun sh licence.sh 9999999999 2>&1 | grep -m 1 -xE '[0-9]+')
	answers 0 'what expires does not fail the hunt' '^only at a later date.*expired' \
		"${hunt[@]}" -fault-counts -runs 17 sh licence.sh "$((now + 1000))"
	equal 'and no boundary counts as tested' "$(grep -oE '^(not )?tested|the calendar' "$out_file" | xargs)" \
		'tested not tested the calendar'
	answers 1 'a bug on other days of the month is no expiry' 'depends on the date' "${hunt[@]}" -runs 17 -until-fail \
		sh -c 'sleep 200; [ "$(date +%d)" = "$0" ] || simrun fail "wrong day"' "$(date -ud "@$now" +%d)"
}

part_retries() {
	cat >once.sh <<'END'
. ./lib.sh
SIMRUN_NODE=db ./server 8001 &
SIMRUN_NODE=web ./server 8000 8001 &
sleep 1; simrun setup-complete
for _ in 1 2 3; do
	sleep 1
	case $1 in
	once) ask 127.0.0.1 ;;
	whole) [[ $(head -n 1 </dev/tcp/127.0.0.1/8000) = *200* ]] ;;
	twice) ask 127.0.0.1 || { sleep 1; ask 127.0.0.1; } ;;
	esac || simrun fail 'a request failed'
done
END
	local web=(-fault 'crash:node=web,at=1500ms,downtime=5s')
	local unanswered='.missing_retry and .gave_up == "unanswered"' at_error='.missing_retry and .gave_up == "at_error"'
	local has_retried='.verdict == "fail" and (has("missing_retry") or has("gave_up") | not)'
	reports_json 2 'simrun fail after one request' "$unanswered" simrun "${web[@]}" bash once.sh once
	reports_json 1 'a failure after a retry is no missing retry' "$has_retried" simrun "${web[@]}" bash once.sh twice
	for way in once whole; do
		reports_json 2 "an outage behind the server: $way" "$at_error" \
			simrun -fault crash:node=db,at=1500ms,downtime=5s bash once.sh "$way"
	done
	cat >between.sh <<'END'
. ./lib.sh
SIMRUN_NODE=db ./server 8001 &
SIMRUN_NODE=web sh -c 'sleep 0.5; exec ./server 8000' &
sleep 2; head -n 1 </dev/tcp/127.0.0.1/8001
sleep 0.2; ask 127.0.0.1 || simrun fail 'a request failed'
END
	for kind in crash stop power; do
		reports_json 2 "a $kind that spans the last reply" "$unanswered" \
			simrun -fault "$kind:node=web,at=1900ms,downtime=200ms" bash between.sh
	done
	cat >job.sh <<'END'
. ./lib.sh
SIMRUN_NODE=db sh -c 'sleep 0.3; exec ./server 8001' &
SIMRUN_NODE=web ./server 8000 8001 &
get() { bash -c '. ./lib.sh; ask 127.0.0.1'; }
sleep 2
get & sleep 0.5
get || simrun fail 'the second request failed'
eval "$1" || simrun fail 'the last step failed'
END
	local brief=(simrun -fault 'crash:node=db,at=1900ms,downtime=1ms' bash job.sh) check
	reports_json 2 'a background job meets a restart' "$at_error" "${brief[@]}" 'wait $!'
	for check in '[ "$(echo 1)" = 2 ]' 'grep -q absent lib.sh' 'sh -c "read -r _ <lib.sh; simrun fail step"'; do
		reports_json 1 "a check after that job: $check" "$has_retried"' and (.message | contains("step"))' "${brief[@]}" "$check"
	done
	reports_json 2 "a request beside a job's is no retry" "$unanswered" simrun "${web[@]}" bash job.sh true
	if have 'a client of HTTP' curl python3; then
		local script='SIMRUN_NODE=web python3 -m http.server -b 127.0.0.1 8000 & sleep 2
			curl -sSf -o /dev/null "$@" 127.0.0.1:8000/lib.sh || simrun fail "no page"'
		reports_json 2 'an injected error' "$at_error" simrun -fault error-reply:on=driver,data=GET sh -c "$script"
		succeeds "the guide's retries" simrun "${web[@]}" -fault error-reply:on=driver,data=GET,when=1 sh -c "$script" sh \
			--max-time 10 --retry 60 --retry-delay 5 --retry-all-errors
	fi
	capture "${hunt[@]}" -runs 30 -faults crash,pause -finds "$work/finds.json" bash once.sh once
	says 'a hunt searches elsewhere' 'avoided this bug, .*no outages like'
	json_has 'and still finds the milder cause' '.faults | length == 1 and (.[0] | test("^pause:.*node=web"))' "$work/finds.json"

	cat >two.sh <<'END'
. ./lib.sh
SIMRUN_NODE=web sh -c 'echo >>starts; exec ./server 8000' &
sleep 3
ask 127.0.0.1 && [ "$(wc -l <starts)" = 1 ] || simrun fail wrong
END
	ordered_hunt 'a bug with the same symptom' '{kind: "pause", node: "web", at: "2s", for: "9s"}' \
		'{kind: "crash", node: "web", at: "1s", downtime: "1ms"}' -finds "$work/finds.json" bash two.sh
	equal 'is listed before the missing retry' "$(jq -sc 'map(.lacks_retry == true)' "$work/finds.json")" '[false,true]'
}

[ $# -gt 0 ] || set -- setup address calendar expiry retries
for part; do
	case $part in
	setup) part_setup ;;
	address) part_address ;;
	calendar) part_calendar ;;
	expiry) part_expiry ;;
	retries) part_retries ;;
	*) not_ok "$part" 'no such part' ;;
	esac
done
done_testing
