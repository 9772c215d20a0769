#!/usr/bin/env bash
# The disk model does not read the unwritten end of a file, and still restores the data before it.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

page_faults() { awk '{ print $11 }' /proc/$$/stat; } # of all children so far
truncates() { # SIZE; sets $cost, which is 0 if the run did not restore the file
	cat >db.sh <<-END
		if [ -e log ]; then
			echo "restored \$(head -c 5 log) \$(tail -c +2097153 log | head -c 6)"
		else
			printf first >log && truncate -s 2M log && printf second >>log && truncate -s $1 log && sync log . &&
				truncate -s 1 log && echo removed
		fi
		exec sleep 9
	END
	cost=$(page_faults)
	answers 0 "$1: a power loss undoes it" 'restored first second' simrun -v -seed 1 -disk posix \
		-fault power:node=db,at=1s,downtime=1ms,policy=all-lost sh -c 'SIMRUN_NODE=db sh db.sh & sleep 2'
	cost=$(($(page_faults) - cost))
	grep -q 'restored first second' "$out_file" || cost=0
	says "$1: it had succeeded" 'removed$'
}

truncates 3M
small=$cost
truncates 400M
holds 'its hole of 100,000 pages is not read' "$cost > 0 && $cost < $small + 20000"
done_testing
