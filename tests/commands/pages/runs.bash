# shellcheck shell=bash
# Sourced by several parts: the guests, and the runs that they examine.
# shellcheck source=tests/lib/command.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../lib/command.sh"
cp "$top"/tests/commands/pages/{cluster.sh,many_ops.py} .
# shellcheck disable=SC2034 # the suites use it
faults=(-fault 'crash:node=a,at=1.5s,downtime=1s' -fault 'pause:node=b,at=2.5s,for=2s'
	-fault 'pause:node=c,at=3s,for=1.25s' -fault 'stop:node=c,at=5s,grace=0.5s,downtime=0.5s')

# A hunt whose second run fails as many of three tests as its last argument says.
cat >shop.sh <<'END'
SIMRUN_NODE=db sh -c 'echo >>starts; sleep 60' &
ls -lR
sleep 5
[ "$(wc -l <starts)" = 1 ] || [ "$1" = 0 ] && exit
printf -- '--- FAIL: Test%s (0.00s)\n    shop_test.go:%s\n' Orders '31: an order is lost' Stock '58: the stock is negative' \
	Names '74: got </script><img src=x onerror="window.injected=1">' | head -n $((2 * $1))
exit 1
END
# shellcheck disable=SC2034 # the suites use it
hunt=(simrun hunt -timeout 5m -j 1 -runs 2 -shrink 3 -faults none -fault 'crash:node=db,at=1s,downtime=1ms')
