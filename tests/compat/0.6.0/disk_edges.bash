# shellcheck shell=bash disable=SC2154,SC2016
# Runs of 0.6.0 keep its poll, its lasting delays, its holes on a full disk, its stops without a power loss, and its
# names of restored files.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

only_release_fails() { # NAME ARGUMENT...
	run "$old" "${@:2}"
	ended "$1: the release" 1
	clean "$1: its run replays" "$(replay_complaints "$new" .simrun/seed-1)"
	rm -rf .simrun
	run "$new" "${@:2}"
	ended "$1: a new run" 0 'PASS seed'
}

enter_with disk_edges
gcc -D_GNU_SOURCE -pthread -I "$top/tests/guest/programs" -o poll_close "$top/tests/guest/programs/poll/poll_close.c" || exit 1
only_release_fails 'close during poll' -faults none ./poll_close
only_release_fails 'a delay after the faults' -fault disk-slow:call=fsync,by=9s \
	sh -c 'SIMRUN_NODE=db sh -c "sync .; : >synced" & sleep 1; simrun quiet 1s; sleep 1; test -e synced'
only_release_fails 'a hole on a full disk' -fault disk-full:at=1s \
	sh -c '! SIMRUN_NODE=db sh -c "truncate -s 1M f; sleep 2; echo 1<>f"'
only_release_fails 'power during a stop' -fault stop:node=db,at=1s,grace=9s -fault power:node=db,at=2s \
	sh -c 'SIMRUN_NODE=db sh -c "trap \"sleep 2; : >closed\" TERM; sleep 99 & wait" & sleep 5; test ! -e closed'
only_release_fails 'the name after an undone rename' -disk posix -fault power:node=db,at=1s,downtime=10ms,policy=all-lost \
	-fault power:node=db,at=2s,downtime=9s,lose=write:f \
	sh -c 'SIMRUN_NODE=db sh -c "if [ -e f ]; then echo >>f; else : >f; sync; mv f g; fi; sleep 9" & sleep 3; test ! -s f'
