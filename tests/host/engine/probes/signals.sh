#!/bin/sh
# Prints how the first process reacts to signals, and whether it adopts orphans.
trap 'echo handler=ran' HUP
(kill -HUP 1)
for signal in TERM USR1 KILL STOP; do
	(kill -$signal 1 && kill -$signal $$)
	echo "$signal=ignored, status $?"
done
sleep 1000 &
(kill -KILL -1)
wait $!
echo "kill-all=$?"
orphan=$(sleep 1000 >/dev/null & echo $!)
read -r _ _ _ parent _ <"/proc/$orphan/stat"
[ "$parent" != $$ ] || echo orphan=adopted
[ $$ != 1 ] || echo getpid=1
(sleep 10 && echo child=outlived) &
echo end=
