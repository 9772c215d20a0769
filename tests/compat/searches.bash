# shellcheck shell=bash disable=SC2154,SC2016
# What a release's searches stored opens in the present build: finds, archives, pin files, corpora and journals.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with switches counter
hunted 'a find with switches' '.[0].config.switches | length > 0' ./counter
opens 'a find with switches'

enter_with hunt kvlog/.
hunted 'a find with faults' '.[1].faults | length > 0' -model append -faults driver -env BUG=1 ./cluster.sh
opens 'a find with faults'

# The script has one bug, so every find is the same. It needs an early power loss, and a hunt's first one is late.
enter_with corpus
cat >unsynced.sh <<'END'
echo old >data && sync
saved=$(SIMRUN_NODE=n sh -c 'echo new >>data && echo saved && sleep 1 && sync && sleep 2' | wc -l)
[ "$(grep -ac new data)" -ge "$saved" ]
END
unsynced=(-faults power sh unsynced.sh)
hunted 'a power loss' '.[1].faults | length > 0' -timeout 5m -corpus "$work/corpus" "${unsynced[@]}"
accepted 'a power loss' 'known, in ' hunt -runs 40 "${unsynced[@]}"
records=$(count_records "$work/corpus")
continues 'a power loss' "$work/corpus" hunt "${unsynced[@]}"
says 'every record of the corpus is read' "^corpus .*: $records records? read"

# Most runs of this hunt share the long start-up, and reseed after it.
enter_with reseed
cat >slow-start.sh <<'END'
#!/bin/bash
dir=$(mktemp -d)
SIMRUN_NODE=n sh -c "echo up >>$dir/starts; exec sleep 100" &
for _ in {1..1500}; do : </dev/null; done
simrun setup-complete
sleep 10
[ "$(wc -l <"$dir/starts")" -lt 2 ]
END
chmod +x slow-start.sh
install_as "$old" "$work/on-path/simrun"
PATH=$work/on-path:$PATH run "$old" hunt -q -runs 12 -shrink 0 -keep -faults crash ./slow-start.sh
mapfile -t reseeded < <(grep -l '"reseed"' .simrun/hunt-*/plan.json | sed 's|/plan.json$||')
install_as "$new" "$work/on-path/simrun"
clean 'branches with a reseed replay' "$(replay_complaints "$new" "${reseeded[@]}")"
for find in "${reseeded[@]}"; do [ "$(jq -r .verdict "$find/result.json")" != fail ] || break; done
store_find
PATH=$work/on-path:$PATH opens 'a find with a reseed'

enter_with image
mkdir rootfs
echo 'int main(void) { return 3; }' | gcc -static -xc -o rootfs/fails - || exit 1
PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$(tests_of network/images) python3 - <<'END' || exit 1
from formats import docker_save, entry, tar

docker_save("image.tar", [tar(entry("fails", open("rootfs/fails", "rb").read(), mode=0o755))], {"Cmd": ["/fails"]}, "app:1")
END
for root in rootfs image.tar; do
	rm -rf .simrun
	install_as "$old" "$work/on-path/simrun"
	PATH=$work/on-path:$PATH hunted "a node in $root" 'length == 2' sh -c 'simrun start app -root "$0" /fails' "$root"
	equal "a node in $root: its program ran" "$(jq -r .message "$find/result.json" | grep -o 'status 3')" 'status 3'
	install_as "$new" "$work/on-path/simrun"
	XDG_CACHE_HOME=$work/cache PATH=$work/on-path:$PATH opens "a node in $root"
done

# Prints what a script would read of a merge.
merged() { # BINARY DIR
	rm -f "$work/reports/merged.json"
	run "$1" merge -json "$work/reports/merged.json" "$2"
	echo "status $status"
	jq -c '[.seed, .verdict, .class, .determinism_hash, .run_folder]' "$work/reports/merged.json"
	grep -om 1 '^reproduce: ' "$out"
}

journals() { # NAME STATUS COMMAND ARGS...
	local k
	rm -rf .simrun
	for k in 1 2; do run "$old" "$3" -q -shard "$k/2" -shard-dir .simrun/shards/s "${@:4}"; done
	alike "journals of $1 merge" merged .simrun/shards/s
	equal "journals of $1: the status" "$(merged "$new" .simrun/shards/s | head -n 1)" "status $2"
}

enter_with journals kvlog/.
journals 'a passing sweep' 0 run -seeds 1-4 true
journals 'a failing sweep' 1 run -seeds 1-12 -model append -env BUG=1 -faults crash,reset,buggify,driver ./cluster.sh
journals 'a hunt' 1 hunt -runs 40 -until-fail -shrink 4 -model append -faults driver -env BUG=1 ./cluster.sh

[ "$RELEASE" = f92f6d7 ] || return 0 # later releases fail this run
enter malformed-fail
run "$old" -keep sh -c '"$0" fail two words; true' "$old"
ended 'the release passes a malformed simrun fail' 0 'PASS seed 1'
run "$new" replay seed-1
ended 'its run keeps its hash and verdict' 0 'PASS seed 1' 'the same run as recorded'
