# shellcheck shell=bash disable=SC2154,SC2016
# What 0.7.0 was the first to store opens in the present build: runs of kv over tcp://, stops after a disk error,
# a hunt's memory, long outages, and pins of Compose projects.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with kv
gcc -g -pthread -I"$release/sdk/c" -o log_store "$(tests_of commands/kv)/log_store.c" "$release"/sdk/c/*.c || exit 1
cat >kv.sh <<'END'
SIMRUN_NODE=db ./log_store &
simrun workload kv -targets tcp://db:7001 -for 2s -clients 1
END
recorded 'kv over tcp://' 'all(.operations.ok > 0)' -fault power:node=db,at=1s,downtime=10ms sh kv.sh
run "$new" check -history .simrun/seed-1/history.jsonl
ended 'kv over tcp://: its history is accepted' 0 'linearizable'
tombstone=(-j 1 -env BUG=tombstone -fault 'power:node=db,policy=all-lost,data=delete_ok,lag=5ms,downtime=3s' sh kv.sh)
hunted 'a lost delete' '.[1].faults | any(.kind == "power")' "${tombstone[@]}"
opens 'a lost delete'
accepted 'a lost delete' 'known, ' hunt -runs 2 "${tombstone[@]}"

enter_with fail-stop
gcc -w -o store "$(tests_of faults/fail_stop)/store.c" || exit 1
cat >load.sh <<'END'
SIMRUN_NODE=db ./store $1 &
simrun workload register -targets http://db:7001 -http-write 'PUT /$KEY/$VALUE' -for 1s -rate 20 -within 4s
END
error=(-panics fail -fault 'disk-error:node=db,call=write,path=log,when=3,then=restart')
recorded 'a stop after a disk error' 'all(.verdict == "pass")' "${error[@]}" sh load.sh abort
run "$new" replay seed-1
ended 'a stop after a disk error: stays excused' 0 'stopped after a disk error'
recorded 'a restart after a disk error' 'all(.verdict == "pass")' "${error[@]}" sh load.sh refuse
says 'a restart after a disk error: is in the trace' 'simrun restarts db' .simrun/seed-1/trace.jsonl

# The default corpus has the last seed and the failed runs. Both hunts end at their first failure.
enter_with memory
echo 'SIMRUN_NODE=db sh -c "echo >>starts; exec sleep 99" & sleep 1; simrun setup-complete; sleep 5; [ $(wc -l <starts) = 1 ]' >once.sh
remembering=(hunt -j 1 -for 5m -until-fail -shrink 0 -faults crash sh once.sh)
run "$old" "${remembering[@]}"
ended "a hunt's memory: the release fails" 1
run "$new" "${remembering[0]}" -v "${remembering[@]:1}"
ended "a hunt's memory: the next hunt fails too" 1 'replay .simrun/hunt-2-'
says "a hunt's memory: its failed run is read" '^corpus .*: 1 record read'

# The release marks a long outage only by the id of its fault.
enter_with long-outage
cp "$(tests_of commands/excuses)/outage.sh" .
takeover=(-j 1 -seed 1 -shrink 0 -faults pause -env TAKES_OVER=1 sh outage.sh 30)
hunted 'a long outage' '.[1].faults | any(.id | startswith("long-outage-"))' "${takeover[@]}"
opens 'a long outage'
run "$new" -keep -env TAKES_OVER=1 -plan "$find/plan.json" sh outage.sh 30
equal 'a long outage: its plan keeps the mark' "$(jq -r '.faults[].may_exhaust_client // empty' .simrun/seed-*/plan.json | sort -u)" long-outage

enter_with compose-pin
cp -r "$release/examples/compose/uploads/." . && sed -i 's/-for 10s/-for 1s/' test.sh || exit 1
build_uploads
as=(env "XDG_CACHE_HOME=$work/cache")
unsafe=(-j 1 -seed 1 -compose compose.json -images images.tar -shrink 0 -env UNSAFE=1 -faults power ./test.sh)
hunted 'a Compose project' '.[1].faults | any(.kind == "power")' "${unsafe[@]}"
opens 'a Compose project'
# shellcheck disable=SC2034
as=()
