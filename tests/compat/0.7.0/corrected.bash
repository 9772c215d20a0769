# shellcheck shell=bash disable=SC2154,SC2016
# Runs of 0.7.0 keep its full disk, its TCP sender, and its wait for a dead server.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

changed() { # NAME OLD_STATUS NEW_STATUS ARGUMENT...
	rm -rf .simrun
	run "$old" -keep "${@:4}"
	ended "$1: the release" "$2"
	clean "$1: its run replays" "$(replay_complaints "$new" .simrun/seed-1)"
	run "$new" "${@:4}"
	ended "$1: a new run" "$3"
}

enter_with corrected
# The write now succeeds, so the given fault has no effect, which is a gap.
changed 'reserved space' 1 2 -fault disk-full:at=1s,free=0 \
	sh -c 'SIMRUN_NODE=db sh -c ": >f; fallocate -n -l 8192 f; sleep 2; echo >>f"'
changed 'a dead server in set-up' 0 1 -fault crash:node=db,at=100ms,downtime=10ms \
	sh -c 'SIMRUN_NODE=db sh -c "mkdir lock && sleep 99" & for _ in $(seq 15); do sleep 1; done'

have 'a deaf sender' nc /usr/bin/python3 || return 0
cat >deaf.sh <<'END'
SIMRUN_NODE=a sh -c 'nc -l 7001 >heard' &
sleep 0.1
SIMRUN_NODE=b /usr/bin/python3 -IS -c 'import _socket, time
s = _socket.socket(); s.connect(("127.0.0.1", 7001)); s.setsockopt(6, _socket.TCP_NODELAY, 1); time.sleep(1)
for _ in range(20): s.send(b"\n"); time.sleep(0.1)
time.sleep(9)' &
sleep 4
[ "$(wc -l <heard)" -lt 10 ]
END
changed 'a deaf sender' 1 0 -fault cut:from=a,to=b,at=1s,for=9s sh deaf.sh
