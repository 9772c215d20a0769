# shellcheck shell=bash disable=SC2154,SC2016
# What 0.8.0 was the first to store opens in the present build: actions, -available, undone reads, and pins that name
# their Compose file.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with action
cat >upgrade.sh <<'END'
simrun start db -- sh -c 'echo old >format; exec sleep 99' &
sleep 1; simrun setup-complete; sleep 5
[ "$(cat format)" = old ] || simrun fail 'the format has changed'
END
upgrade=(-j 1 -action 'upgrade=simrun restart $NODE -- sh -c "echo new >format; exec sleep 99"' -faults action sh upgrade.sh)
hunted 'an action' '.[1].faults | any(.kind == "action")' "${upgrade[@]}"
opens 'an action'
accepted 'an action' 'known, ' hunt -runs 4 "${upgrade[@]}"

enter_with available
cp "$(tests_of commands/availability)/server.py" .
cat >cluster.sh <<'END'
for n in 1 2 3; do SIMRUN_NODE=n$n /usr/bin/python3 -IS server.py $n stubborn & done
simrun workload register -targets http://n1:7001,http://n2:7002,http://n3:7003 \
	-clients 3 -rate 9 -keys 20 -write-percent 80 -timeout 500ms -for 8s -available 5s
END
recorded '-available holds' 'all(.verdict == "pass")' -grace 0 -fault pause:node=n3,for=3s,event=setup_complete,lag=1s sh cluster.sh
recorded '-available is broken' 'all(.message | test("no write succeeded"))' \
	-grace 0 -fault disk-slow:node=n1,by=forever,for=1h,event=setup_complete,lag=1s sh cluster.sh
find=.simrun/seed-1
store_find
opens '-available is broken'

enter_with undone
gcc -g -pthread -I"$release/sdk/c" -o store "$(tests_of search/chains)/store.c" "$release"/sdk/c/*.c || exit 1
cat >kv.sh <<'END'
SIMRUN_NODE=db ./store &
simrun workload kv -targets tcp://db:7001 -clients 1 -keys 1 -write-percent 20 -timeout 50ms -for 3s "$@"
END
undoing=(-j 1 -seeds 1-12 -fault 'crash:node=db,call=fdatasync,when=4,downtime=1ms'
	-fault 'power:node=db,call=fdatasync,when=5,downtime=1ms,policy=all-lost')
recorded 'an accepted undone read' 'all(.verdict == "pass") and any(.warnings[]? | test("undid a read"))' \
	"${undoing[@]}" sh kv.sh -undone-reads accept
recorded 'an undone read' 'any(.symptoms[]?.text | test("a read was undone"))' -until-fail "${undoing[@]}" sh kv.sh
find=$(jq -rs 'map(select(.verdict == "fail"))[0].run_folder' "$work/reports/runs.json")
store_find
opens 'an undone read'

enter_with compose-origin
cp -r "$release/examples/compose/uploads/." . && sed -i 's/-for 10s/-for 1s/' test.sh || exit 1
build_uploads
as=(env "XDG_CACHE_HOME=$work/cache")
hunted 'a Compose project' '.[0] | has("compose")' \
	-j 1 -seed 1 -compose compose.json -images images.tar -shrink 0 -env UNSAFE=1 -faults power ./test.sh
opens 'a Compose project'
jq '.services |= map_values(.environment.ADDED = "1")' compose.json >changed.json && mv changed.json compose.json
run "$new" retest -runs 1 "$work/reports/find.pin.json"
says 'a Compose project: its pin follows the file' 'differs from the stored run in: .*env\.ADDED'
# shellcheck disable=SC2034
as=()

enter_with labelled-panic
cp "$top/tests/unit/runtimes/outputs/go-1.27-labels.txt" panic.txt
echo 'import os; [os.write(2, line) for line in open("panic.txt", "rb")]; os._exit(2)' >panic.py
for script in '/usr/bin/python3 -IS panic.py' 'SIMRUN_NODE=db /usr/bin/python3 -IS panic.py & sleep 3; exit 1'; do
	rm -rf .simrun panic.json
	run "$old" -seed 1 -faults none sh -c "$script"
	run "$old" pin seed-1 panic.json
	run "$new" retest -runs 1 panic.json
	says "the pin of a Go panic with labels matches: $script" 'fails in the same way'
done
