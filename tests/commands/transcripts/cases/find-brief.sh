# shellcheck shell=bash
# A find follows the key that failed, and leaves out the threads of a server that has answered. -v has them.
cat >store.py <<'END'
import socket, subprocess, sys, time
def ask(request):
    with socket.create_connection(("127.0.0.1", 7000)) as c:
        c.sendall(request.encode())
        return c.recv(99).decode()
if sys.argv[1:]:
    values, server = {}, socket.create_server(("127.0.0.1", 7000))
    while c := server.accept()[0]:
        verb, key = c.recv(99).decode().split()
        c.sendall((values.setdefault(key, "ripe") if verb == "SET" else values.get(key, "none")).encode())
for key in "pear", "plum", "fig":
    ask("SET " + key)
time.sleep(3)
for key in "fig", "plum":
    ask("SET " + key)
if ask("GET pear") != "ripe":
    subprocess.run(["simrun", "fail", "pear is lost"])
END
script test.sh <<'END'
simrun start db -restart always python3 -IS store.py serve &
sleep 1
python3 -IS store.py
END
mask 's/^ +[0-9]+\.[0-9]{3}s/    TIME/'
hunt='simrun hunt -j 1 -runs 2 -shrink 0 -faults none -fault crash:node=db,at=3s,downtime=1ms'
piped sh -c "$hunt ./test.sh 2>&1 | sed -n '/^failure 1/,/^  page:/p'"
piped grep -c -m 1 'db waits for accept' .simrun/hunt-1-2/summary.html
piped sh -c "$hunt -v ./test.sh 2>&1 | sed -n '/^failure 1/,/^    db waits/p'"
