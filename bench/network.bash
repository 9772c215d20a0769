# shellcheck shell=bash disable=SC2154,SC2086 # sourced by run.sh: sockets, and many nodes

compare tcp64 1000 1.5 '64 bytes sent or received over TCP, against a bare notification with such a copy' -- $out/sockets tcp64 -- "$out/notify" copy
compare echo 1000 '' '64 bytes to a server and back over 100 connections, against native' -- $out/sockets echo -- $out/sockets echo

# figure MEMBER FILE
figure() { grep -oE "\"$1\": *[0-9.]+" "$2" | head -n 1 | grep -oE '[0-9.]+$'; }

# Three etcd servers with nothing to do, for a short and a long while: what starting costs drops out.
# A shared machine's speed changes from second to second, and the best of short samples beats any long one: so the floor is measured
# for as long, just before and after, and the round with the median ratio counts.
if wanted etcd && command -v etcd >/dev/null; then
	idle() { # SECONDS: its nanoseconds
		# shellcheck disable=SC2016 # the inner shell expands it
		time_of taskset -c "$cpu" "$simrun" -q -faults none -trace off -seed 1 -json "$out/idle$1.json" bash -c \
			'. "$1/examples/lib/etcd.bash"; for i in 1 2 3; do start $i; done; sleep "$2"' - "$PWD" "$1"
	}
	bare() { time_of taskset -c "$cpu" "$out/notify" 100000; }
	cpu=$(taskset -cp $$ | grep -oE '[0-9]+$')
	read -r _ ns bare_ns < <(for ((i = 0; i <= 2 * ROUNDS; i++)); do
		echo "$(idle 10) $(bare) $(idle 70) $(bare)"
	done | awk '{ printf "%f %.0f %.0f\n", ($3 - $1) / ($2 + $4), $3 - $1, ($2 + $4) / 200000 }' | sort -n | sed -n "$((ROUNDS + 1))p")
	calls=$(($(figure host_calls "$out/idle70.json") - $(figure host_calls "$out/idle10.json")))
	# Twice the floor would be half of its calls a second; the goal is 0.6 of them.
	report etcd "$((ns / calls))" "$bare_ns" ns 1.67 \
		"a call of three idle etcd servers, against a bare notification ($((60000000000 / ns)) virtual seconds a second)"
fi

# Nodes that gossip over UDP for ten seconds: what each of many costs, against each of a hundred.
if wanted gossip; then
	for n in 100 300 1000; do
		printf '{"nodes": [{"name": "g", "count": %d, "cmd": ["%s", "gossip", "{n}", "%d", "10"]}], "workload": {"name": "w", "cmd": "sleep 9"}}\n' \
			$n "$PWD/$out/sockets" $n >"$out/gossip.json"
		read -r ns kb < <("$out/timed" 1 "$simrun" -q -faults none -trace off -seed 1 -c "$out/gossip.json")
		[ $n != 100 ] || { ns100=$ns kb100=$kb; }
		report "gossip$n" "$(awk -v v="$ns" -v n=$n 'BEGIN { print v / n / 1e6 }')" "$(awk -v v="$ns100" 'BEGIN { print v / 100 / 1e6 }')" ms 2 \
			"a node of $n that gossip, against one of 100; $kb kB of memory, $((kb * 100 / kb100)) % of 100 nodes'"
	done
fi
