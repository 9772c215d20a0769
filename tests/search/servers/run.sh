#!/usr/bin/env bash
# simrun flaky delays the replies of a test's servers, and does not crash them.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires servers jq redis-server redis-cli /usr/bin/python3
out_file=$work/out time_limit=300
mkdir project && cd project || exit 1
cp "$top/tests/search/servers/server.py" .

cat >own.sh <<'END'
redis-server --bind 127.0.0.1 --port 7001 --save '' >/dev/null &
until redis-cli -p 7001 set colour blue 2>/dev/null; do sleep 0.05; done
[ "$(redis-cli -p 7001 get colour)" = blue ]
END
answers 0 "a test's own server gets no faults" '1 passed, 0 flaky' simrun flaky -runs 12 sh own.sh
answers 1 'unless the user asks' '1 flaky' simrun flaky -runs 30 -until-fail -shrink 0 -faults crash sh own.sh

cat >hasty.sh <<'END'
exec 3<>/dev/tcp/127.0.0.1/6379
echo GET colour >&3
sleep 0.02
read -t 0 -u 3
END
echo '{"nodes": [{"name": "db", "cmd": ["redis-server"], "healthcheck": {"test": "redis-cli ping"}}]}' >db.json
answers 1 "a service's reply is late" 'fails if the reply to GET colour is 2[0-4] ms late' \
	simrun flaky -runs 9 -c db.json bash hasty.sh
silent 'a retry would not help' 'must retry'
answers 0 'but no later than -max-stall' '0 flaky' simrun flaky -runs 9 -max-stall 10ms -c db.json bash hasty.sh

python=(/usr/bin/python3 -S server.py)
late='late-message:data=GET,which=reply,on=driver,peer=driver,for=1s'
answers 2 'data= ignores messages within a node' 'late-message.1 had no effect .never triggered' simrun -fault "$late" "${python[@]}" sleeps
answers 1 'except with local=yes' overtaken simrun -fault "$late,local=yes" "${python[@]}" sleeps
answers 1 'a reply is overtaken within one process, which is likely' \
	'fails if the reply to GET /v2/users/\*/token/\* is 6[0-9] ms late' \
	simrun flaky -runs 40 -fail-on likely -json "$work/tests.json" "${python[@]}" sleeps
find=$(jq -r '.finds[0].run_folder' "$work/tests.json")
answers 1 'the find replays' '^the same run as recorded$' simrun replay "$find"
answers 1 'retest sees it' overtaken simrun retest -runs 6 "$find"
sed -i 's/== "waits"/!= ""/' server.py
answers 0 'and hunts for late replies after the fix' 'late replies: [12] of 2' simrun retest -runs 10 "$find"
done_testing
