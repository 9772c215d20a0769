# shellcheck shell=bash disable=SC2154,SC2016
# What 0.9.0 was the first to store opens in the present build: the workloads log, watch and lock, a find with an aged
# store, and a find that loses an orphan.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with streams
gcc -g -pthread -I"$release/sdk/c" -o store "$(tests_of commands/streams)/store.c" "$release"/sdk/c/*.c || exit 1
cat >streams.sh <<'END'
SIMRUN_NODE=db ./store &
simrun workload "$@" -targets tcp://db:7001 -for 2s
END
for workload in log:drop watch:no-deletes lock:token; do
	bug=${workload#*:} workload=${workload%:*}
	recorded "the workload $workload" 'all(.verdict == "pass" and .operations.all > 0)' -faults none sh streams.sh "$workload"
	recorded "a failure of $workload" 'all(.class == "linearizability")' -faults none -env "BUG=$bug" sh streams.sh "$workload"
	find=.simrun/seed-1
	store_find
	opens "a failure of $workload"
done

# The release needs about 40 runs of a store in Python for this find.
if [ -n "${EVERY_FIND-}" ]; then
	enter_with aged
	cp "$(tests_of search/aged)/store.py" .
	cat >aged.sh <<-'END'
		SIMRUN_NODE=db /usr/bin/python3 -S -B store.py serve &
		simrun workload kv -targets tcp://db:7001 -for 3s
	END
	hunted 'an aged store' '.[0].environment | any(test("^SIMRUN_FILL="))' -j 1 -seed 1 -runs 70 -shrink 0 -faults crash \
		-env BUG=forgets sh aged.sh
	opens 'an aged store'
fi

enter_with orphan
gcc -g -O1 -o segments "$(tests_of search/online)/segments.c" || exit 1
mkdir data index
cat >orphan.sh <<'END'
SIMRUN_NODE=db ./segments "$(<mode)" &
trap '' PIPE
ask() {
	until { exec 3<>/dev/tcp/127.0.0.1/7000 && printf %s "$1" >&3 && read -r -n 1 -t 1 reply <&3; } 2>/dev/null; do
		sleep 0.1
	done
}
ask '?a'
simrun setup-complete
for key in {a..l}; do ask "+$key"; done
simrun quiet 1h
sleep 1
for key in {a..l}; do
	ask "?$key"
	[ "$reply" = y ] || simrun fail 'a key is lost'
done
END
echo cached >mode
hunted "an orphan's loss" '.[1].faults | any(.kind == "crash") and any(.kind == "power")' -j 1 -faults -fsync-error bash orphan.sh
opens "an orphan's loss"
# The edit moves every later event, so only the pin's crash point still selects the fault.
sed -i 's/^for key in {a..l}; do ask "+/sleep 0.37; for key in {m..p} {a..l}; do sleep 0.05; ask "+/' orphan.sh
run "$new" retest -j 1 -runs 24 -until-fail "$work/reports/find.pin.json"
ended "an orphan's loss: its pin fails after an edit" 1 'a key is lost'
echo correct >mode
run "$new" retest -j 1 -runs 24 "$work/reports/find.pin.json"
ended "an orphan's loss: its pin passes after the fix" 0
