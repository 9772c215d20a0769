# shellcheck shell=bash disable=SC2154,SC2016
# What 0.5.0 misread keeps working: a node that it took for Node.js, and a connection after an upgrade to HTTP/2.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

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
