# shellcheck shell=bash
# Sourced by files.sh and browser.sh: the guests, and the faults of the run that both examine.
# shellcheck source=tests/lib/command.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../lib/command.sh"
cp "$top"/tests/commands/pages/{cluster.sh,many_ops.py} .
# shellcheck disable=SC2034 # the suites use it
faults=(-fault 'crash:node=a,at=1.5s,downtime=1s' -fault 'pause:node=b,at=2.5s,for=2s'
	-fault 'pause:node=c,at=3s,for=1.25s' -fault 'stop:node=c,at=5s,grace=0.5s,downtime=0.5s')
