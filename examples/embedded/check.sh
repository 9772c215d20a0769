#!/usr/bin/env bash
# check.sh [soak]: the example is that of docs/guides/embedded-stores.md, and does what the guide says. With soak, the
# guide's hunts show that; otherwise one chosen fault does.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/example_begin.bash
. "$here/../../tests/lib/example_begin.bash"
requires embedded python3

code_block() { # LANGUAGE
	sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/p" "$top/docs/guides/embedded-stores.md" | sed '1d;$d'
}

cp -r "$here"/{server.py,test.sh} "$top/sdk/python/src/simrun" .
equal 'the guide has both files' "$(code_block python && code_block sh)" "$(cat server.py test.sh)"
if [ "${1-}" = soak ]; then
	succeeds 'the first hunt' sh -c "$(code_block console | sed -n 1p)"
	answers 1 'the second hunt' 'kv.db-journal.* never made durable' sh -c "$(code_block console | sed -n 2p)"
else
	power=(simrun -fault 'power:node=db,policy=all-lost,event=faults_end,downtime=10ms')
	succeeds 'SQLite survives a power loss' "${power[@]}" ./test.sh
	fails_with 'with SYNC=FULL it loses a commit' '^linearizability: ' "${power[@]}" -env SYNC=FULL ./test.sh
fi
done_testing
