#!/bin/bash
# etcd under load, while an operator compacts it, upgrades one member after the other, and adds a fourth.
# OLD and NEW name the two binaries. SNAPSHOT_EVERY is for -vary.
set -u
url() { echo "http://127.0.0.1:$((23790 + $1))"; }
peer() { echo "http://127.0.0.1:$((23800 + $1))"; }

# A node restarts its server as a service manager does, with the binary that is installed by then.
if [ "${1:-}" = node ]; then
	n=$2
	trap 'kill $!; wait; exit' TERM
	while :; do
		"$dir/etcd$n" --name "etcd$n" --data-dir "$dir/$n" --logger zap --log-level error \
			--snapshot-count "${SNAPSHOT_EVERY:-100000}" \
			--listen-client-urls "$(url "$n")" --advertise-client-urls "$(url "$n")" \
			--listen-peer-urls "$(peer "$n")" --initial-advertise-peer-urls "$(peer "$n")" "${@:3}" &
		echo $! >"$dir/pid$n"
		wait
		sleep 0.5
	done
fi

dir=$(mktemp -d)
export dir ETCDCTL_API=3
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$dir"' EXIT
members="etcd1=$(peer 1),etcd2=$(peer 2),etcd3=$(peer 3)" targets="$(url 1),$(url 2),$(url 3)"

deploy() { ln -sf "$(realpath "$(command -v "$2")")" "$dir/etcd$1"; } # NUMBER BINARY
start() { SIMRUN_NODE=etcd$1 "$0" node "$@" & }
ctl() { etcdctl --endpoints "$targets" "$@"; }

# Faults make any action fail, also after it has taken effect. So each can be repeated, and giving up is no failure.
retry() {
	for _ in {1..10}; do
		"$@" >/dev/null 2>&1 && echo "operator: $*" && return
		sleep 1
	done
	return 1
}
compact() { ctl compact "$(ctl put operator 1 -w fields | sed -n 's/^"Revision" : //p')"; }
upgrade() { deploy "$1" "${NEW:-etcd}" && kill "$(<"$dir/pid$1")"; }
is_healthy() { etcdctl --endpoints "$(url "$1")" endpoint health; }
fourth() { ctl member list | grep -F "$(peer 4)"; }
add_learner() { ctl member add etcd4 --learner --peer-urls "$(peer 4)" || fourth; }
promote() { ctl member promote "$(fourth | cut -d, -f1)"; }

operate() {
	for n in 1 2 3; do
		retry compact && retry upgrade $n && sleep 1 && retry is_healthy $n || return
	done
	sleep 5 # etcd refuses a new member until all have been connected for that long
	retry add_learner || return
	deploy 4 "${NEW:-etcd}"
	start 4 --initial-cluster "$members,etcd4=$(peer 4)" --initial-cluster-state existing
	sleep 1
	retry promote
}

for n in 1 2 3; do
	deploy $n "${OLD:-etcd}"
	start $n --initial-cluster "$members"
done
for n in 1 2 3; do retry is_healthy $n; done

simrun workload register -targets "${targets//http/etcd}" -clients 3 -keys 1 -for 15s -rate 2 &
workload=$!
sleep 1
operate
wait $workload
