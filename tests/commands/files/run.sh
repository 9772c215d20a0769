#!/usr/bin/env bash
# The files of a run: files/ in the run directory, -copy-out, -copy-args and replay -exec. "long" adds go test.
# shellcheck disable=SC2016 # the guests' shells expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
tier=${1:-}
umask 022
share_with_users
as=()

# Enters a new directory, which belongs to the user of $as. $kept is its copy in the run directory.
fresh() {
	cd "$(mktemp -d "$work/XXXXXX")" && chmod 755 . || exit 1
	kept=.simrun/seed-1/files$PWD
}

own() {
	[ ${#as[@]} = 0 ] || chown -hR 65534:65534 .
}

# "PATH CHANGE STORED" of each entry of files.jsonl, with paths relative to this directory.
listed() {
	sed -E "s|^\{\"path\":\"($PWD/)?([^\"]*)\".*\"change\":\"([a-z]*)\",\"stored\":([a-z]*).*|\2 \3 \4|" \
		.simrun/seed-1/files.jsonl | LC_ALL=C sort | paste -sd,
}

changes() { # WHO
	fresh
	mkdir old gone
	for f in same opened edited backdated removed renamed mode old/f gone/f; do echo before >$f; done
	cp -p backdated stamp
	own
	exits 1 "$1: a run that writes and fails" "${as[@]}" simrun -faults none sh -c '
		SIMRUN_NODE=n1 sh -c "mkdir -m 700 data; echo why >data/log"
		cat same >/dev/null; : <>opened; echo after >>edited; echo BEFORE >backdated; touch -r stamp backdated
		rm -r removed gone; mv renamed new-name; mv old new-dir; chmod 600 mode; mkfifo fifo
		echo t >/tmp/simrun-files-test; echo s >/dev/shm/s; echo x >temporary; rm temporary; exit 1'
	equal "$1: the list has exactly the changes" "$(listed)" "/dev/shm/s created true,/tmp/simrun-files-test created true,\
backdated changed true,data created true,data/log created true,edited changed true,fifo created false,gone deleted false,\
mode changed true,new-dir created true,new-dir/f created true,new-name created true,old deleted false,\
removed deleted false,renamed deleted false"
	equal "$1: the copies have the final contents" \
		"$(cat "$kept"/{data/log,edited,backdated,new-dir/f} .simrun/seed-1/files/{tmp/simrun-files-test,dev/shm/s} | xargs)" \
		'why before after BEFORE before t s'
	equal "$1: nothing else is copied" "$(find .simrun/seed-1/files ! -type d | wc -l)" 8
	equal "$1: a private directory stays private" "$(stat -c %a "$kept/data")" 700
	exits 1 "$1: a replay" "${as[@]}" simrun replay seed-1
	says "$1: files/ does not disturb it" '^the same run as recorded$'
}

links_and_modes() { # WHO
	fresh
	mkdir outside d && echo host-secret >outside/secret && ln -s outside was-link
	own
	exits 1 "$1: a run that makes links and odd modes" "${as[@]}" simrun sh -c '
		ln -s "$PWD/outside/secret" absolute; ln -s "$(printf "../%.0s" $(seq 30))" up; ln -s . dot; ln -s dot/.. chain
		echo 1 >log.1; ln -s log.1 log; rmdir d; ln -s "$PWD/outside" d; rm was-link; mkdir was-link; echo x >was-link/f
		echo x >suid; chmod 6777 suid; mkdir shut; echo inside >shut/f; chmod 0 shut/f shut
		p=$(printf "%0200d/" $(seq 19)); mkdir -p "$p"; echo x >"$(printf "a\nb\033")"; exit 1'
	equal "$1: only links that stay inside are made" "$(find "$kept" -type l -printf '%P\n' | sort | xargs)" 'dot log'
	says "$1: the list has the others, with target and reason" \
		'/absolute".*"stored":false,"target":"/.*/secret","reason":"the link could' .simrun/seed-1/files.jsonl
	says "$1: it names a path that is too long" 'its path is too long' .simrun/seed-1/files.jsonl
	says "$1: it escapes names" 'a\\nb\\u001B' .simrun/seed-1/files.jsonl
	clean "$1: no host file is copied or written" "$(find outside -mindepth 1 ! -name secret; grep -rl host-secret .simrun)"
	equal "$1: modes are harmless" "$(stat -c %a "$kept"/{suid,shut,shut/f} | xargs) $(cat "$kept/shut/f")" '755 700 600 inside'
	exits 0 "$1: the run directory can be replaced" "${as[@]}" simrun -keep true
	exits 0 "$1: and removed" "${as[@]}" simrun runs -remove earlier-1-seed-1
	clean "$1: nothing of the old one stays" "$(find .simrun -name 'files*' -o -name '.new-*')"

	exits 0 "$1: -copy-out of a guest's links" "${as[@]}" simrun -copy-out result -copy-out dir -copy-out 'via/*' \
		sh -c 'ln -s outside/secret result; mkdir dir; ln -s ../outside dir/out; ln -s f dir/in; ln -s outside via'
	equal "$1: it makes only the link that stays inside" "$(find . -type l -printf '%P\n' | sort | xargs)" 'dir/in was-link'
	says "$1: it names the others" "^warning: did not copy 'dir/out': the link could"
	says "$1: a pattern does not follow a guest's link" "^warning: -copy-out 'via/\\*': it matches no file"
	exits 125 "$1: -copy-out does not write through the host's link" "${as[@]}" simrun -copy-out . \
		sh -c 'rm was-link; mkdir was-link .simrun; echo x >was-link/secret; echo x >.simrun/failed'
	equal "$1: the link's target and .simrun are unchanged" "$(cat outside/secret; ls .simrun)" $'host-secret\nseed-1'
}

sizes() {
	fresh
	exits 1 'a sparse file' simrun sh -c 'echo a >sparse; truncate -s 20G sparse; echo z >>sparse; head -c 4M /dev/zero >zeros; exit 1'
	equal 'it keeps its size and data' "$(stat -c %s "$kept/sparse") $(head -c 1 "$kept/sparse") $(tail -c 2 "$kept/sparse")" \
		"$((20 * 1024 ** 3 + 2)) a z"
	exits 0 'holes and zeros take no room' test "$(du -sk .simrun/seed-1/files | cut -f1)" -lt 500

	exits 1 'more files than -keep-files allows' simrun -keep-files 1M sh -c '
		{ head -c 8 /dev/zero; head -c 2M /dev/urandom; } >a.db; seq 400000 >b.log; printf "\0small" >z.db; exit 1'
	says 'the report says so' '^hint: 2 of the run.s files did not fit'
	equal 'small files and logs come first' "$(listed)" 'a.db created false,b.log created true,z.db created true'
	clean 'a long log keeps its end' "$(seq 400000 | tail -c "$(stat -c %s "$kept/b.log")" | cmp - "$kept/b.log")"
	says 'the list says how much is missing' "b.log.*\"skipped\":$((2688895 - $(stat -c %s "$kept/b.log")))," .simrun/seed-1/files.jsonl
	exits 0 'the limit holds, and is used' test $(($(cat "$kept"/* | wc -c) / 65536)) = 15
	exits 1 'replay -copy-out fetches the rest' simrun replay -copy-out a.db:rest seed-1
	equal 'it is whole' "$(stat -c %s rest/a.db)" $((2 * 1024 * 1024 + 8))

	exits 1 '-keep-files off' simrun -keep-files off sh -c 'echo x >f; exit 1'
	local without
	without=$(hash_line)
	exits 1 'stores none' test -e .simrun/seed-1/files
	exits 1 'the same run with its files' simrun -copy-out f:copy sh -c 'echo x >f; exit 1'
	equal 'has the same hash' "$(hash_line)" "$without"
	exits 129 'an invalid size is refused' simrun -keep-files 12 true

	# The sandbox leaves the unwritten blocks of such a file on the host.
	yes | head -c 17M >big
	exits 0 'a large file of the host that a run changes' simrun -keep sh -c 'printf X | dd of=big bs=1 seek=9000000 conv=notrunc'
	equal 'its copy differs in that byte only' "$(cmp -l big "$kept/big" 2>&1 | xargs)" '9000001 171 130'
}

verdicts() {
	fresh
	exits 1 'a failure that only the history check finds' simrun sh -c '
		echo state >db; simrun op ok "$(simrun op invoke 1 put k 1)"; simrun op ok "$(simrun op invoke 1 get k)" 2'
	failed_with 'it is one' '^linearizability: '
	says 'its files are kept' '^state$' "$kept/db"
	exits 1 'a crash, checked' simrun -check sh -c 'ulimit -c unlimited; kill -ABRT $$'
	equal 'its core dump is kept' "$(head -c 4 "$kept/core" | tail -c 3)" ELF
	exits 1 'a run with -at' simrun -at /src/app sh -c 'echo x >f; exit 1'
	equal "paths are the guests'" "$(listed)" '/src/app/f created true'
	rm -r .simrun
	exits 0 'a passing sweep' simrun -seeds 1-2 sh -c 'echo x >f'
	equal 'leaves nothing' "$(ls -A)" out

	mkdir tmp
	TMPDIR=$PWD/tmp simrun -copy-out f sh -c 'echo x >f; echo started; while :; do sleep 1; done' >out 2>&1 &
	await $! grep -q started out
	{ kill -9 $! && wait $!; } 2>/dev/null
	await $$ eval '! compgen -G "tmp/.simrun-scratch-*" >/dev/null' # the plain sandbox's janitor outlives the command
	equal 'kill -9 leaves nothing' "$(head -n 1 out) $(find . -mindepth 1 | sort | xargs)" 'started ./out ./tmp'
}

copies() { # WHO
	local script='mkdir -p r/deep; echo "$RANDOM" >r/a.xml; echo b >r/deep/b.xml; echo c >r/c.txt; echo new >report'
	fresh
	echo old >report && echo stale >stale
	own
	exits 0 "$1: -copy-out in place" "${as[@]}" simrun -copy-out report -copy-out 'r/**/*.xml' -copy-out stale bash -c "$script"
	equal "$1: it copies what matches" "$(cat report) $(find r -type f | sort | xargs)" 'new r/a.xml r/deep/b.xml'
	says "$1: a file that the run did not write is no match" "^warning: -copy-out 'stale': it matches no file"
	rm -r r
	exits 0 "$1: -copy-out in a sweep" "${as[@]}" simrun -check -seeds 1-2 -copy-out r:all -copy-out report bash -c "$script; ls"
	equal "$1: each seed has its directory" "$(echo all/*/r/deep/b.xml .simrun/copied/*/*)" \
		'all/seed-1/r/deep/b.xml all/seed-2/r/deep/b.xml .simrun/copied/seed-1/report .simrun/copied/seed-2/report'
	exits 1 "$1: with its own files" cmp all/seed-[12]/r/a.xml
	exits 125 "$1: a sweep refuses a directory with other files" "${as[@]}" simrun -seeds 1-2 -copy-out r:all/seed-1 true
	exits 1 "$1: a failing run that copies" "${as[@]}" simrun -copy-out log -copy-out log:to/here sh -c 'ls; echo x >>log; exit 1'
	equal "$1: both copies are made" "$(cat log to/here/log | xargs)" 'x x'
	exits 1 "$1: its replay" "${as[@]}" simrun replay seed-1
	says "$1: does not see the copies" '^the same run as recorded$'
	exits 0 "$1: -copy-out with -at" "${as[@]}" simrun -at /src -copy-out /src/at sh -c 'echo x >at'
	says "$1: writes to the launch directory" '^x$' at

	exits 0 "$1: a passing run writes a file that it is given" "${as[@]}" simrun dd if=stale of=result status=none
	says "$1: simrun says that it is discarded" "^simrun: the run wrote 'result'.*-copy-args"
	exits 0 "$1: -copy-args" "${as[@]}" simrun -copy-args dd if=stale of=result status=none
	silent "$1: it needs no warning" 'warning|^simrun:'
	says "$1: it copies the file" '^stale$' result
}

asks() { # STATUS NAME OUTPUT OPTION...
	local got
	got=$(timeout 300 simrun replay "${@:4}" seed-1 2>out </dev/null)
	equal "-exec: $2" "$? $(xargs <<<"$got")" "$1 $3"
}

commands() {
	fresh
	exits 1 'a run that counts' simrun -faults none sh -c 'for i in 1 2 3; do echo $i >n; echo "at $i"; sleep 1; done; exit 1'
	asks 7 'output and status at a time' 2 -until 1.5s -exec 'cat n; exit 7'
	local with
	with=$(hash_line)
	exits 0 'the same stop without a command' simrun replay -until 1.5s seed-1
	equal '-exec: the hash is that of the stop' "$with" "$(hash_line)"
	asks 0 'at an event; the workload is suspended' '1 1' -until '^at 1' -exec 'cat n; sleep 5; cat n'
	asks 0 'at the end' 3 -exec 'cat n'
	says '-exec: the replay is still compared' '^the same run as recorded$'
	asks 137 'a signal' '' -until 1s -exec 'kill -9 $$'
	asks 124 'a command that does not end' '' -until 1s -exec 'sleep 1d'
	asks 125 'a stop that never comes' '' -until 1h -exec 'echo ran'
	asks 125 'an unknown node' '' -until 1s -exec 'echo ran' -exec-node n9
	says '-exec: it names the nodes' "no node 'n9' .* one of driver"
	exits 1 '-exec: the host is unchanged' test -e n
}

redis() {
	command -v redis-server >/dev/null || { skip '-exec with redis' 'redis-server is not installed'; return; }
	fresh
	exits 1 'redis, with a pause and a crash' simrun -faults none -fault pause:node=db,at=3.2s,for=1s \
		-fault crash:node=db,at=5s sh -c '
		mkdir data; (cd data; SIMRUN_NODE=db SIMRUN_IP=10.0.0.7 exec redis-server --protected-mode no --hz 1) &
		for i in 1 2 3; do sleep 1; redis-cli -h db incr k; done; sleep 3; exit 1'
	asks 0 'redis answers with the state of that time' 2 -until 2.5s -exec 'redis-cli -h db get k'
	asks 0 'no further fault starts' 2 -until 2.5s -exec 'sleep 20; redis-cli -h db get k'
	asks 0 'an active fault ends on time' 3 -until 3.5s -exec 'redis-cli -h db get k'
	asks 1 'at a crash, the server is down' '' -until 'fault crash.1 starts' -exec 'redis-cli -h db get k'
	says '-exec: the stop is at the time of the event' '^STOPPED seed 1  5\.0000'
	asks 0 "on a node: its name, loopback address and directory" 'db OK dump.rdb' -until 2.5s -exec-node db \
		-exec 'uname -n; redis-cli save; ls' -copy-out data:saved
	exits 0 "-exec: -copy-out includes the command's effects" test -s saved/data/dump.rdb
}

go_coverage() {
	command -v go >/dev/null || { skip 'go test -coverprofile' 'go is not installed'; return; }
	fresh
	echo 'module m' >go.mod
	printf 'package m\nfunc F() int { return 1 }\n' >m.go
	printf 'package m\nimport "testing"\nfunc TestF(t *testing.T) { F() }\n' >m_test.go
	exits 0 'go test -exec simrun -coverprofile' go test -vet=off -exec simrun -coverprofile=c.out
	says 'names the remedy' 'discarded; -copy-args'
	exits 0 'go test with -copy-args' go test -vet=off -exec 'simrun -copy-args' -coverprofile=c.out ./...
	says 'the profile has the count' '^m/m.go:2.* 1 1$' c.out
}

if [ "$tier" = long ]; then
	go_coverage
	done_testing
fi
changes caller
links_and_modes caller
copies caller
sizes
verdicts
commands
redis
if [ "$(id -u)" = 0 ]; then
	as=(setpriv --reuid 65534 --regid 65534 --clear-groups)
	changes 'ordinary user'
	links_and_modes 'ordinary user'
	copies 'ordinary user'
else
	skip 'as another user' 'needs root'
fi
done_testing
