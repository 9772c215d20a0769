#!/bin/bash
# Without simrun: the webhook takes a "resolved" but does not reply, and the alert fires again.
# Exits with 0 only if the webhook is not notified of that. With MODE=control, the webhook replies.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"

api() { curl -sSf -m 10 --noproxy '*' 127.0.0.1:9093/api/v2/alerts "$@"; }
send() { api --json "[{\"labels\": {\"alertname\": \"errors\"}, \"$1\": \"$(date -u +%FT%T.%NZ)\"}]"; }

python3 -u - >got 2>hook.log <<'END' &
import http.server, json, os, time
class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        status = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["status"]
        print(status)
        if status == "resolved" and os.getenv("MODE") != "control":
            time.sleep(60)
        self.send_response(200)
        self.end_headers()
http.server.ThreadingHTTPServer(("127.0.0.1", 9000), Hook).serve_forever()
END
echo '{route: {receiver: hook, group_wait: 1s, group_interval: 10s},
 receivers: [{name: hook, webhook_configs: [{url: "http://127.0.0.1:9000"}]}]}' >am.yml
# shellcheck disable=SC2016 # Debian's build reads its templates from /usr/share
unshare --mount sh -c 'mount --bind "$0/share" /usr/share && exec "$0/bin/prometheus-alertmanager" "$@"' "$here/build/usr" \
	--config.file am.yml --web.listen-address 127.0.0.1:9093 --cluster.listen-address= 2>am.log &

await 30 send startsAt
await 30 grep -q firing got
send endsAt
await 30 grep -q resolved got
for _ in 1 2 3 4; do send startsAt && sleep 10; done
echo "notifications: $(xargs <got)"
api | grep -o '"state":"active"'
[ "$(tail -n 1 got)" = resolved ]
