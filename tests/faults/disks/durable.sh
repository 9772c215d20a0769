#!/usr/bin/env bash
# -durable syncs in the program's place, and lose= chooses what a power loss takes.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
cat >driver.sh <<'END'
mkdir a b
SIMRUN_NODE=db sh -c '[ -e started ] && exit; echo 1 >a/1.log; '"${1-:}"'; echo 2 >a/2.log; echo 3 >b/3; sleep 2; :' &
sleep 0.5
touch started
wait
echo "files:" $(grep -c . a/* b/* 2>/dev/null)
END
lost=(-disk posix -fault 'power:node=db,at=1s,policy=all-lost')

answers 0 'without a rule, all is lost' '^files:$' simrun "${lost[@]}" sh driver.sh
answers 0 'create: keeps the names of one directory' '^files: a/1.log:0 a/2.log:0$' \
	simrun "${lost[@]}" -durable 'create:a/*' sh driver.sh
answers 0 'write: keeps the data of matching files' '^files: a/1.log:1 a/2.log:1 b/3:0$' \
	simrun "${lost[@]}" -keep -durable 'create:*/*' -durable 'write:*.log' sh driver.sh
silent 'a single run does not repeat the rules' 'durable by'
equal 'run.json records them' "$(jq -c .config.durable .simrun/seed-1/run.json)" '["create:*/*","write:*.log"]'
answers 0 'replay applies them' '^files: a/1.log:1 a/2.log:1 b/3:0$' simrun replay seed-1
answers 0 'the sync is that of the file system' '^files: a/1.log:1 a/2.log:0$' \
	simrun -fault power:node=db,at=1s,policy=all-lost -durable write:a/1.log -durable create:a/2.log sh driver.sh

at_restart=(-durable 'restart:create:*/*' -durable 'restart:create:./*' -durable 'restart:write:*.log')
answers 0 'restart: syncs nothing while the node runs' '^files:$' simrun "${lost[@]}" "${at_restart[@]}" sh driver.sh
sed 's/&& exit;/\&\& exec sleep 2;/' driver.sh >restarts.sh
answers 0 'restart: syncs what a crash has left' '^files: a/1.log:1 a/2.log:1 b/3:0$' \
	simrun "${lost[@]}" -fault crash:node=db,at=600ms,downtime=1ms "${at_restart[@]}" sh restarts.sh

capture simrun -fault power:node=db,at=1h sh driver.sh
plain=$(last_hash)
capture simrun -fault power:node=db,at=1h -durable 'write:*' -durable 'create:*' sh driver.sh
equal 'a rule changes nothing before a power loss' "$(last_hash)" "$plain"

answers 0 'setup: keeps what was written before its end' '^files: a/1.log:1$' \
	simrun "${lost[@]}" -durable setup sh driver.sh 'simrun setup-complete'
answers 0 'setup: is off by default' '^files:$' simrun "${lost[@]}" sh driver.sh 'simrun setup-complete'
answers 0 'setup: warns if set-up never ends' 'durable setup had no effect' simrun "${lost[@]}" -durable setup sh driver.sh
echo '{"durable": ["setup"], "faults": "none"}' >durable.json
answers 0 'setup: in simrun.json' '^files: a/1.log:1$' \
	simrun -c durable.json "${lost[@]}" sh driver.sh 'simrun setup-complete'
answers 0 'setup: a hunt says so' '^durable by -durable' simrun hunt -runs 2 -j 1 -durable setup true

losing() { # NAME FILE_SYSTEM SELECTORS FILES
	answers 0 "lose=: $1" "^files: $4\$" simrun -disk "$2" -fault "power:node=db,at=1s,lose=$3" sh driver.sh
}
losing 'counts from the newest' posix 'create:a/*@2' 'a/2.log:1 b/3:1'
losing 'joins selectors' posix 'write:*.log@1+create:3' 'a/1.log:1 a/2.log:0'
losing "takes the rest of ext4's journal along" ext4 'create:a/*@1' 'a/1.log:1'
losing 'takes nothing if nothing matches' posix 'remove:*' 'a/1.log:1 a/2.log:1 b/3:1'

cat >twice.sh <<'END'
mkdir d && : >d/old && sync
SIMRUN_NODE=db sh -c '[ -e second ] && exit; if [ -e first ]; then echo 2 >>d/old; else '"$1"'; fi; sleep 9' &
sleep 0.5 && touch first && sleep 1 && touch second && sleep 2
echo "files:" $(grep -Hc 2 d/*)
END
cat >unnamed.py <<'END'
import os
fd = os.open("d", os.O_TMPFILE | os.O_WRONLY)
os.write(fd, b"1")
os.link(f"/proc/self/fd/{fd}", "d/old", src_dir_fd=fd, follow_symlinks=True)
END
twice() { # NAME LINES_LEFT SECOND_LOSS OPTION...
	answers 0 "$1 knows the name that is left after '$change'" "^files: d/old:$2\$" \
		simrun -disk posix -fault power:node=db,at=1s,downtime=10ms,policy=all-lost \
		-fault "power:node=db,at=2s,downtime=10ms,$3" "${@:4}" sh twice.sh "$change"
}
for change in 'echo >d/old; mv d/old d/new' 'ln d/old d/new; echo >d/new' ': >d/new; rm d/old; ln d/new d/old; rm d/new; sync' \
	'ln d/old d/new; echo >d/new; : >d/other; mv d/other d/new; sync; rm d/new; sync' \
	'echo >d/old; ln d/old copy; rm copy; ln d/old copy; sync' 'echo >d/old; ln d/old copy; exec 3>copy; rm copy; echo >&3; sync' \
	'ln d/old copy; exec 3>>copy; rm copy; sync; echo >&3; sync' 'rm d/old; /usr/bin/python3 unnamed.py; sync'; do
	twice lose= 0 lose=write:d/old
	twice -durable 1 policy=all-lost -durable write:d/old
done

relative=(-disk posix -durable 'write:a/1.*' -fault 'power:node=db,at=1s,lose=write:a/*' sh driver.sh)
left='^files: a/1.log:1 a/2.log:0 b/3:1$'
answers 0 'patterns are relative to the directory of -at' "$left" simrun -at /srv/test "${relative[@]}"
answers 0 'an absolute pattern names that directory' "$left" \
	simrun -at /srv/test -disk posix -fault 'power:node=db,at=1s,lose=write:/srv/test/a/2.*' sh driver.sh
capture simrun -keep "${relative[@]}" && capture simrun pack -o "$work/run.tar.zst" seed-1
mkdir "$work/empty" && cp -a . "$work/checkout"
answers 0 'an archive with relative patterns replays elsewhere' "$left" env -C "$work/empty" simrun replay "$work/run.tar.zst"
answers 0 'so does a run directory in another checkout' "$left" env -C "$work/checkout" simrun replay seed-1

answers 129 'an unknown action' "invalid rule 'sync:a'; expected setup, or create:" simrun -durable sync:a true
answers 129 'a directory' "use 'a/\*' for the names" simrun -durable create:a/ true
answers 129 'a bad range' "lose: invalid range '@0'" simrun -fault power:at=1s,lose=write:a@0 true
echo '{"durable": ["write:"]}' >bad.json
answers 129 'a bad rule in simrun.json' 'bad.json:1.*durable.*the pattern is empty' simrun -c bad.json true

done_testing
