#!/usr/bin/env bash
# The source lines of messages in each language, and a find's comparison with its run without faults. Usage: run.sh [soak]
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
requires 'source lines' redis-server
redis="SIMRUN_NODE=redis redis-server --save '' --hz 1 >/dev/null & sleep 1;"
out_file=$work/out

sends() { # NAME COMMAND REGEX
	capture simrun -keep -faults none sh -c "$redis $2"
	replays_alike 0 "$1: stacks keep the hash" .simrun/seed-1 -messages all
	says "$1: the line" "$3"
}

in_python() {
	mkdir site-packages
	echo 'def send(c, data): c.send(data)' >site-packages/client.py
	cat >app.py <<-'E'
		import client, os, socket, time
		c = socket.create_connection(("127.0.0.1", 6379))
		client.send(c, "ECHO Zoë\n".encode())
		c.send(b"ECHO corked\n", socket.MSG_MORE)
		time.sleep(1)
		for n in range(110): c.send(b"ECHO %d\n" % n); c.recv(999)
		os.system("simrun setup-complete"); c.send(b"ECHO 999\n")
	E
	sends Python 'PYTHONPATH=site-packages python3 -S app.py' 'ECHO Zoë\\n  at app.py:3$'
	says 'data that TCP sends later has the line that wrote it' 'ECHO corked.*  at app.py:4$'
	says 'frequent writes lose their lines, and say so' 'ECHO 109.*  at an unrecorded line \(too many writes\)$'
	says 'until set-up ends' 'ECHO 999.*  at app.py:7$'
}

in_c() {
	printf '%s\n' '#include <unistd.h>' 'static void ask(void) { write(1, "PING\n", 5); }' 'int main(void) { ask(); }' >app.c
	cc -g -o app app.c
	sends C 'bash -c "./app >/dev/tcp/127.0.0.1/6379"' 'PING.*  at app.c:2, from app.c:3$'
}

in_go() {
	mkdir -p go/client
	printf '%s\n' 'module a.test/app' 'go 1.27' 'require a.test/client.go v1.0.0' 'replace a.test/client.go => ./client' >go/go.mod
	echo 'module a.test/client.go' >go/client/go.mod
	printf %s 'package client; import "net"; func Ask() { c, _ := net.Dial("tcp", ":6379"); c.Write([]byte("PING\n")) }' >go/client/c.go
	printf '%s\n' 'package main; import ("a.test/client.go"; "net/http")' 'func main() { client.Ask()' \
		'http.Get("http://127.0.0.1:6379/a") }' >go/app.go
	(cd go && GOPROXY=off go build -ldflags=-s -o ../app .)
	sends Go ./app 'PING.*  at c.go:1, from app.go:2$' # a module in a directory is the program's own code
	says 'Go: the caller of net/http' 'GET /a.*  at app.go:3$'
}

in_java() {
	printf '%s\n' 'package com.shop; class App { public static void main(String[] a) throws Exception {' 'org.db.Client.ask(); } }' >App.java
	printf '%s\n' 'package org.db; public class Client { public static void ask() throws Exception { send(); }' \
		'static void send() throws Exception {' 'new java.net.Socket("127.0.0.1", 6379).getOutputStream().write("PING\n".getBytes()); } }' >Client.java
	javac -d . App.java Client.java
	sends Java 'java com.shop.App' 'PING.*  at Client.java:3, from App.java:2$'
}

# The event loop writes this, once it is connected. It matters for a build of Node.js that has libuv's line tables.
in_node() {
	printf %s 'require("net").connect(6379, "127.0.0.1").end("PING\n").resume()' >app.js
	sends 'Node.js, without a location in libuv' 'node app.js' 'PING\\n$'
}

in_rust() {
	mkdir -p registry/src/index/client-1.0/src
	printf %s 'use std::io::Write; pub fn ask() { std::net::TcpStream::connect("127.0.0.1:6379").unwrap().write(b"PING\n").unwrap(); }' \
		>registry/src/index/client-1.0/src/lib.rs
	printf '%s\n' 'extern crate client;' 'fn main() { client::ask(); }' >app.rs
	# As Cargo does: in the crate's directory, with an absolute path.
	(cd registry/src/index/client-1.0 && rustc --edition 2024 -g --crate-type lib --crate-name client --out-dir "$OLDPWD" "$PWD/src/lib.rs")
	rustc --edition 2024 -g -L . app.rs
	sends Rust ./app 'PING.*  at app.rs:2$'
}

# The key expires during the fault. The error is far from both the fault and the failure.
comparison() {
	local dir
	cat >lease.sh <<-'E'
		exec 3<>/dev/tcp/127.0.0.1/6379
		ask() { echo "$*" >&3; read -r reply <&3; }
		routine() { for key in {a..k}; do ask EXISTS $key; done; }
		ask SET lease 1 EX 2; ask PING; routine; ask USUAL; routine
		ask RENAME lease job; renamed=$reply
		[[ $renamed == +* ]] && ask SET done 1
		routine
		[[ $renamed == +* ]] || simrun fail 'no job'
	E
	answers 1 'a find shows a new error' 'no such key.*\[this error occurs only with faults\]' \
		simrun hunt -j 1 -runs 3 -shrink 0 -until-fail -dependency redis -fault late-message:data=PING,for=3s sh -c "$redis bash lease.sh"
	says 'and a missing request' 'SET done.*\[not sent in this run\]'
	silent 'but no error that also occurs without faults' USUAL
	dir=$(sed -n 's/^reproduce: simrun replay //p' "$out_file")
	local differs='any(.conversation[]; .reply and has("difference") and (.text | contains("no such key")))'
	reports_json 1 'a replay keeps the comparison' "$differs" simrun replay -messages all "$dir"
	reports_json 1 'shrink compares too' "$differs" simrun shrink -runs 3 "$dir"

	rm -r .simrun
	simrun hunt -j 1 -for 5m -shrink 0 -dependency redis -fault late-message:data=PING,for=3s \
		sh -c "$redis bash lease.sh" >"$out_file" 2>&1 &
	await $! test -s "$dir/conversation.jsonl"
	kill $!
	wait $!
	says 'an interrupted hunt says what it has not compared' '^the messages of .* are not compared'
}

# notes NAME EXPECTED FAULT REQUEST: the first word and the note of each message.
notes() {
	capture simrun -keep -fault "$3,data=^POST" sh -c "SIMRUN_NODE=bank ./bank serve & sleep 0.1; ./bank talk 8080 '$4'; sleep 1"
	capture simrun replay -messages all seed-1
	equal "$1" "$(jq -r 'select(.kind == "data") | "\(.text | ltrimstr("HTTP/1.1 ") | split(" ")[0]) [\(.note // "")]"' \
		.simrun/seed-1/conversation.jsonl | sed -E 's/read at [0-9.]+s(, )?//' | paste -sd ' ')" "$2"
}

faults_at_requests() {
	local post='POST / HTTP/1.1|Content-Length: 2||ab'
	cc -static -o bank "$top/tests/faults/answers/bank.c"
	notes 'a request that an error replaces' 'POST [never arrives] 503 [sent by the fault]' error-reply:error=503 "$post"
	notes 'a reply that an error replaces' 'POST [] 504 [sent by the fault] 200 [never arrives]' error-reply:error=504 "$post"
	notes 'the rest of a pipeline' 'POST [cut after 40 of 80 bytes] 504 [sent by the fault] 200 [never arrives]' error-reply:error=504 "$post$post"
	notes 'a copy' 'POST [] 200 [] POST [sent by the fault] 200 []' repeated-request:gap=500ms "$post"
	notes 'a cut request' 'POST [cut after 11 of 40 bytes]' partial-message:bytes=11 "$post"
}

in_python
in_c
comparison
faults_at_requests
if [ "${1-}" = soak ]; then
	have Go go && in_go
	have Java javac && in_java
	have Rust rustc && in_rust
	have Node.js node && in_node
fi
done_testing
