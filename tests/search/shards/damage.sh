#!/usr/bin/env bash
# A damaged line of a shard's journal loses only that line.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

for k in 1 2; do simrun -q -faults none -shard "$k/2" -shard-dir whole -seeds 1-6 false >out 2>&1; done

# The journal of shard 2 has a header, three runs and an end line.
damaged() { # NAME SED-SCRIPT FAILURES LINE
	rm -rf copy && cp -r whole copy && sed -i "$2" copy/shard-2-of-2.1.jsonl
	exits 1 "$1: the failures give the status" simrun merge copy
	says "$1: $3 runs count" "^$3 seeds: 0 passed, $3 failed"
	says "$1: it is named" "line $4 of copy/shard-2-of-2.1.jsonl is damaged"
}
damaged 'a damaged header' '1s/^.../???/' 6 1
damaged 'a header without its options' '1s/"report"/"rep0rt"/' 6 1
damaged 'a damaged first run' '2s/^.../???/' 5 2
damaged 'a damaged last run' '4s/.\{9\}$//' 5 4
damaged 'a damaged end line' '5s/^./\x00/' 6 5
damaged 'a missing line' 3d 5 3
damaged 'a repeated line' 3p 6 4
damaged 'a wrong count' '2s/"done":1/"done":7/' 6 2
damaged 'two damaged lines' '1s/^.../???/; 3s/^.../???/' 5 1

rm copy/shard-1-*
exits 129 'without any header there is no report' simrun merge copy
says 'the journal is named' "line 1 of 'copy/shard-2-of-2.1.jsonl' is damaged"
done_testing
