#!/usr/bin/env bash
# Disk faults ignore the modes of files and directories, for root and for an ordinary user. Guests still obey them.
# shellcheck disable=SC2016 # the guests expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
share_with_users
out_file=$work/out
cat >driver.sh <<'END'
mkdir d
SIMRUN_NODE=db sh -c '[ -e started ] && exit; '"$1"'; sleep 2; :' &
sleep 0.5
touch started
wait
chmod -R u+rwx d
echo "left:" $(find d host -type f | sort | while read -r f; do echo "$f=$(head -c 9 "$f" | tr '\0' 0)"; done)
END
cat >restored.sh <<'END'
for f in removed replaced mapped; do echo old >$f; done
mkdir directory && ln -s removed link
show() { stat -c '%n %i %y %w' removed replaced directory link; stat -c %y dated; }
show >before
sync && sleep 0.2
SIMRUN_NODE=db sh -c '[ -e started ] && exit; python3 -S store.py; rm -r removed directory link dated; echo new >new; mv new replaced; sleep 2' &
sleep 0.5
[ ! -e removed ] || exit 1
touch started
wait
show | diff before - && [ mapped -nt before ]
END
touch -d @1000000000 dated
echo 'import mmap, os; m = mmap.mmap(os.open("mapped", os.O_RDWR), 0); m[0] = 1; m.flush(); os.unlink("mapped")' >store.py
mkdir host
power=power:node=db,at=1s,policy=all-lost

leaves() { # NAME FILES FAULT COMMANDS
	answers 0 "$user: $1" "^left:$2\$" "${as[@]}" "$simrun" -check -disk posix -fault "$3" sh driver.sh "$4"
	silent "$user: $1: no warning" '^warning|^find: '
}

faults() { # USER
	local user=$1 mask
	for mask in 222 444 777; do
		leaves "a write under the umask $mask is lost" ' d/f=' $power "umask $mask; exec 3>d/f; sync; echo new >&3"
	done
	leaves 'a synced write stays' ' d/f=new' $power 'umask 222; echo new >d/f; sync'
	leaves 'a read-only program that has run' ' d/f=' $power ': >d/f; sync; cat /bin/true >d/f; chmod 555 d/f; d/f'
	leaves 'a name in a read-only directory is lost' '' $power ': >d/f; chmod 555 d'
	leaves 'a removed file returns to one' ' d/f=old' $power 'umask 777; echo old >d/f; sync; rm -f d/f; chmod 0 d'
	leaves "a directory of the host's returns" '' $power 'mv host d/moved; chmod 555 d'
	succeeds "$user: restored files keep their times and inode numbers" "${as[@]}" "$simrun" -check -disk posix -fault $power sh restored.sh
	leaves 'an empty disk' '' $power,disk=wipe 'echo old >d/f; sync; chmod 555 d'
	leaves 'bit-rot' ' d/f=00d' bit-rot:node=db,at=1s,how=zero,offset=0,bytes=2 'umask 222; echo old >d/f'
}

as=()
if [ "$(id -u)" = 0 ]; then
	faults root
	user=root leaves 'a guest of another user truncates a write-only file' ' d/f=old' $power \
		'echo old >d/f; chmod 622 d/f; sync; setpriv --reuid 65534 sh -c "echo new >d/f"'
	rm -rf .simrun && chown -R 65534:65534 .
	as=(setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/nonexistent USER=nobody)
fi
faults 'an ordinary user'
answers 0 'a guest cannot write a read-only file after a power loss' 'Permission denied' "${as[@]}" "$simrun" -fault $power \
	sh -c 'SIMRUN_NODE=db sh -c "umask 222; [ -e f ] || { sync; echo new; } >f; sleep 2"; ! echo again >f'
done_testing
