# shellcheck shell=bash disable=SC2154,SC2016
# The kinds of find that are new in 0.4.0 open in the present build: error replies, cut and repeated messages, a new
# address, and the calendar.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"
# shellcheck disable=SC2034 # for opens()
opened=

needs_kind() { echo ".[1].faults | any(.kind == \"$1\")"; }

enter_with answers
gcc -O1 -static -o bank "$release/tests/faults/answers/bank.c" || exit 1
pay=(sh -c 'SIMRUN_NODE=bank ./bank serve & sleep 0.1; simrun setup-complete; ./bank pay || simrun fail "wrong total"')
client=(-j 1 -dependency bank -faults '-crash,-stop')
hunted 'an error reply' "$(needs_kind error-reply)" "${client[@]}" -env BUG=504 "${pay[@]}"
opens 'an error reply'
accepted 'an error reply' 'known, in ' hunt -runs 40 "${client[@]}" -env BUG=504 "${pay[@]}"
hunted 'half a reply' "$(needs_kind partial-message)" "${client[@]}" -env BUG=partial "${pay[@]}"
opens 'half a reply'
hunted 'a repeated request' "$(needs_kind repeated-request)" -j 1 -faults repeated-request -env BUG=forgets "${pay[@]}"
opens 'a repeated request'

enter_with address
gcc -O1 -o server "$release/tests/search/surroundings/server.c" || exit 1
cat >client.sh <<'END'
ask() { read -r -t 2 _ <"/dev/tcp/$1/8000"; } 2>/dev/null
simrun start db -ip 10.0.0.2 -dependency ./server 8000 &
until ask db; do sleep 1; done
read -r address _ < <(getent hosts db)
simrun setup-complete
for _ in 1 2 3; do ask "$address"; sleep 1; done
simrun quiet 1h
for _ in {1..20}; do ask "$address" && exit; sleep 5; done
simrun fail 'no answer'
END
hunted 'a new address' "$(needs_kind new-address)" -j 1 bash client.sh
opens 'a new address'

enter_with calendar
hunted 'midnight' '.[0].config | .usual_epoch_s != null and .usual_epoch_s != .epoch_s' -j 1 \
	bash -c 'before=$(date +%T); sleep 120; [[ $(date +%T) > $before ]] || simrun fail "the log is out of order"'
opens 'midnight'
