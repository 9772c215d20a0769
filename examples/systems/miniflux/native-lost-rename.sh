#!/bin/bash
# Without simrun: a feed is renamed while its server is slow. Exits with 0 only if the refresh then restores the old title.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"

api() { curl -sSf -m 60 --noproxy '*' -u admin:test123 -X "$1" "127.0.0.1:8080/v1/$2" ${3:+-d "$3"}; }
title() { api GET feeds/1 | jq -r .title; }
fetching() { ss -Htn state established 'dport = 9000' | grep -q .; }

chmod 755 . && cp -a "$here/data/pg" .
"$here/../postgres/unprivileged.sh" "$here/build/pg/postgres" -D pg 2>pg.log &
postgres=$!
echo '<rss version="2.0"><channel><title>blog</title></channel></rss>' >feed.xml
python3 -m http.server -b 127.0.0.1 9000 &>blog.log &
blog=$!
await 30 "$here/build/pg/pg_isready" -q -h 127.0.0.1
DATABASE_URL='postgres://postgres@127.0.0.1/postgres?sslmode=disable' RUN_MIGRATIONS=1 FETCHER_ALLOW_PRIVATE_NETWORKS=1 \
	CREATE_ADMIN=1 ADMIN_USERNAME=admin ADMIN_PASSWORD=test123 "$here/build/miniflux.app" 2>miniflux.log &
await 60 api POST feeds '{"feed_url":"http://127.0.0.1:9000/feed.xml","category_id":1}' >/dev/null

kill -STOP $blog
api PUT feeds/1/refresh &
await 10 fetching
api PUT feeds/1 '{"title":"mine"}' >/dev/null
before=$(title)
kill -CONT $blog && wait $!
after=$(title)
kill -INT $postgres && wait $postgres
echo "the title is '$before' after the rename, and '$after' after the refresh"
[ "$before $after" = 'mine blog' ]
