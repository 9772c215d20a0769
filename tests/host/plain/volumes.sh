#!/bin/sh
# A guest's script, in which nodes try to change their image and every kind of volume. Usage: volumes.sh STATUS|never
# The current directory must have app.tar, plain.tar, conf/a and one.conf.
# shellcheck disable=SC2016 # the nodes expand their scripts
set -e
simrun start db -root app.tar -user 0 -volume shared:/data -volume ./conf:/conf -volume ./one.conf:/one \
	-volume run:/run:tmpfs sleep 999 &
sleep 0.5
simrun start reader -root app.tar -user 0 -volume shared:/seen:ro -volume ./conf:/conf:ro -volume ./one.conf:/one:ro sleep 999 &
sleep 0.5

simrun exec reader sh -ec 'exec 2>/dev/null; for f in /seen/seed /conf/a /one; do
	exec 3<$f
	for change in "echo >$f" "echo >>$f" "echo >>/proc/self/fd/3" "chown 5 $f" "rm $f" "mv $f $f.moved"; do
		if (eval "$change"); then echo "allowed: $change"; exit 2; fi
	done
done
cd /seen; if mkdir new || mkdir ../conf/new; then exit 2; fi'

simrun exec db sh -ec 'exec 4</etc/passwd
	for f in /data/seed /conf/a /one /proc/self/fd/4 /run/new; do echo changed >>$f; done
	chown 5:6 /data/seed /etc/group; sync; mv /data/seed /data/moved; mv /conf/a /conf/b; mkdir /conf/d; rm /usr/bin/id
	ls -ain /data /conf /conf/.. /one /run'
# Only a run that was made in container.sh reads its addresses, because a container cannot repeat those from outside.
[ ! -e /.confine ] || simrun exec db cat /proc/self/maps >/dev/null
# GNU grep reads them too, so this script uses sed.
[ "$(simrun exec reader cat /seen/moved /conf/b /one | sed -n /^changed/p | wc -l)" = 3 ]
[ "$(simrun exec reader sh -c 'cat /etc/passwd /data/seed && id' | sed -n '/^changed/p; /^uid=/p' | cut -c -4)" = uid= ]
sleep 30
simrun exec reader ls -in /seen /conf
echo 'all attempts made'

[ "$1" = never ] || exit "$1"
echo >written
while :; do echo >/dev/null; done
