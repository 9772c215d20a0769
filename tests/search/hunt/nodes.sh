#!/usr/bin/env bash
# A hunt can hit a node of any valid name, and a quiet period ends the downtimes that the hunt has chosen.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

hunt=(simrun hunt -j 1 -seed 1 -runs 20 -until-fail)
find_dir() { sed -n 's/^  retest: *simrun retest \([^ ]*\).*/\1/p' "$out_file"; }
planned() { jq -c "[.faults[] | select(.downtime) | $2] | unique" "$1/plan.json"; }

# ---- names ----

cat >node.sh <<'END'
[ ! -e started ] || : >restarted
: >started && sync && exec sleep 99
END
check='sleep 5; simrun quiet 1m; sleep 10; [ ! -e restarted ] || simrun fail "the node has restarted"'
at_sign() { # NAME START
	answers 1 "$1 may contain @" 'the node has restarted' "${hunt[@]}" sh -c "$2 sh node.sh & $check"
	equal "$1: the find's fault names the node" "$(planned "$(find_dir)" .node)" '["rabbit@n1"]'
}
at_sign 'the name of simrun start' 'simrun start rabbit@n1'
at_sign 'SIMRUN_NODE' SIMRUN_NODE=rabbit@n1
equal "a hunt's downtime ends at a quiet period" "$(planned "$(find_dir)" .quiet)" '["restart"]'
exits 0 'the find can be pinned' simrun pin "$(find_dir)" bug.pin.json
equal 'the pin keeps that' "$(jq '.faults | any(test("quiet=restart"))' bug.pin.json)" true
answers 1 'and is retested' 'the node has restarted' simrun retest -j 1 -runs 3 bug.pin.json

echo '{"nodes": [{"name": "rabbit@n1", "cmd": "sh node.sh"}], "workload": {"name": "w", "cmd": "sleep 2"}}' >at.json
exits 0 'so may a name in simrun.json' simrun -c at.json -json at.out -fault crash:node=rabbit@n1,at=1s,downtime=1ms
equal 'whose fault has an effect' "$(jq .faults.crash.effective at.out)" 1

for name in 'a b' a:b a=b a,b a+b 'a*' 'a(b)' é "$(printf 'n%.0s' {1..64})"; do
	answers 125 "the name '$name' is refused" 'SIMRUN_NODE: invalid node name' \
		"${hunt[@]}" -env "NAME=$name" sh -c 'SIMRUN_NODE=$NAME sleep 9 & sleep 1'
done

cat >listen.c <<'END'
#include <arpa/inet.h>
#include <unistd.h>
int main(void)
{
	const struct sockaddr_in at = {AF_INET, htons(7000), {htonl(INADDR_LOOPBACK)}};
	const int fd = socket(AF_INET, SOCK_STREAM, 0);

	return bind(fd, (const void *)&at, sizeof at) || listen(fd, 1) || pause();
}
END
${CC:-gcc} -o 'kv+new' listen.c || exit 1
exits 0 "a guessed node gets a valid name" simrun -json guess.out -fault crash:node=kv_new1,at=1s,downtime=1ms \
	sh -c './kv+new & sleep 2'
equal 'by which a fault hits it' "$(jq .faults.crash.effective guess.out)" 1

# ---- quiet periods ----

cat >waits.sh <<'END'
SIMRUN_NODE=db sh -c 'trap "sleep 3; exit" TERM; echo >>starts; sync; sleep 999 & wait' &
sleep 2
simrun quiet 1h
sleep 5
echo "starts: $(wc -l <starts)"
END
for kind in crash power stop:grace=1m; do
	[[ $kind = *:* ]] && fault=$kind, || fault=$kind:
	fault+=node=db,at=1s,downtime=10m
	answers 0 "$kind: quiet=restart ends the downtime" '^starts: 2$' simrun -fault "$fault,quiet=restart" sh waits.sh
	answers 0 "$kind: any other keeps its schedule" '^starts: 1$' simrun -fault "$fault" sh waits.sh
done
answers 129 'only a downtime has the setting' 'only a fault with a downtime' \
	simrun -fault pause:node=db,at=1s,quiet=restart sh waits.sh

answers 1 'a hunt with a range of downtimes' 'the node has restarted' \
	"${hunt[@]}" -faults crash:downtime=1s..2s sh -c "SIMRUN_NODE=db sh node.sh & $check"
equal 'keeps their schedule' "$(planned "$(find_dir)" 'has("quiet")')" '[false]'
done_testing
