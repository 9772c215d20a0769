#!/usr/bin/env bash
# Seeds per minute of each example on one core, and who has the processor: a line each. examples.sh [JSON-FILE]: adds them to it.
# BENCH_SECONDS (3): how long each goes on. FAULTS (default): what is injected. EXAMPLES: only these.
set -u
cd "$(dirname "$0")/.." || exit 1
simrun=$(realpath "${SIMRUN:-build/simrun}")
work=$(mktemp -d /tmp/simrun-bench-XXXXXX)
trap 'cd /; rm -rf "$work"' EXIT
PATH=$PATH:/usr/sbin:/usr/local/go/bin
top=$PWD
json=${1:+$(realpath "$1")}
cd "$work" || exit 1

measure() { # NAME PROGRAM...
	local name=$1 options=(-env BUILT) folder=$top/examples/$1
	shift
	export BUILT=$work/$name
	mkdir -p "$BUILT"
	"$top/examples/build.sh" "$name" "$BUILT" >log 2>&1 || { echo "$name: skipped, it cannot be built"; return; }
	cd "$BUILT" || exit 1
	[ ! -e "$folder/simrun.json" ] || options+=(-c "$folder/simrun.json")
	case $name in
	kvlog) options+=(-model append) ;;
	lock) options+=(-model lease) ;;
	campaign) name+=" $2" ;;
	esac
	taskset -c 0 "$simrun" -seeds 1-100000 -for "${BENCH_SECONDS:-3}s" -timeout 30 -j 1 -q -trace off -json j -faults "${FAULTS:-default}" \
		"${options[@]}" -- "$@" >log 2>&1 </dev/null
	python3 -I - "$name" "${json:-}" <<-'X'
		import json, sys
		runs = [json.loads(line) for line in open("j")]
		endless = sum(r["verdict"] == "timeout" for r in runs)  # scripts that expect no faults may wait for ever
		if endless:
		    print(f"{sys.argv[1]}: {endless} of {len(runs)} seeds did not end, and are not counted")
		runs = [r for r in runs if r["verdict"] == "pass" or r["verdict"] == "fail" and r["host_calls"] > 2000]
		if not runs:
		    print(f"{sys.argv[1]}: skipped, no seed ran to its end")
		    sys.exit()
		cpu = {k: sum(r["cpu_us"][k] for r in runs) for k in ("supervisor", "guests", "checker")}
		total = max(1, sum(cpu.values()))
		rate = 60e3 * len(runs) / max(1, sum(r["real_ms"] for r in runs))
		calls = sum(r["host_calls"] for r in runs) / len(runs)
		failed = sum(r["verdict"] == "fail" for r in runs)
		print(f"{sys.argv[1]:16}{rate:8.1f} seeds a minute{calls:10.0f} calls a seed   processor: "
		      + ", ".join(f"{100 * v / total:.0f} % {k}" for k, v in cpu.items())
		      + (f"   {failed} of {len(runs)} failed" if failed else ""))
		if sys.argv[2]:
		    with open(sys.argv[2], "a") as f:
		        f.write(json.dumps({"name": "example " + sys.argv[1], "seeds_per_minute": rate, "host_calls": calls, "cpu_us": cpu}) + "\n")
	X
	cd "$work" || exit 1
}

for cluster in "$top"/examples/*/cluster.sh; do
	name=$(basename "$(dirname "$cluster")")
	[[ " ${EXAMPLES:-$name} " = *" $name "* ]] || continue
	case $name in
	liveness) measure liveness ;; # its simrun.json starts what the script would
	campaign) for t in "$top/examples/campaign/targets"/*.py; do
		t=$(basename "$t" .py)
		[ "$t" = refused ] || measure campaign "$cluster" "$t"
	done ;;
	*) measure "$name" "$cluster" ;;
	esac
done
