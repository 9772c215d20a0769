#!/usr/bin/env bash
# A document is indexed and found: a large Java program that loads native code and asks for filters of its own calls.
# needs: root opensearch curl setpriv
# soak: half a minute a run, and it is not in Debian
set -e
d=$(mktemp -d)
cp -r "$(dirname "$(dirname "$(readlink -f "$(command -v opensearch)")")")/." "$d/home"
mkdir -p "$d/home/logs" "$d/data"
chmod -R a+rwX "$d"
java=$(dirname "$(command -v opensearch)")/java # a package brings the one that it needs
[ -x "$java" ] || java=$(command -v java)
OPENSEARCH_JAVA_HOME=${OPENSEARCH_JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$java")")")}
export OPENSEARCH_JAVA_HOME OPENSEARCH_JAVA_OPTS='-Xms512m -Xmx512m'
SIMRUN_NODE=search setpriv --reuid=65534 --regid=65534 --clear-groups env HOME="$d" "$d/home/bin/opensearch" -E path.data="$d/data" \
	-E discovery.type=single-node >"$d/out" 2>&1 &
server=$!
for ((i = 0; i < 100; i++)); do curl -sf 127.0.0.1:9200 >/dev/null && break; kill -0 $server; sleep 1; done
curl -sf -XPUT '127.0.0.1:9200/i/_doc/1?refresh=true' -H 'content-type: application/json' -d '{"a":1}' | grep -o '"result":"created"'
curl -sf '127.0.0.1:9200/i/_search?q=a:1' | grep -o '"_source":{"a":1}'
kill $server
wait $server || true
rm -rf "$d"
