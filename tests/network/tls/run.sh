#!/usr/bin/env bash
# The plaintext of TLS between guests, and the requests of HTTP/2 and MySQL: in conversations, triggers and hunts.
#
#   run.sh [PART...]   default: the sample for CI; "soak" has every client, and downloads uv from PyPI
# shellcheck disable=SC2317 # the parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
here=$top/tests/network/tls python="python3 -IS $top/tests/network/tls/peer.py" url=https://127.0.0.1:8443/charges
out_file=$work/out PATH=$PATH:/usr/sbin
requires openssl curl python3
chmod 755 .
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=api \
	-addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem 2>/dev/null
chmod 644 key.pem
echo "daemon off; master_process off; pid nginx.pid; events {} http { access_log off; ssl_certificate cert.pem;
	ssl_certificate_key key.pem; ssl_protocols TLSv1.2 TLSv1.3; server { listen 127.0.0.1:8443 ssl http2; return 200 paid; }
	server { listen 127.0.0.1:8080; return 200 clear; } }" >nginx.conf
nginx="nginx -p $PWD -c nginx.conf -e stderr" curl="curl -sk -o /dev/null -w 'status %{http_code}\n' -d amount=5"

between() { # SERVER CLIENT: prints a guest's script
	echo "SIMRUN_NODE=api $1 & sleep 10; $2"
}

reads() { # NAME SERVER CLIENT [REQUEST]
	local run=(simrun -epoch "@$(($(date +%s) + 100))" -faults none -keep sh -c "$(between "$2" "$3"); true")
	succeeds "$1 runs" "${run[@]}"
	answers 0 "$1 has the same hash when it is decrypted" '^the same run as recorded' simrun replay -messages all seed-1
	clean "$1 is read" "$(said "driver -> api .* ${4:-POST /charges}" 'api -> driver .* HTTP/[12.]+ 200' 2>&1)"
}

refuses() { # NAME SERVER CLIENT ERROR WHEN
	answers 0 "$1: request $5 gets $4" "status $4" simrun -v -epoch "@$(($(date +%s) + 100))" \
		-fault "error-reply:text=^POST /charges,error=$4,when=$5" sh -c "$(between "$2" "$3")"
}

sample() {
	reads 'OpenSSL with TLS 1.2' "$python serve 1.2" "$curl $url"
	have HTTP/2 nginx && reads 'HTTP/2 with TLS 1.3' "$nginx" "$curl $url"
	says 'a reply names its request' 'HTTP/2 200 \(for POST /charges\)'
	succeeds '-decrypt off' simrun -decrypt off -keep -faults none sh -c "$(between "$nginx" "$curl $url")"
	answers 0 'leaves the records opaque' 'driver -> api .* TLS data, [0-9]+ bytes' simrun replay -messages all seed-1
	silent 'and shows no request' ' -> .*charges'
}

triggers() {
	local script
	script=$(between "$python serve 1.3" "$curl $url")
	capture simrun -fault lost-message:data=POST.*charges sh -c "$script"
	says 'data= matches the bytes on the wire' 'never triggered'
	answers 2 'with text=, the reply is not the ticket before it' 'charged' \
		simrun -v -fault 'lost-message:text=^POST /charges,which=reply' sh -c "$script"
	says 'and it is lost' 'status 000'
	replays_alike 2 'the run replays with a recorder and a capture' .simrun/seed-1 -messages all -pcap "$work/pcap"
	clean 'the capture stays encrypted' "$(test -s "$work/pcap/api.pcap" || show "$work/pcap/api.pcap"; grep -al charges "$work"/pcap/*)"
	have 'error replies' nginx || return
	refuses 'TLS 1.3 before its tickets' "$nginx" "$curl --http1.1 $url" 503 1
	refuses 'TLS 1.2' "$nginx" "$curl --http1.1 --tls-max 1.2 $url" 429 1
	refuses 'TLS 1.3 without tickets' "$python serve no-tickets" "$curl $url" 503 1
	silent 'the server does not get it' 'charged'
	refuses 'a used connection' "$python serve 1.3" "$curl $url $url" 504 2
	equal 'the server gets that one' "$(grep -c '| charged' "$out_file")" 2
	succeeds 'a request without TLS is repeated after one with it' simrun -keep -fault 'repeated-request:data=^POST,gap=2s' \
		sh -c "$(between "$nginx" "$curl http://127.0.0.1:8080/; $curl $url; sleep 5")"
	capture simrun replay -messages all seed-1
	equal 'the reply to the copy has its own text' "$(grep -c 'api -> driver .* 200.*clear' "$out_file")" 2
}

gave_up() { # PATH OPTION...: prints that member of a run, and of a replay that decrypts
	capture simrun -json plain.json -fault crash:node=db,at=9s,downtime=5s \
		sh -c "SIMRUN_NODE=db sleep 99 & $(between "${nginx/nginx.conf/down.conf}" "$curl ${*:2} ${url%/*}$1; exit 1")"
	capture simrun replay -messages all -json read.json seed-1
	jq -r 'select(.verdict) | .gave_up // "no"' plain.json read.json | xargs
}

records() {
	have 'the hint to retry' nginx || return
	sed 's,return 200 paid;,location /up { return 200; } location /down { return 503; },' nginx.conf >down.conf
	equal 'a script gives up at a 503' "$(gave_up /down --http1.1)" 'unknown at_error'
	says 'and gets the hint' '^hint: .*first error reply'
	equal 'also with HTTP/2' "$(gave_up /down --http2)" 'unknown at_error'
	equal 'the conversation has the records' "$(jq -r '.records[]? | select(.exchange == 1) | .operation // .status // empty' \
		.simrun/seed-1/conversation.jsonl | uniq | xargs)" 'POST /down try_again'
	equal 'a success is no reason to retry' "$(gave_up /up --http2)" 'unknown no'
}

secrets() {
	local tls
	for tls in '' tls; do
		succeeds "logins ${tls:-without TLS}" simrun -tls-text -keep -faults none sh -c "$(between "$python listen $tls" "$python talk $tls")"
		capture simrun replay -messages all seed-1
		jq -r 'select(.kind == "data" and (.routine | not)) | .text' .simrun/seed-1/conversation.jsonl >"texts$tls"
	done
	equal 'TLS changes no text' "$(<textstls)" "$(<texts)"
	out_file=textstls clean 'each protocol is read' "$(said 'GET /a, Authorization:\*' 'AUTH \*' 'GET /b, authorization:\*' \
		'Password \*' 'Login app' 'SET PASSWORD \*' shop/orders 2>&1)"
	empty 'no file has a password' "$(grep -rl hunter2 .simrun/seed-1 "$out_file" 2>&1)"
}

hunts() {
	local shop=(simrun hunt -j 1 -runs 40 -until-fail -c "$top/examples/production-bug/simrun.json" -dependency api)
	local redis='redis-server --hz 1 --port 0 --tls-port 6379 --tls-cert-file cert.pem --tls-key-file key.pem --tls-auth-clients no'
	have 'the shop' redis-server || return
	sed 's/socket.create_connection(\([^)]*)[^)]*\))/tls.wrap_socket(&)/; s/^import socket/&, ssl; tls = ssl._create_unverified_context()/' \
		"$top/examples/production-bug/shop.py" >shop.py
	answers 1 "a hunt of the shop over TLS" 'sends "RPUSH.*tickets.*order[^"]*" to api' \
		"${shop[@]}" sh -c "$(between "$redis" 'simrun setup-complete; python3 -IS shop.py')"
	says 'shows its commands' 'RPUSH tickets order-[0-9].*sent 2 times'
	capture simrun hunt -fault-counts -j 1 -runs 1 -dependency api,old sh -c "SIMRUN_NODE=old $python serve chacha &
		$(between "$redis" "$curl $url; redis-cli --tls --insecure GET k")"
	says 'a hunt lists what TLS prevents' "Redis's error replies on the link from driver to api"
	says 'another cipher is listed' 'opaque TLS link from driver to old \(its cipher is not AES-GCM\)'
	answers 1 'also by a hunt that fails' '^not tested, .* opaque TLS link from driver to api' \
		simrun hunt -j 1 -runs 20 -until-fail -shrink 0 -faults crash -decrypt off sh -c "$(between "$redis" \
		'redis-cli --tls --insecure -r 3 -i 1 GET k')"
}

clients() {
	local version name
	local -A peers=([Python]=$python [Go]=./peer [Node.js]="node $here/peer.js" [Java]='java -Xshare:auto -XX:TieredStopAtLevel=1 Peer')
	requires go javac node wget
	go build -o peer "$here/peer.go" && javac -d . "$here/Peer.java"
	openssl pkcs12 -export -in cert.pem -inkey key.pem -passout pass:unused -out both.p12
	for version in 1.2 1.3; do
		for name in Python Go Node.js Java; do
			reads "$name with TLS $version" "${peers[$name]} serve $version" "${peers[$name]} call"
			refuses "$name with TLS $version" "${peers[$name]} serve $version" "${peers[$name]} call" 503 1
			refuses "$name with TLS $version" "${peers[$name]} serve $version" "${peers[$name]} call" 504 2
		done
		reads "GnuTLS with TLS $version" "$python serve $version" "wget -qO- --no-check-certificate --post-data=amount=5 $url"
	done
}

rustls() {
	local version
	python3 -m pip install -q --disable-pip-version-check --root-user-action ignore --target lib uv
	for version in 1.2 1.3; do
		reads "rustls with TLS $version" "$python serve $version" \
			"lib/bin/uv pip install -n --python /usr/bin/python3 --target none --allow-insecure-host 127.0.0.1 -i $url none" 'GET /charges'
	done
}

mysql() {
	local server sql='mariadb --no-defaults -h 127.0.0.1 --ssl shop -e'
	have MariaDB mariadbd mariadb || return
	mkdir -p data/shop
	server="mariadbd --no-defaults --user=$(id -un) --datadir=$PWD/data --socket=$PWD/socket --bind-address=127.0.0.1 --skip-grant-tables \
		--skip-innodb --default-storage-engine=MyISAM --ssl-cert=$PWD/cert.pem --ssl-key=$PWD/key.pem"
	exits 1 'MariaDB over TLS' simrun -faults none sh -c "$(between "$server" \
		"$sql 'CREATE TABLE t (n INT PRIMARY KEY); INSERT INTO t VALUES (71); SELECT n FROM t; INSERT INTO t VALUES (71)'")"
	capture simrun replay -messages all seed-1
	clean 'has its statements, rows and errors' "$(said SSLRequest 'Query INSERT INTO t' 'Row 71' 'ERROR 1062 23000 Duplicate' 2>&1)"
}

soak() {
	clients
	rustls
	mysql
}

[ $# -gt 0 ] || set -- sample triggers records secrets hunts
for part; do "$part"; done
done_testing
