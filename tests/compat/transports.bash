# shellcheck shell=bash disable=SC2154,SC2016
# What is new in 0.5.0 opens in the present build: finds over TLS and with io_uring. So does a node that it took for Node.js.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"
# shellcheck disable=SC2034 # for opens()
opened=

enter_with uring
gcc -g -D_GNU_SOURCE -pthread -o steps "$release/tests/faults/uring/steps.c" || exit 1
overtaken=(sh -c 'case $(SIMRUN_NODE=db ./steps write sync wait) in *a=4096*"file: -"*) exit 1 ;; esac')
hunted io_uring '.[1].faults | any(.kind == "power")' -j 1 "${overtaken[@]}"
opens io_uring
accepted io_uring 'known, in ' hunt -runs 6 -fault power:node=db,at=1s,policy=all-lost "${overtaken[@]}"

enter_with namesake
echo 'int main(void) { return 3; }' | gcc -x c -o node - || exit 1
run "$old" -faults none sh -c 'SIMRUN_NODE=a ./node east; sleep 1; exit 1'
find=.simrun/seed-1 store_find
says 'a program named node: the key has its argument' '"symptom": .*node east' "$work/reports/find.pin.json"
run "$new" retest -runs 1 -json "$work/reports/node.json" "$work/reports/find.pin.json"
ended 'a program named node: its pin file' 1 'in the same way'
equal "a program named node: today's key lacks it" "$(jq '.symptoms[0].key | test("east")' "$work/reports/node.json")" false

# Only the decoded request has the word POST, and the release decodes nothing after an upgrade.
enter_with upgrade
cat >h2c.py <<'END'
import socket, sys
if sys.argv[1] == "serve":
    peer = socket.create_server(("", 8080)).accept()[0]
    peer.recv(999)
    peer.send(b"HTTP/1.1 101 Go\r\nUpgrade: h2c\r\n\r\n")
    while peer.recv(999):
        peer.send(b"\0\0\1\1\5\0\0\0\3\x88")
else:
    peer = socket.create_connection(("127.0.0.1", 8080), timeout=1)
    peer.send(b"GET / HTTP/1.1\r\nUpgrade: h2c\r\n\r\n")
    peer.recv(999)
    peer.send(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\3\1\5\0\0\0\3\x83\x86\x84")
    peer.recv(999)
END
upgrade=(-fault 'late-message:on=driver,text=POST,for=5s'
	sh -c 'SIMRUN_NODE=api python3 -IS h2c.py serve & sleep 0.1; python3 -IS h2c.py ask')
run "$old" -keep "${upgrade[@]}"
ended 'an upgrade to HTTP/2: the release does not delay the request' 0
clean 'an upgrade to HTTP/2: nor does its replay' "$(replay_complaints "$new" .simrun/seed-1)"
run "$new" "${upgrade[@]}"
ended 'an upgrade to HTTP/2: a new run does' 1 'timed out'

have TLS openssl redis-server redis-cli || return 0
enter_with tls
cp "$top/tests/network/tls/retry.sh" .
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db -keyout key.pem -out cert.pem 2>/dev/null
chmod 644 key.pem
retry=(-j 1 -dependency db -faults lost-message sh retry.sh)
hunted TLS '.[1].faults | tostring | test("text.*INCR")' "${retry[@]}"
opens TLS
accepted TLS 'known, in ' hunt -runs 6 "${retry[@]}"
