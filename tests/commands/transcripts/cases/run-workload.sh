# shellcheck shell=bash
# What runs, hunts and finds say about simrun workload.
# shellcheck disable=SC2154 # command.sh sets $top
cp "$top/tests/commands/streams/client.py" .
script log.sh <<'END'
habit=$1 && shift
simrun workload log -clients 2 -for 3s -rate 10 "$@" -- /usr/bin/python3 -SB client.py "$habit"
END
script refuses.sh <<'END'
SIMRUN_NODE=db sh -c 'sleep 15; : >writable; sleep 99' &
simrun workload register -for 2s -keys 1 -rate 10 -read '! [ -e k$KEY ] || cat k$KEY' \
	-write '[ -e writable ] && echo $VALUE >t$VALUE && mv t$VALUE k$KEY'
END
mask '/^(FAIL|INCONCLUSIVE) |^writes:|not tested|aged store|-retention/!d' 's/offset [0-9]+ of key [0-9]+/offset N of key N/'
piped simrun -faults none ./log.sh blocks -within 12s
piped simrun -faults none ./log.sh deaf -within 12s
echo '{"duration": "3s", "liveness": {"within": "5s"}}' >limit.json
piped simrun -faults none -c limit.json ./log.sh slow -fill 40 -within 2s
piped simrun -faults none ./refuses.sh

# A pass gives the longest time without a write.
cp "$top/tests/commands/availability/server.py" .
script cluster.sh <<'END'
for n in 1 2 3; do SIMRUN_NODE=n$n /usr/bin/python3 -IS server.py $n primary & done
simrun workload register -targets http://n1:7001,http://n2:7002,http://n3:7003 \
	-clients 3 -rate 9 -keys 20 -write-percent 80 -timeout 500ms -for 14s
END
mask 's/was [0-9.]+s/was TIME/'
piped simrun -grace 0 -fault pause:node=n1,for=1h,event=setup_complete,lag=1s ./cluster.sh

# A hunt that is too short to age the store says so.
cp "$top/tests/search/aged/store.py" .
script kv.sh <<'END'
SIMRUN_NODE=db /usr/bin/python3 -SB store.py serve &
simrun workload kv -targets tcp://db:7001 -for 3s -rate 20 "$@"
END
piped simrun hunt -j 1 -runs 2 -faults pause:for=10ms..100ms ./kv.sh

# The find of a store whose keys expire.
capture simrun -faults none -env BUG=expires -env SIMRUN_FILL=20 -env SIMRUN_AGE=2h ./kv.sh -rate 5 -min-ops 2
mask '/^FAIL /d' 's/this run has .*, and a new/this run has DOSES, and a new/'
piped simrun shrink -runs 8 seed-1
