#!/usr/bin/env bash
# The README's hunt passes, and BUG=1 fails. VENV may name an environment that has the packages already.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/command.sh
. "$here/../../tests/lib/command.sh"
requires orders pg_config curl python3
time_limit=
cp "$here"/{*.py,schema.sql,test.sh} .
if [ -n "${VENV-}" ]; then
	ln -s "$VENV" .venv
else
	python3 -m venv .venv && .venv/bin/pip install -q -r "$here/requirements.txt" || exit 1
fi

lost=(-fault 'lost-message:on=worker,peer=provider,data=POST,which=reply,lasts=retries')
answers 1 'a worker that gives up fails a charged order' "'failed', 1500" simrun "${lost[@]}" -env BUG=1 ./test.sh
succeeds 'one that retries does not' simrun "${lost[@]}" ./test.sh
succeeds 'the worker gives up on a silent connection' \
	simrun -fault 'silence:on=worker,peer=db,data=update orders,which=reply,for=15m,lasts=beyond-quiet' ./test.sh
succeeds 'the hunt passes' simrun hunt -runs "${RUNS:-32}" -dependency db,provider -faults exempt=driver ./test.sh
says 'its page has the charges' 'class="write">POST /charges<' .simrun/passed.html
says 'and the statements' 'class="write">update orders<' .simrun/passed.html
done_testing
