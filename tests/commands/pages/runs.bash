# shellcheck shell=bash
# Sourced by several parts: the guests, and the runs that they examine.
# shellcheck source=tests/lib/command.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../lib/command.sh"
cp "$top"/tests/commands/pages/{cluster.sh,many_ops.py} .
# shellcheck disable=SC2034 # the suites use it
faults=(-fault 'crash:node=a,at=1.5s,downtime=1s' -fault 'pause:node=b,at=2.5s,for=2s'
	-fault 'pause:node=c,at=3s,for=1.25s' -fault 'stop:node=c,at=5s,grace=0.5s,downtime=0.5s')

# A hunt whose second run fails as many of three tests as its last argument says. Each needs a fault of its own.
cat >shop.sh <<'END'
for node in db stock names; do SIMRUN_NODE=$node sh -c 'echo >>$SIMRUN_NODE.starts; sleep 60' & done
ls -lR
sleep 5
left=$1 status=0
check() {
	[ $((left -= 1)) -lt 0 ] || [ "$(wc -l <$1.starts)" = 1 ] && return
	printf -- '--- FAIL: Test%s (0.00s)\n    shop_test.go:%s\n' "$2" "$3"
	status=1
}
check db Orders '31: an order is lost'
check stock Stock '58: the stock is negative'
check names Names '74: got </script><img src=x onerror="window.injected=1">'
exit $status
END
# shellcheck disable=SC2034 # the suites use it
hunt=(simrun hunt -timeout 5m -j 1 -runs 2 -shrink 8 -faults none)
for node in db stock names; do hunt+=(-fault "crash:node=$node,at=1s,downtime=1ms"); done
