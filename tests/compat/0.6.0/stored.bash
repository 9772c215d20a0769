# shellcheck shell=bash disable=SC2154
# What is new in 0.6.0 opens in the present build: faults that last, and runs of the built-in clients.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with lasting-fault
gcc -O1 -pthread -o till "$release/tests/search/messages/till.c" || exit 1
charged=(-j 1 -dependency db -faults 'lost-message,lasts=retries' sh -c 'SIMRUN_NODE=db ./till & sleep 0.1; simrun setup-complete
	./till 40 || [ ! -e charged ] || simrun fail "a failed order was charged"')
hunted 'a lasting fault' '.[1].faults | tostring | test("retries")' "${charged[@]}"
opens 'a lasting fault'
accepted 'a lasting fault' 'known, in ' hunt -runs 12 "${charged[@]}"

have 'a built-in client' redis-server || return 0
enter_with built-in-client
cat >redis.sh <<'END'
SIMRUN_NODE=db redis-server --port 7001 --save '' >/dev/null &
simrun workload "$1" -targets redis://db:7001 -for 500ms -rate 20
END
forgetful=(-j 1 -faults none -fault 'crash:node=db,at=400ms,downtime=10ms' sh redis.sh set)
recorded 'transactions of a built-in client' 'all(.operations.all > 0)' -seeds 1-2 sh redis.sh list-append
hunted 'a built-in client' '.[1].faults | any(.node == "db")' "${forgetful[@]}"
opens 'a built-in client'
accepted 'a built-in client' 'known, in ' hunt -runs 2 "${forgetful[@]}"
