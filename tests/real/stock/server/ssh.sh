#!/bin/bash
# A server that locks itself into an empty root (chroot), gives users a shell, and its clients.
# needs: sshd ssh ssh-keygen root
# soak: the keys of each connection are computed for a second
set -e
PATH=$PATH:/usr/sbin
dir=$PWD
mkdir -p /run/sshd
for key in host user; do ssh-keygen -q -t ed25519 -N '' -f $key; done
cat >conf <<END
Port 2222
ListenAddress 127.0.0.1
HostKey $dir/host
AuthorizedKeysFile $dir/user.pub
StrictModes no
UsePAM no
PidFile none
END
"$(command -v sshd)" -D -e -f "$dir/conf" 2>log &
server=$!
trap 'kill $server' EXIT
client=(ssh -p 2222 -i user -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR root@127.0.0.1)
for _ in {1..50}; do
	if "${client[@]}" true 2>/dev/null; then break; fi
	sleep 0.1
done
# shellcheck disable=SC2016 # the shell at the other end expands it
[ "$("${client[@]}" 'echo "$0 $((6 * 7))"; exit 3' || echo "status $?")" = $'bash 42\nstatus 3' ]
[ "$(head -c 300000 /dev/zero | "${client[@]}" 'cat | wc -c')" = 300000 ]
"${client[@]}" -tt 'test -t 0 && stty -a | grep -q speed' </dev/null
grep -c 'Accepted publickey for root' log
