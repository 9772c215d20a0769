#!/usr/bin/env bash
# Guests find the simrun that runs them, wherever it is installed and whatever their PATH is.
# shellcheck disable=SC2016 # guests expand the variables
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
share_with_users
mkdir -p "$work"/{first,second/simrun,third}
mv "$simrun" "$work/renamed" && simrun=$work/renamed
PATH=$work/first:$work/second:$work/third:/usr/bin:/bin
lost='simrun fail "a write is lost"; echo finished'

fails() { # NAME COMMAND...
	answers 1 "$1" '^FAIL.*a write is lost' "${@:2}"
}

fails 'simrun is not on the PATH, and has another name' "$simrun" -seed 1 sh -c "$lost"
fails 'bash finds it' "$simrun" -seed 1 bash -c "$lost"
fails 'execvp finds it without a PATH' "$simrun" -seed 1 env -i simrun fail 'a write is lost'
fails 'a script resets the PATH' "$simrun" -seed 1 sh -c "PATH=/usr/bin; $lost"
fails 'a script has only its own bin/' "$simrun" -seed 1 sh -c "PATH=/opt/none/bin; $lost"
fails 'a script passes a PATH to its child' "$simrun" -seed 1 env PATH=/nowhere/ /bin/sh -c "$lost"
fails '-env PATH' "$simrun" -seed 1 -env PATH=/nowhere /bin/sh -c "$lost"
fails 'simrun is the driver' "$simrun" -seed 1 -- simrun fail 'a write is lost'
echo '{"workload": {"name": "w", "cmd": ["simrun", "fail", "a write is lost"]}}' >"$work/scenario.json"
fails 'simrun is a program of a scenario' "$simrun" -seed 1 -c "$work/scenario.json"

version=$("$simrun" -version)
capture "$simrun" -seed 1 sh -c 'simrun -version'
says_text 'the other commands run the real binary' "$version"
answers 0 'the path that a shell reports can be read' '^same' \
	"$simrun" -seed 1 sh -c 'cmp "$(realpath -e "$(command -v simrun)")" "$0" && echo same' "$simrun"
answers 0 'a directory of that name stays' '^entered' "$simrun" -seed 1 sh -c "cd $work/second/simrun && echo entered"
answers 0 "a guest's own file of that name stays" '^mine' \
	"$simrun" -seed 1 sh -c "echo 'echo mine' >$work/first/simrun; chmod +x $work/first/simrun; simrun"
fails 'a script copies it into a bin/ of its own' "$simrun" -seed 1 sh -ec \
	"mkdir -p root/bin; cp \$(command -v simrun) \$PWD/root/bin/simrun; root/bin/$lost"
before=$(cksum <"$simrun")
answers 0 'guests cannot change the binary' 'Read-only' "$simrun" -seed 1 sh -c '! chmod 700 /dev/simrun/bin/simrun'
equal 'the binary is unchanged' "$(cksum <"$simrun") $(stat -c %a "$simrun")" "$before 755"

script='simrun event started; stat -c "%d %i" /dev/shm /usr'
capture "$simrun" -seed 1 -keep sh -c "$script"
hash=$(last_hash "$out_file")
install -m 755 "$simrun" "$work/third/simrun"
capture simrun -seed 1 sh -c "$script"
equal 'the hash does not depend on where simrun is installed' "$(last_hash "$out_file")" "$hash"
cp "$simrun" "$work/removed" && exec 9<"$work/removed" && rm "$work/removed"
capture /proc/self/fd/9 -seed 1 sh -c "$script"
equal 'nor on whether its binary still exists' "$(last_hash "$out_file")" "$hash"
exec 9<&-
printf '#!/bin/sh\nexit 0\n' >"$work/first/simrun" && chmod +x "$work/first/simrun"
fails 'another simrun is earlier on the PATH' "$simrun" -seed 1 sh -c "$lost"
rm "$work/first/simrun" "$work/third/simrun"

rm -r .simrun
capture "$simrun" -seed 1 sh -c "$lost"
exits 0 'the run is packed' "$simrun" pack -o "$work/run.simrun" seed-1
fails 'the archive replays' "$simrun" replay "$work/run.simrun"
drop_behaviours .simrun/seed-1 SIMRUN_ON_EVERY_PATH WORKLOAD_CHECKS_ALL LIB_IS_DIRECTORY WORKLOAD_DOUBTS_CLIENT
capture "$simrun" replay seed-1
says 'an older run has only its PATH' 'simrun: (not found|Permission denied)'

mkdir -p "$work/root/bin" && cp /bin/dash "$work/root/bin/sh"
ldd /bin/dash | grep -o '/[^ ]*' | xargs cp --parents -t "$work/root"
fails 'a node in its own root finds it' \
	"$simrun" -seed 1 sh -c "simrun start n -root $work/root /bin/sh -c 'test -d /var || $lost'; sleep 1"

if [ "$(id -u)" = 0 ]; then
	mkdir -m 777 "$work/user" && cd "$work/user" || exit 1
	fails 'the guests of an ordinary user find it' \
		setpriv --reuid=65534 --regid=65534 --clear-groups "$simrun" -seed 1 sh -c "$lost"
fi
done_testing
